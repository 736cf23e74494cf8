package cause

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/base/stack"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/cause/observation"
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
	"github.com/lockchaos/simrun/internal/judge/check"
)

// Judge finds the violations of a history and their causes.
type Judge struct {
	builder *attempt.Builder
	checker *check.Judge
	run     *attempt.Run
	byKey   *attempt.Builder // see [Judge.explainByKey]; nil unless the lock declares BySections
	notices []*attempt.Event // of losses; not yet examined
	aborts  []check.Violation
	told    map[string]bool // the signatures that have steps
	rested  bool            // a waiter has skipped polls

	restedInAcquire bool

	callsLibrary bool // an installed package has taken the key
	ended        endedRun
}

// NewJudge returns the judge of a run that has not begun.
func NewJudge(h history.Header) *Judge {
	j := &Judge{checker: check.NewJudge(h), told: map[string]bool{}}
	j.builder = attempt.NewBuilder(h, j.take)
	j.run = j.builder.Run
	if h.BySections && h.Records(history.Tokens) && h.Permits <= 1 && len(h.Readers) == 0 {
		h.BySections = false
		j.byKey = attempt.NewBuilder(h, func(*attempt.Event) {})
	}
	return j
}

// Of judges a whole history.
func Of(h history.Header, events []history.Event) check.Report {
	j := NewJudge(h)
	for i := range events {
		j.Event(&events[i])
	}
	return j.Report()
}

// Event takes the next event. It keeps the pointer, so the caller must not change the event.
func (j *Judge) Event(e *history.Event) {
	if j.byKey != nil {
		j.byKey.Add(e)
		if isAboutOwner(e.Kind) {
			return
		}
	}
	j.builder.Add(e)
}

func isAboutOwner(k history.Kind) bool {
	return k.IsEffect() || k == history.Expired || k == history.Rewritten
}

func (j *Judge) take(e *attempt.Event) {
	// An old history with threads shows its key only for the causes, so that it keeps its verdict.
	if atKey := e.Kind.IsEffect() || e.Kind == history.Expired; !atKey || !j.run.Header.BySections {
		j.checker.Event(e)
	}
	if takes := e.Kind == history.Locked || e.Kind == history.Changed; takes && !j.callsLibrary && e.Request != nil {
		j.callsLibrary = e.Request.Site.InLibrary()
	}
	if e.Kind == history.Rested {
		j.rested, j.restedInAcquire = true, j.restedInAcquire || e.Attempt == nil || e.Attempt.Refused == nil
	}
	if e.Kind == history.Noticed {
		j.notices = append(j.notices, e)
	}
	if j.run.Full() {
		for v := range j.checker.Fresh() {
			j.addProof(j.attribute(v), nil)
		}
		j.examineAborts()
		if j.run.Forget(); j.byKey != nil {
			j.byKey.Forget()
		}
	}
}

// Report ends the history and returns what it shows. Call it once.
func (j *Judge) Report() check.Report {
	if j.builder.Flush(); j.byKey != nil {
		j.byKey.Flush()
	}
	r := j.checker.Report()
	var fresh []attributed
	for i := range r.Violations {
		if v := &r.Violations[i]; v.Causes == nil {
			fresh = append(fresh, j.attribute(v))
		}
	}
	for _, a := range fresh {
		j.addProof(a, r.Violations)
	}
	j.examineAborts()
	if j.rested {
		j.mentionRests(slices.Concat(r.Violations, j.aborts))
	}
	j.locateAtAcquire(r.Findings)
	if !slices.ContainsFunc(r.Findings, func(f check.Finding) bool { return check.OfSurroundings(f.Class) }) {
		r.Aborts = j.aborts
		if slices.ContainsFunc(r.Violations, j.cutsShort) || j.admitsAll(r) || endsInDeadlock(r, j.run.Header.MinSections) {
			r.Unknown, r.Story.Missing = "", ""
		}
		r.UnknownAfter = defectBeforeDoubt(j.run, r)
	}
	return r
}

// mentionRests warns that a rest, and not the lock, may be behind a defect. Such a run proves a defect only
// if true polls would take too long.
func (j *Judge) mentionRests(all []check.Violation) {
	for _, v := range all {
		for i, why := range v.Causes {
			if KindOf(why.Name) != Limit && (j.restedInAcquire || v.IsDelay()) {
				v.Causes[i].Evidence = strings.TrimPrefix(why.Evidence+"; simrun skipped some of the waiters' retries in this run", "; ")
			}
		}
	}
}

