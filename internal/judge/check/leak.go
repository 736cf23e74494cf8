package check

import (
	"cmp"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
)

// leak: the run left behind a goroutine, a key without expiry, a subscription or a queue entry. Each
// residue event is one violation, unless the lock creates that residue only once per process. Renewals
// that outlive only failed work count too, because an interpreter has no goroutine to show them.
var leakProperty = Property{
	Name: "leak", Unit: Count, Severity: Leftover,
	Broken:    "something was left behind after the run ended",
	DependsOn: "what is still under way when the run ends",
	watch:     func(b breaches) checker { return &leak{breaches: b} },
}

type leak struct {
	breaches
	succeeded, failed *attempt.Attempt // the first of each to return
}

func (l *leak) event(e *attempt.Event) {
	switch {
	case e.IsLeak():
		description, _ := e.Leftover()
		l.add(1, named(l.st.Who), proof(l.st.Now), "%s", cmp.Or(description, "something was left behind"))
		l.found[len(l.found)-1].Left = e.Detail
	case e.Kind == history.Released && e.Attempt.Failed != nil:
		l.failed = cmp.Or(l.failed, e.Attempt)
	case e.Kind == history.Released:
		l.succeeded = cmp.Or(l.succeeded, e.Attempt)
	case e.Kind == history.End && l.failed != nil && l.succeeded != nil && l.failed.GoesOn() && !l.succeeded.GoesOn():
		t := l.failed
		l.add(1, []string{t.Thread}, []int{t.Released.Seq, t.LastOutsideShutdown().Seq}, "the renewals of %s went on after its work had failed", t.Thread)
		l.found[len(l.found)-1].Left = history.LeftRenewals
	}
}
