// Package explain tells a violation to people: its steps, and the damage that it did.
package explain

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"sort"
	"strings"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/judge/state"
)

// Step is one line in the explanation of a violation.
type Step struct {
	At   int64  `json:"at"`  // virtual nanoseconds
	Seq  int    `json:"seq"` // of the first event that the step describes
	Text string `json:"text"`
	Key  bool   `json:"key,omitempty"` // it is one of the violation's proofs

	WithoutTrace string `json:"-"` // for a fault: Text without the proof that it took effect

	source string // see [Brief]
}

// Line formats the step with the number n. A star marks a proof.
func (s Step) Line(n int) string {
	mark := " "
	if s.Key {
		mark = "*"
	}
	return fmt.Sprintf("%s %2d. %11.6f s  %s", mark, n, float64(s.At)/1e9, s.Text)
}

// maxSteps limits the number of steps. Proofs are never dropped.
const maxSteps = 16

// Narrate explains a violation step by step, from when its clients asked for the lock. Each proof is a
// step. Routine steps are merged, or dropped if there are too many.
func Narrate(h history.Header, events []history.Event, v check.Violation) []Step {
	return NarrateAs(h, events, v, v.Property)
}

// NarrateAs is like [Narrate], but uses the given word for the violated property.
func NarrateAs(h history.Header, events []history.Event, v check.Violation, word string) []Step {
	if len(v.Events) == 0 {
		return nil
	}
	p, _ := check.Lookup(v.Property)
	n := narrator{v: v, from: map[string]int{}, said: map[string]int{}, latest: map[string]int{}, start: math.MaxInt}
	last := slices.Max(v.Events)
	mark, causes := last, v.Proof()
	st, whole := sceneOf(h, events), eventsOf(events)
	events = events[:sort.Search(len(events), func(i int) bool { return events[i].Seq > last })]
	lines := make([]line, 0, len(events))
	var waiter *wait
	lockedOut := check.HarmOf(p.Name) == check.LockedOut && p.Unit == check.Nanoseconds
	for i := range events {
		e := &events[i]
		if middle := v.At - v.Size/2; lockedOut && waiter == nil && e.At > middle {
			waiter = st.waitOf(v.Clients, max(middle, st.Now.At))
		}
		st.follow(e)
		l := line{event: e, Step: Step{At: e.At, Seq: e.Seq}}
		l.Text, l.weight = st.sentence(e)
		if e.Kind == history.Fired {
			l.WithoutTrace = st.firing(e, "")
		}
		if slices.Contains(v.Events, e.Seq) {
			l.Key, l.weight = true, proven
			if e.Kind == p.Turning {
				mark = e.Seq
			}
			n.admit(st, e)
		}
		if !l.Key && slices.Contains(causes, e.Seq) {
			l.wanted, l.weight = true, cause
		}
		lines = append(lines, l)
	}
	n.recallFaults(lines, h.Lease)
	if waiter != nil {
		waiter.explain(lines, h.ServerName(), v.At-v.Size, v.At)
	}
	for _, l := range lines {
		if !n.shows(&l) {
			continue
		}
		if renewal := failedRenewal(whole, l.event); renewal != nil {
			l.Text = fmt.Sprintf("the renewal sent at %s has not reached %s, so %s", span(renewal.Sent), h.ServerName(), l.Text)
		}
		if l.Seq == mark {
			l.Text += ": " + word
		}
		if e := l.event; e.Kind == history.Changed && e.Client != "" && !n.involves(e) {
			l.weight = min(l.weight, minor)
		}
		if earlier := n.sameStep(l); earlier != nil {
			earlier.times++
			earlier.until = l.At
		} else {
			n.add(l)
		}
	}
	return n.steps()
}

// line is a step that may still be dropped, or merged with others.
type line struct {
	Step
	weight weight
	event  *history.Event
	wanted bool  // it is shown even if it is too early, or about another client
	times  int   // how many later events were merged into it
	until  int64 // the time of the last merged event
}

type narrator struct {
	v     check.Violation
	from  map[string]int // client → Seq of its first event to show
	start int            // the least Seq in from
	lines []line

	said   map[string]int // text → its last place in lines, since a client entered or left, or the key ended
	latest map[string]int // client → the place of its last line that is no command
}