// locateAtAcquire gives a line to the findings that a call returned too late, or an acquire took an undeclared lease. No
// call is left to have a stack then, so they get that of the acquire's requests.
func (j *Judge) locateAtAcquire(findings []check.Finding) {
	for i, f := range findings {
		isLate := f.Class == "blocked" && (f.Call == history.InAcquire || f.Call == history.InRelease)
		if (isLate || f.Class == check.Undeclared) && f.Stack == "" {
			findings[i].Stack = j.run.AcquireSite().Text()
		}
	}
}

// cutsShort reports whether a defect, or a halted script, turned a fault into a lock-out for the rest of the
// run. The run then lacks sections and later faults because of that, so it is not unknown.
func (j *Judge) cutsShort(v check.Violation) bool {
	noDefect := func(c check.Attribution) bool {
		return KindOf(cmp.Or(c.Suspected, c.Name)) != Defect && c.Name != "forbidden-command"
	}
	locksOut := v.Property == "stuck" || v.Property == "orphan" && !v.NobodyWaited
	if !locksOut || slices.ContainsFunc(v.Causes, noDefect) {
		return false
	}
	began := v.At - v.Size
	struck := attempt.At(j.run.FirstFault()) <= began
	entered := j.run.Latest(attempt.Never, attempt.Is(history.Entered))
	final := (entered == nil || entered.At <= began) && j.run.Latest(attempt.Never, attempt.Is(history.End)) != nil
	return struck && final && v.Size > j.run.LongestLockOut()
}

// endsInDeadlock reports whether clients that take their keys in opposite orders have kept each other out to the end.
// That is the result of such a run, and no lack of evidence.
func endsInDeadlock(r check.Report, needed int) bool {
	byOrder := func(v check.Violation) bool { return len(v.Causes) == 1 && v.Causes[0].Name == "lock-order" }
	return r.Sections < max(1, needed) && len(r.Findings) == 0 && slices.ContainsFunc(r.Violations, byOrder)
}

// admitsAll reports whether a defect let every client in at once. A required event that needs a waiter
// then cannot happen because of that defect, so the run is not unknown.
func (j *Judge) admitsAll(r check.Report) bool {
	admits := func(c check.Attribution) bool {
		entry, _ := Lookup(check.MatchedName(c))
		return entry.AdmitsAll
	}
	admitted := func(v check.Violation) bool { return v.Property == "overlap" && slices.ContainsFunc(v.Causes, admits) }
	doubted := r.Unknown != "" || r.Story.Missing != ""
	return doubted && len(r.Findings) == 0 && slices.ContainsFunc(r.Violations, admitted) && !keptAnyOut(j.run)
}

// keptAnyOut reports whether the lock refused or delayed a client that no fault hindered.
func keptAnyOut(r *attempt.Run) bool {
	for _, t := range r.Attempts() {
		answered := cmp.Or(t.Acquired, t.Refused, t.Crashed)
		atOnce := answered != nil && answered != t.Refused && answered.At-t.Asked.At <= r.Header.Prompt()
		if !atOnce && r.LastFaultOn(t.Thread, t.Asked.At, attempt.At(answered), attempt.Hindrances...) == nil {
			return true
		}
	}
	return false
}

// causesOf answers the questions of a violation. Each cause has one culprit, which may be nil.
func causesOf(r *attempt.Run, v *check.Violation) (causes []check.Attribution, culprits []*attempt.Event) {
	for _, q := range question.Of(r, v) {
		found, blamed := answerAtOrigin(q)
		found = withoutSuspicion(byDeclaredWork(found, q))
		found, blamed = byOwnOrder(found, blamed, r, v)
		markConsequence(&found, q)
		if KindOf(found.Name) == Unexplained {
			o := observation.Of(q, v)
			found, blamed = observed(found, o), cmp.Or(o.Culprit, blamed)
		}
		if KindOf(found.Name) != Limit {
			found.Events = slices.Compact(slices.Sorted(slices.Values(append(found.Events, numbers(question.Mishaps(q))...))))
		}
		if i := slices.IndexFunc(causes, func(c check.Attribution) bool { return c.Name == found.Name && c.Suspected == found.Suspected }); i < 0 {
			causes, culprits = append(causes, found), append(culprits, blamed)
		} else if found.Follows == "" {
			causes[i].Follows = ""
		}
	}
	if len(causes) == 0 {
		return []check.Attribution{observed(check.Attribution{Name: noAnswer.Name, Follows: wrongEntryIn(r, v)}, observation.Of(nil, v))}, []*attempt.Event{nil}
	}
	return causes, culprits
}

