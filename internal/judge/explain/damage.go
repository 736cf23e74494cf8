package explain

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/judge/state"
)

// Damage is what a violation cost in its run. Each client sells one item per section:
// it reads the stock and writes the stock less one.
type Damage struct {
	Harm  check.Harm // what followed in this run; it may differ from [HarmOf] the property
	Title string     // for a picture: "Two sold, stock down by one"
	Text  string     // follows the steps: "C writes 999 too: two sold, stock down by one"
	At    int64      // when the damage was complete; often later than the violation

	Clients []string // the clients to draw, those of the violation first
	Events  []int    // Seq of the reads, writes and rollbacks that show the damage, in order

	// From and Until bound the time that a picture should mark, and During labels it:
	// "two holders for 15.0 s". During is empty if there is no such time.
	From, Until int64
	During      string
}

// Line formats the damage to stand below the lines of [Step.Line].
func (d Damage) Line() string {
	return fmt.Sprintf("damage %10.6f s  %s", float64(d.At)/1e9, d.Text)
}

// DamageOf follows the history beyond a violation and reports the worst thing that
// happened to the sections involved. It claims only what the events show.
func DamageOf(h history.Header, events []history.Event, v check.Violation) Damage {
	return damageOf(h, events, v, nil)
}

// DamageApartFrom is [DamageOf] for the proof of a defect. It leaves out the harms that may remain in this run when
// the defect is fixed.
func DamageApartFrom(h history.Header, events []history.Event, v check.Violation, remaining []check.Harm) Damage {
	if d := DamageOf(h, events, v); !slices.Contains(remaining, d.Harm) {
		return d
	}
	return damageOf(h, events, v, remaining)
}

func damageOf(h history.Header, events []history.Event, v check.Violation, remaining []check.Harm) Damage {
	d := Damage{Harm: check.OtherFlaw, At: v.At, Clients: slices.Clone(v.Clients)}
	if len(events) == 0 {
		d.Title, d.Text = "Damage not known", "not known: the history is empty"
		return d
	}
	l := newLedger(h, events, v)
	if !slices.ContainsFunc(l.worstFirst(remaining), func(find func(*Damage) bool) bool { return find(&d) }) {
		l.nothing(&d)
	}
	slices.Sort(d.Events)
	d.Events = slices.Compact(d.Events)
	return d
}

// worstFirst returns the functions that look for each kind of damage.
func (l *ledger) worstFirst(remaining []check.Harm) (finders []func(*Damage) bool) {
	if check.HarmOf(l.v.Property) == check.LockedOut {
		return append(finders, l.lockedOut)
	}
	if !slices.Contains(remaining, check.WrongData) {
		finders = append(finders, l.lostSale, l.staleRead, l.wrongStock)
	}
	if !slices.Contains(remaining, check.TwoInside) {
		finders = append(finders, l.twoInside)
	}
	if len(remaining) > 0 { // the other sentences deny that the run has such harm
		return append(finders, l.prolonged, l.directHarm)
	}
	return append(finders, l.refusedWrite, l.prolonged, l.unprotected)
}

// directHarm says what a defect did in a run that has worse damage for another reason.
func (l *ledger) directHarm(d *Damage) bool {
	proof := l.v.Proof()
	lostToClient := func(p *pass) bool {
		return p.Entered != nil && p.lost != nil && p.lost.Client != "" && slices.Contains(proof, p.lost.Seq)
	}
	d.Text = l.v.Text
	if i := slices.IndexFunc(l.passes, lostToClient); i >= 0 {
		l.markUnprotected(d, l.passes[i])
	} else if p := l.firstUnprotected(); p != nil && check.HarmOf(l.v.Property) != check.OtherFlaw {
		l.markUnprotected(d, p)
	}
	return true
}

func (d *Damage) involve(client string) {
	if !slices.Contains(d.Clients, client) {
		d.Clients = append(d.Clients, client)
	}
}

// show adds the client, reads and writes of each [pass].
func (d *Damage) show(passes ...*pass) {
	for _, p := range passes {
		d.involve(p.Thread)
		for _, e := range []*attempt.Event{p.Read, p.Write, p.Aborted} {
			if e != nil {
				d.Events = append(d.Events, e.Seq)
			}
		}
	}
}

// markInside shows the passes, and marks the time during which all were inside.
func (l *ledger) markInside(d *Damage, passes ...*pass) {
	d.show(passes...)
	if from, until, ok := l.together(passes...); ok {
		d.From, d.Until, d.During = from, until, numeral(len(passes))+" holders for "+span(until-from)
	}
}