// admit adds the clients of a proof to the steps, starting at their requests for the lock. It adds a
// client that the violation does not name only if that client removed another's key, or died while
// it held a semaphore.
func (n *narrator) admit(st *scene, e *history.Event) {
	caused := e.Kind == history.Unlocked && e.Owner != e.Client || e.Kind == history.Crashed && st.Header.BySections
	for _, c := range []*state.Client{st.Who, st.ClientNamed(e.Owner)} {
		if c != nil && n.from[c.Name] == 0 && (slices.Contains(n.v.Clients, c.Name) || caused && c == st.Who) {
			from := cmp.Or(c.Asked.Seq, e.Seq)
			n.from[c.Name], n.start = from, min(n.start, from)
			process := history.Process(c.Name) // Redis sees processes, not threads
			n.from[process] = min(cmp.Or(n.from[process], from), from)
		}
	}
}

// shows reports whether the line belongs to the explanation.
func (n *narrator) shows(l *line) bool {
	switch e := l.event; {
	case l.Key, l.wanted:
		return true
	case l.weight == trivial, slices.Contains(onlyAsProof, e.Kind):
		return false
	case e.Kind == history.Changed, e.Client == "" && (e.Kind == history.Fired || e.Kind == history.Over):
		return e.Seq >= n.start
	}
	return n.involves(l.event)
}

var onlyAsProof = []history.Kind{history.Command, history.Done, history.Finding, history.Residue, history.End, history.Unfired}

func (n *narrator) involves(e *history.Event) bool {
	admitted := func(who string) bool { return n.from[who] != 0 && e.Seq >= n.from[who] }
	return admitted(e.Client) || admitted(e.Owner)
}

// sameStep returns the earlier step that says the same as an error or a note. There is none if a client
// has entered or left since, or the key has ended.
func (n *narrator) sameStep(l line) *line {
	if is := l.event; l.Key || !is.Kind.Note() && (is.Kind != history.Refused || is.Text == "") {
		return nil
	}
	if i, said := n.said[l.Text]; said {
		return &n.lines[i]
	}
	return nil
}

// add appends a line, or merges it with the client's line before it if both are
// renewals or both are attempts to get the lock.
func (n *narrator) add(l line) {
	e := l.event
	if i, ok := n.latest[e.Client]; ok && l.weight == routine && n.lines[i].weight == routine {
		prev := &n.lines[i]
		if was, is := prev.event.Kind, e.Kind; was == history.Renewed && is == history.Renewed || asksOrIsRefused(was) && asksOrIsRefused(is) {
			prev.until = l.At
			prev.times += state.OneIf(was == is)
			return
		}
	}
	if e.Kind != history.Command {
		n.latest[e.Client] = len(n.lines)
	}
	if e.Kind == history.Entered || e.Kind == history.Left || e.Detail == history.KeyExpired || e.Detail == history.KeyRemoved {
		n.said = map[string]int{}
	} else {
		n.said[l.Text] = len(n.lines)
	}
	n.lines = append(n.lines, l)
}

func asksOrIsRefused(k history.Kind) bool { return k == history.Waiting || k == history.Refused }

// steps drops the lightest lines beyond maxSteps, the earliest first, and returns the rest.
func (n *narrator) steps() []Step {
	excess := len(n.lines) - maxSteps
	for w := routine; w < proven; w++ {
		n.lines = slices.DeleteFunc(n.lines, func(l line) bool {
			drop := l.weight == w && excess > 0
			excess -= state.OneIf(drop)
			return drop
		})
	}
	out := make([]Step, len(n.lines))
	for i, l := range n.lines {
		out[i] = l.Step
		out[i].Text = l.merged()
	}
	return out
}

// merged returns the line's text, and how often it repeats.
func (l *line) merged() string {
	switch {
	case l.times == 0:
		return l.Text
	case l.event.Kind == history.Renewed:
		return fmt.Sprintf("%s %d times, until %s", l.Text, l.times+1, span(l.until))
	case l.times == 1:
		return l.Text + ", and again until " + span(l.until)
	}
	return fmt.Sprintf("%s, and again %d times, until %s", l.Text, l.times, span(l.until))
}

// hit identifies a fault on one target.
type hit struct {
	fault, client string
	server        int
}

