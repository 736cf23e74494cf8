package cause

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/lockchaos/simrun/internal/base/stack"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/history/check"
	"github.com/lockchaos/simrun/internal/history/infer"
)

// Judge finds the violations of a history and their causes.
type Judge struct {
	reader  *infer.Reader
	checker *check.Judge
	run     *run
	notices []*event // of losses; not yet examined
	aborts  []check.Violation
	told    map[string]bool // the signatures that have steps
}

// NewJudge returns the judge of a run that has not begun.
func NewJudge(h history.Header) *Judge {
	j := &Judge{checker: check.NewJudge(h), run: newRun(h), told: map[string]bool{}}
	j.reader = infer.NewReader(h, j.take)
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
func (j *Judge) Event(e *history.Event) { j.reader.Event(e) }

func (j *Judge) take(e *history.Event) {
	// An old history with threads shows its key only for the causes, so that it keeps its verdict.
	if atKey := e.Kind.IsEffect() || e.Kind == history.Expired; !atKey || !j.run.h.BySections {
		j.checker.Event(e)
	}
	if e.Kind == history.Noticed {
		j.notices = append(j.notices, e)
	}
	if j.run.add(e); j.run.full() {
		for v := range j.checker.Fresh() {
			j.explain(v)
		}
		j.examineAborts()
		j.run.forget()
	}
}

// Report ends the history and returns what it shows. Call it once.
func (j *Judge) Report() check.Report {
	j.reader.Flush()
	r := j.checker.Report()
	for i := range r.Violations {
		if v := &r.Violations[i]; v.Causes == nil {
			j.explain(v)
		}
	}
	j.examineAborts()
	if !slices.ContainsFunc(r.Findings, func(f check.Finding) bool { return check.OfSurroundings(f.Class) }) {
		r.Aborts = j.aborts
		if slices.ContainsFunc(r.Violations, j.cutsShort) || j.admitsAll(r) {
			r.Unknown, r.Story.Missing = "", ""
		}
	}
	return r
}

// cutsShort reports whether a defect turned a fault into a lock-out for the rest of the run. The
// run then lacks sections and later faults because of that defect, so it is not unknown.
func (j *Judge) cutsShort(v check.Violation) bool {
	if v.Property != "stuck" || slices.ContainsFunc(v.Causes, func(c check.Attribution) bool { return KindOf(cmp.Or(c.Suspected, c.Name)) != Defect }) {
		return false
	}
	began := v.At - v.Size
	struck := len(j.run.faults) > 0 && j.run.faults[0].fired.At <= began
	entered := j.run.latest(never, is(history.Entered))
	final := (entered == nil || entered.At <= began) && j.run.latest(never, is(history.End)) != nil
	return struck && final && v.Size > j.run.longestLockOut()
}

// admitsAll reports whether a defect let every client in at once. A story that needs a waiter then
// cannot happen because of that defect, so the run is not unknown.
func (j *Judge) admitsAll(r check.Report) bool {
	admits := func(c check.Attribution) bool { return c.Name == sharedToken.Name || c.Name == entersWithoutGrant.Name }
	admitted := func(v check.Violation) bool { return v.Property == "overlap" && slices.ContainsFunc(v.Causes, admits) }
	doubted := r.Unknown != "" || r.Story.Missing != ""
	return doubted && len(r.Findings) == 0 && slices.ContainsFunc(r.Violations, admitted) && !j.run.keptOut()
}

// keptOut reports whether the lock refused or delayed a client that no fault hindered.
func (r *run) keptOut() bool {
	for _, j := range r.logs {
		l := j.log()
		for _, asked := range l.all(is(history.Waiting)).events {
			answered := l.after(asked).first(by(asked.Client, history.Acquired, history.Refused, history.Crashed))
			atOnce := answered != nil && answered.Kind != history.Refused && answered.At-asked.At <= r.h.Prompt()
			if !atOnce && r.lastHit(asked.Client, asked.At, at(answered), hinders...) == nil {
				return true
			}
		}
	}
	return false
}

func (j *Judge) explain(v *check.Violation) {
	questions := j.run.questions(v)
	var culprits []*event // one for each cause
	for _, q := range questions {
		found, blamed := answer(q)
		if !slices.ContainsFunc(v.Causes, func(c check.Attribution) bool { return c.Name == found.Name && c.Suspected == found.Suspected }) {
			v.Causes, culprits = append(v.Causes, found), append(culprits, blamed)
		}
	}
	if len(questions) == 0 {
		v.Causes = []check.Attribution{noAnswer}
	}
	if signature := v.Signature(); !j.told[signature] {
		j.told[signature] = true
		v.Outline = j.run.outline(v)
		v.Faults, v.Endless = j.run.faultsOf(v), v.Property == "stuck" && v.Size > j.run.longestLockOut()
		for i, e := range culprits {
			v.Causes[i].Source = j.run.lineOf(e)
		}
	}
}

// examineAborts explains each section that was rolled back although its key stood.
func (j *Judge) examineAborts() {
	for _, e := range j.notices {
		h := j.run.holdAt(e)
		// Of several keys only the first is watched, so the holder may have lost another.
		if h == nil || h.entered == nil || h.keyless() || h.gone <= e.At || j.run.h.Keys > 1 {
			continue
		}
		v := check.Violation{
			Property: check.Aborted, At: e.At, Size: 1, Clients: []string{e.Client},
			Events: numbers([]*event{h.entered, e}),
			Text:   fmt.Sprintf("%s gave up its work after %s", e.Client, span(e.At-h.entered.At)),
		}
		j.explain(&v)
		j.aborts = append(j.aborts, v)
	}
	j.notices = nil
}

// questions returns what must be answered to explain a violation.
func (r *run) questions(v *check.Violation) []any {
	b := r.breachOf(v)
	if b.last == nil {
		return nil
	}
	if split := b.twoPrimaries(); split != nil {
		return []any{split}
	}
	switch v.Property {
	case "overlap", "stale-write", "lost-update":
		return b.aboutRivals()
	case "late-notice", "ignored-loss", "no-lease":
		return b.aboutHolder()
	case "foreign-release":
		return []any{r.removalAt(b.last)}
	case "foreign-renewal", "zombie":
		return []any{r.renewalAt(b.last)}
	case "false-release":
		return b.aboutRelease()
	case "false-hold":
		return []any{&assurance{r.turnAt(b.last)}}
	case "old-fence":
		return b.aboutTokens()
	case "orphan":
		return b.aboutOrphan()
	case "stuck", "false-refusal":
		return b.aboutWait()
	case "double-run":
		return b.aboutDoubleRun()
	case "missed-run":
		return b.aboutMissedRun()
	case check.BrokenRule:
		return b.aboutRule()
	case "leak":
		return b.aboutLeak()
	case check.Aborted:
		return []any{r.holdAt(b.last).abort()}
	}
	return []any{b}
}

// OfFinding returns the defect behind a lock's misbehaviour as a program, if there is one.
func OfFinding(f check.Finding) (check.Attribution, bool) {
	found, _ := answer(&f)
	found.Source = stack.LineIn(f.Stack)
	return found, found.Name != noAnswer.Name
}