// lostSale finds a write that undid other writes. It prefers a write between two
// involved sections to one with a third party.
func (l *ledger) lostSale(d *Damage) bool {
	if l.h.Permits > 1 { // a semaphore does not protect the stock
		return false
	}
	best, most := 0, 0
	var undone sale
	for i, s := range l.sales {
		if s.Version < 0 || s.Version >= int64(i) {
			continue
		}
		between := l.sales[s.Version:i]
		j := slices.IndexFunc(between, func(u sale) bool { return u.by.involved })
		if involved := state.OneIf(j >= 0) + state.OneIf(s.by.involved); involved > most {
			best, most, undone = i, involved, between[max(j, 0)]
		}
	}
	if most == 0 {
		return false
	}
	s, how := l.sales[best], "too"
	if l.sales[best-1].Value != s.Value {
		how = "and undoes the sale of " + undone.Client
	}
	// The write is one less than the stock that was read, however many were sold since.
	cost := numeral(best-int(s.Version)+1) + " sold, stock down by one"
	d.Harm, d.At, d.Title = check.WrongData, s.At, text.Capital(cost)
	d.Text = fmt.Sprintf("%s writes %d %s: %s", s.Client, s.Value, how, cost)
	l.markInside(d, undone.by, s.by)
	return true
}

// staleRead finds a holder whose stock changed after it had read, although no sale was lost.
func (l *ledger) staleRead(d *Damage) bool {
	w := l.proof
	if check.HarmOf(l.v.Property) != check.WrongData || w == nil || w.Kind != history.Wrote {
		return false
	}
	i := slices.IndexFunc(l.sections, func(p *pass) bool { return p.Thread != w.Client && p.Read != nil && p.Read.Seq < w.Seq })
	if i < 0 {
		return false
	}
	reader := l.sections[i]
	d.Harm, d.Title = check.WrongData, "A client wrote after the next holder had read"
	d.Text = fmt.Sprintf("%s read stock %d, and %s changed it to %d; %s", reader.Thread, reader.Read.Value, w.Client, w.Value, l.spared(reader))
	l.markInside(d, l.sections...)
	return true
}

// wrongStock finds a final stock that does not match the number of sales.
func (l *ledger) wrongStock(d *Damage) bool {
	gone := int(l.h.Stock - l.last.Value)
	if check.HarmOf(l.v.Property) != check.WrongData || l.last.Kind != history.End || gone == len(l.sales) {
		return false
	}
	cost := fmt.Sprintf("%s sold, stock down by %s", numeral(len(l.sales)), numeral(gone))
	d.Harm, d.At, d.Title, d.Text = check.WrongData, l.last.At, text.Capital(cost), "at the end: "+cost
	return true
}

// twoInside finds more clients inside than the lock admits.
func (l *ledger) twoInside(d *Damage) bool {
	crowd := l.crowd()
	if crowd == nil {
		return false
	}
	l.markInside(d, crowd...)
	var names []string
	for _, p := range crowd {
		names = append(names, p.Thread)
	}
	length, outcome := span(d.Until-d.From), l.spared(crowd...)
	if l.h.Permits > 1 {
		outcome = "the semaphore admits " + numeral(l.h.Permits)
	}
	d.Harm, d.At = check.TwoInside, max(d.At, d.Until)
	d.Title = text.Capital(numeral(len(crowd))) + " holders for " + length
	d.Text = fmt.Sprintf("%s are in the critical section together for %s; %s", text.List(names), length, outcome)
	return true
}

// crowd returns the involved sections if they overlap, or else one of them and a section that overlaps it.
func (l *ledger) crowd() []*pass {
	if _, _, ok := l.together(l.sections...); ok && len(l.sections) > l.h.Permits {
		return l.sections
	}
	for _, p := range l.sections {
		for _, other := range l.passes {
			if _, _, ok := l.together(p, other); ok && other != p && l.h.Permits <= 1 {
				return []*pass{p, other}
			}
		}
	}
	return nil
}

// spared explains why no sale was lost.
func (l *ledger) spared(passes ...*pass) string {
	const so = ", so no sale is lost"
	for _, p := range passes {
		switch {
		case p.Write != nil && p.Write.Kind == history.Rejected:
			return "the fence stops " + p.Thread + "'s write" + so
		case p.Write != nil:
		case p.Aborted != nil:
			return p.Thread + " rolls back" + so
		case p.Left == nil || l.last.Kind != history.End:
			return "the history ends before " + p.Thread + " writes"
		default:
			return p.Thread + " never writes" + so
		}
	}
	return "no sale is lost this time"
}