// recallFaults adds the faults that fired before the first step and still matter.
func (n *narrator) recallFaults(lines []line, lease int64) {
	active := map[hit][]*line{} // lasting faults, the oldest first
	past := map[hit]*line{}     // the latest firing of each instant fault
	var began int64
	for i := range lines {
		l := &lines[i]
		e := l.event
		if e.Seq == n.start {
			began = e.At
		}
		switch h := (hit{e.Fault, e.Client, e.Server}); {
		case e.Kind == history.Fired && e.Dur > 0:
			active[h] = append(active[h], l)
		case e.Kind == history.Fired && n.shows(l):
			delete(past, h)
		case e.Kind == history.Fired:
			past[h] = l
		case e.Kind == history.Over && len(active[h]) > 0:
			l.wanted = l.wanted || active[h][0].wanted // a fault that explains the violation has ended before it
			if fired := active[h][0]; n.shows(l) {     // never show a fault's end without its start
				fired.wanted, fired.weight = true, max(fired.weight, cause)
			}
			active[h] = active[h][1:]
		}
	}
	for h, fired := range active {
		if len(fired) > 0 && (h.client == "" || n.from[h.client] != 0) {
			fired[0].wanted, fired[0].weight = true, max(fired[0].weight, cause)
		}
	}
	// A fault's effect on a key ends within a lease. Lost scripts or a dead connection can block a lock for good.
	for h, l := range past {
		if (h.client == "" || slices.Contains(n.v.Clients, h.client)) && (began-l.At <= lease || check.HarmOf(n.v.Property) == check.LockedOut) {
			l.wanted = true
		}
	}
}

// wait describes a locked-out client in the middle of a violation.
type wait struct {
	client string
	asked  int // Seq
	at     int64
	key    string // the state of the key at that time, as a clause
}

// waitOf finds the first of the clients that waits at this time.
func (st *scene) waitOf(clients []string, at int64) *wait {
	for _, name := range clients {
		if c := st.ByName[name]; c != nil && c.Asks() {
			return &wait{name, c.Asked.Seq, at, st.keyClause(c)}
		}
	}
	return nil
}

func (st *scene) keyClause(waiter *state.Client) string {
	switch owner := st.Owner; {
	case st.Header.BySections, st.KeyExists && owner == nil:
		return ""
	case owner == nil:
		return "nobody has the key"
	case owner == waiter:
		return "it has the key itself"
	case owner.Crashed:
		return "the dead client " + owner.Name + " has the key"
	}
	return "client " + st.Owner.Name + " has the key"
}

// explain rewrites one line to say how the client waits in the interval [from, until].
func (w *wait) explain(lines []line, server string, from, until int64) {
	sent, until := w.commands(lines, until)
	if len(sent) == 0 || !slices.ContainsFunc(lines, func(l line) bool { return l.event.Kind == history.Command }) {
		return
	}
	from = max(from, sent[0].At)
	// The longest silence begins at sent[last].
	last, silence, end := 0, int64(0), until
	for i, l := range sent {
		next := until
		if i+1 < len(sent) {
			next = sent[i+1].At
		}
		if d := next - max(l.At, from); d > silence {
			last, silence, end = i, d, next
		}
	}
	step := sent[last]
	var does string
	command, lasts := strings.ToUpper(step.event.Detail), span(end-step.At)
	blocks := history.Blocks(strings.ToLower(command))
	first := 1 + slices.IndexFunc(sent[1:], func(l *line) bool { return l.At >= from })
	switch polls := first > 0 && silence < (until-from)/2; {
	case polls && blocks:
		step, does = sent[first], "blocks in "+command+" again and again, waiting for an entry"
	case polls:
		step = sent[first]
		does = fmt.Sprintf("polls %s with %s in %s", server, text.Count(len(sent)-first, "command"), span(until-step.At))
	case last == 0:
		step.Text += ", but " + server + " gets no command from it for " + lasts
		step.weight = max(step.weight, cause)
		return
	case blocks:
		does = "blocks in " + command + ", waiting for an entry, and does not try again for " + lasts
	case subscribed(sent[:last+1]):
		does = "waits for a message on its subscription, and does not try again for " + lasts
	default:
		does = "sends " + command + ", and does not try again for " + lasts
	}
	step.Text = "client " + step.event.Client + " " + does + optional("; at "+span(w.at)+" %s", w.key)
	step.weight, step.wanted = max(step.weight, cause), true
}

// commands returns the client's request for the lock, the commands of its process since then,
// and the end of the wait.
func (w *wait) commands(lines []line, until int64) (sent []*line, end int64) {
	for i := range lines {
		switch e := lines[i].event; {
		case e.Seq < w.asked || e.At > until:
		case e.Client == w.client && (e.Kind == history.Acquired || e.Kind == history.GaveUp || e.Kind == history.Crashed):
			return sent, e.At
		case e.Seq == w.asked,
			e.Kind == history.Command && e.Client == history.Process(w.client) && e.Detail != "ping" && !chaos.Greets(e.Detail):
			sent = append(sent, &lines[i])
		}
	}
	return sent, until
}

func subscribed(sent []*line) bool {
	for _, l := range slices.Backward(sent) {
		if before, ok := strings.CutSuffix(l.event.Detail, "subscribe"); ok {
			return !strings.HasSuffix(before, "un")
		}
	}
	return false
}
