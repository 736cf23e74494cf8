package check

import (
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/state"
)

// all-refused: several clients tried a free lock on several servers at the same time, and each was told
// that another holds it. Callers that skip their work after a refusal then leave it undone. The size is
// the number of tries.
//
// The lock counts as free only if no server had its key when the first try began, and no fault is near.
var allRefusedProperty = Property{
	Name: "all-refused", Unit: Count, Severity: Delay, Needs: KeyOwner | Refusals,
	Broken:    "all clients that tried a free lock were refused",
	DependsOn: "the order in which the tries reach each server",
	watch:     func(b breaches) checker { return &allRefused{breaches: b, taken: map[int]bool{}} },
}

type allRefused struct {
	breaches
	taken map[int]bool // the servers that have the key

	// A contest lasts as long as any acquire is in progress.
	open     int
	began    state.Ref
	excused  bool
	losers   []*state.Client
	refusals []state.Ref
}

func (a *allRefused) event(e *attempt.Event) {
	st := a.st
	switch e.Kind {
	case history.Voted:
		if a.taken[e.Server] = true; e.Client == "" {
			delete(a.taken, e.Server)
		}
	case history.Waiting:
		if a.open++; a.open == 1 {
			a.began, a.losers, a.refusals = st.Now, nil, nil
			a.excused = st.Header.Servers < 2 || len(a.taken) > 0 || st.KeyExists || len(st.Inside) > 0 || st.Faulty
		}
	case history.Acquired:
		a.open, a.excused = a.open-1, true
	case history.Refused:
		a.open--
		a.excused = a.excused || st.Faulty || !e.IsNonBlocking() || !history.Busy(e.Event)
		if !a.excused {
			a.losers, a.refusals = append(a.losers, st.Who), append(a.refusals, st.Now)
		}
		if a.open == 0 && !a.excused && len(named(a.losers...)) > 1 {
			a.add(int64(len(a.losers)), named(a.losers...), proof(append(a.refusals, a.began)...),
				"all %d tries of the free lock were refused", len(a.losers))
		}
	}
}