// refusedWrite finds a rightful holder whose write the store refused.
func (l *ledger) refusedWrite(d *Damage) bool {
	for _, p := range l.sections {
		if p.Write != nil && p.Write.Kind == history.Rejected && p.lost == nil {
			d.Harm, d.At, d.Title = check.LockedOut, max(d.At, p.Write.At), "The holder cannot write"
			d.Text = p.Thread + " holds the lock, but the store refuses its write: its work is lost"
			d.show(p)
			return true
		}
	}
	return false
}

// prolonged reports a violation that ends with a renewal.
func (l *ledger) prolonged(d *Damage) bool {
	e := l.proof
	if e == nil || e.Kind != history.Renewed || e.Dur <= 0 {
		return false
	}
	d.Title = "A client renewed a lock that it did not hold"
	d.Text = fmt.Sprintf("%s's renewal can keep other clients out for %s more", e.Client, span(e.Dur))
	return true
}

// unprotected finds a client that was inside after it had lost its key.
func (l *ledger) unprotected(d *Damage) bool {
	p := l.firstUnprotected()
	if p != nil {
		l.markUnprotected(d, p)
		d.Text += "; no other client enters this time"
	}
	return p != nil
}

func (l *ledger) firstUnprotected() *pass {
	if i := slices.IndexFunc(l.sections, func(p *pass) bool { return p.lost != nil }); i >= 0 && !l.h.BySections {
		return l.sections[i]
	}
	return nil
}

func (l *ledger) markUnprotected(d *Damage, p *pass) {
	d.From, d.Until = max(p.lost.At, p.Entered.At), cmp.Or(p.Left, l.last).At
	d.During = "at work for " + span(d.Until-d.From) + " after losing the lock"
	d.At, d.Title, d.Text = max(d.At, d.Until), text.Capital(d.During), p.Thread+" stays "+d.During
	d.show(p)
}

// lockedOut finds the clients that waited while the violation lasted.
func (l *ledger) lockedOut(d *Damage) bool {
	if p, _ := check.Lookup(l.v.Property); p.Unit != check.Nanoseconds {
		return false
	}
	var longest *pass
	waiters := map[string]bool{}
	since := map[string]int64{} // a client that gives up and comes back is still locked out
	for _, p := range l.passes {
		if p.began == nil {
			continue
		}
		from, until := max(p.began.At, l.v.At-l.v.Size), min(cmp.Or(p.answer(), l.last).At, l.v.At)
		gotInAtOnce := p.Entered != nil && until-from <= l.h.Prompt()
		if _, again := since[p.Thread]; until <= from || gotInAtOnce && !again {
			continue
		}
		waiters[p.Thread] = true
		if earlier, again := since[p.Thread]; again {
			from = earlier
		}
		if since[p.Thread] = from; p.Entered != nil {
			delete(since, p.Thread)
		}
		if until-from > d.Until-d.From {
			longest, d.From, d.Until = p, from, until
		}
	}
	if longest == nil {
		return false
	}
	d.involve(longest.Thread)
	// This is one client's wait during one violation. Reports keep the word lock-out for the figure of a whole result.
	d.Harm, d.During = check.LockedOut, "kept waiting for "+span(d.Until-d.From)
	if d.Until-d.From <= l.h.Prompt() { // it only tries
		d.During = "turned away"
	}
	d.Title, d.Text = text.Capital(d.During), longest.Thread+" is "+d.During
	if longest.answer() == nil {
		d.Text += " and still waits at the end"
	} else if longest.answer().Kind == history.Refused && longest.answer().At <= d.Until {
		d.Text += " and gives up"
	}
	if len(waiters) > 1 {
		d.Text += "; " + numeral(len(waiters)) + " clients are waiting"
	}
	return true
}

// nothing describes a violation after which the history shows no further cost.
func (l *ledger) nothing(d *Damage) {
	p, _ := check.Lookup(l.v.Property)
	d.Title = text.Capital(p.Broken)
	switch harm := check.HarmOf(p.Name); {
	case p.Severity == check.Leftover:
		d.Text = "none in this run, but leftovers add up in a long-running service"
	case l.last.Kind != history.End:
		d.Text = "not known: the history stops before the end of the run"
	case harm == check.LockedOut && p.Unit == check.Nanoseconds:
		d.Text = "none this time: no client waits for the lock meanwhile"
	case harm != check.OtherFlaw: // the violation is its own damage
		d.Harm, d.Text = harm, l.v.Text
	default:
		d.Text = "none this time: no other client enters, and no sale is lost"
	}
}

// numeral spells small numbers, which sets them apart from the stock's figures.
func numeral(n int) string {
	if words := strings.Fields("zero one two three four five six seven eight nine"); n >= 0 && n < len(words) {
		return words[n]
	}
	return text.Number(n)
}