// explainByKey returns better causes for a violation of a lock that declares BySections, or nil. The key never
// finds a violation of such a lock, and never turns a limit into a defect, because it may mislead.
func (j *Judge) explainByKey(v *check.Violation) (causes []check.Attribution, culprits []*attempt.Event) {
	isBlamed := slices.ContainsFunc(v.Causes, func(c check.Attribution) bool { return KindOf(c.Name) != Limit })
	if j.byKey == nil || !j.byKey.Keyed() || !isBlamed {
		return nil, nil
	}
	causes, culprits = causesOf(j.byKey.Run, v)
	if slices.ContainsFunc(causes, func(why check.Attribution) bool { return KindOf(check.MatchedName(why)) == Unexplained }) {
		return nil, nil
	}
	return causes, culprits
}

// attributed is a violation that has its causes, and a culprit for each.
type attributed struct {
	v        *check.Violation
	run      *attempt.Run
	culprits []*attempt.Event
}

func (j *Judge) attribute(v *check.Violation) attributed {
	run := j.run
	var culprits []*attempt.Event
	v.Causes, culprits = causesOf(run, v)
	if better, theirs := j.explainByKey(v); better != nil {
		run, v.Causes, culprits = j.byKey.Run, better, theirs
	}
	j.markLibrary(run, v, culprits)
	markSevere(run, v)
	return attributed{v, run, culprits}
}

// addProof gives the first violation of each signature its steps and lines. all has the violations of an ended run.
func (j *Judge) addProof(a attributed, all []check.Violation) {
	v, run, culprits := a.v, a.run, a.culprits
	if signature := v.Signature(); !j.told[signature] {
		j.told[signature] = true
		v.Outline, v.NoDamage = j.outline(run, v, remainingHarms(run, v, all))
		v.Faults, v.Endless = faultsOf(run, v), v.Property == "stuck" && v.Size > run.LongestLockOut()
		for i, e := range culprits {
			place := run.PlaceOf(e)
			entry, _ := Lookup(v.Causes[i].Name)
			if place.Line == "" && entry.Kind != Limit { // nothing was sent, so the acquire is the nearest known call
				place = run.PlaceOfAcquire()
			}
			if atCaller := entry.AtCaller || entry.Rule(v.Causes[i].RuleName).BlamesCaller; atCaller && place.CalledFrom != "" {
				place = stack.Place{Line: place.CalledFrom}
			}
			v.Causes[i].Source, v.Causes[i].CalledFrom = place.Line, place.CalledFrom
			if entry.Kind != Limit {
				v.Causes[i].Calls = run.CallsOf(e)
			}
		}
	}
}

// markLibrary notes which package has sent each request to blame. That is part of a violation's signature.
func (j *Judge) markLibrary(r *attempt.Run, v *check.Violation, culprits []*attempt.Event) {
	if !j.callsLibrary {
		return
	}
	for i, e := range culprits {
		v.Causes[i].Library = r.PlaceOf(e).Library
	}
}

// examineAborts explains each section that was rolled back although its key stood.
func (j *Judge) examineAborts() {
	for _, e := range j.notices {
		h := e.Attempt.Hold()
		// Of several keys only the first is watched, so the holder may have lost another.
		if h == nil || h.Entered == nil || h.Keyless() || h.Gone <= e.At || j.run.Header.Keys > 1 {
			continue
		}
		v := check.Violation{
			Property: check.Aborted, At: e.At, Size: 1, Clients: []string{e.Client},
			Events: numbers([]*attempt.Event{h.Entered, e}),
			Text:   fmt.Sprintf("%s gave up its work after %s", e.Client, rule.Span(e.At-h.Entered.At)),
		}
		j.addProof(j.attribute(&v), nil)
		j.aborts = append(j.aborts, v)
	}
	j.notices = nil
}

// OfFinding returns the defect behind a lock's misbehaviour as a program, if there is one.
func OfFinding(f check.Finding) (check.Attribution, bool) {
	found, _ := answer(Catalogue, &question.Misbehaviour{Finding: &f})
	place := stack.PlaceIn(f.Stack)
	found.Source, found.CalledFrom = place.Line, place.CalledFrom
	found.Library = place.Library
	return withoutSuspicion(found), found.Name != noAnswer.Name
}
