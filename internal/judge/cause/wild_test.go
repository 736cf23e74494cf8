package cause

import (
	"math/rand/v2"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/historytest"
	"github.com/lockchaos/simrun/internal/history"
)

// simrun check reads any file, in which any event may follow or point to any other.
func TestEachViolationOfAWildHistoryHasACause(t *testing.T) {
	for seed := range uint64(400) {
		h, events := historytest.Wild(seed, 150)
		rng := rand.New(rand.NewPCG(seed, 1))
		if seed%2 == 0 {
			addLinks(events, rng)
		}
		if seed%4 < 2 {
			h.Clients = append(h.Clients, "D.1", "D.2")
			for i := range events {
				if e := &events[i]; e.Client == "D" && rng.IntN(3) > 0 {
					e.Client = h.Clients[3+rng.IntN(2)]
				}
			}
		}
		for _, v := range Of(h, events).Violations {
			if len(v.Causes) == 0 {
				t.Errorf("seed %d: %s has no cause", seed, v.Property)
			}
		}
	}
}

func addLinks(events []history.Event, rng *rand.Rand) {
	calls := []string{history.InAcquire, history.InRelease, history.InBackground, history.InCleanUp}
	for i := range events {
		e := &events[i]
		e.Of, e.Sent, e.Answered = max(0, i-rng.IntN(8)), e.At-rng.Int64N(e.At+1), e.At*rng.Int64N(2)
		e.Call, e.Token, e.Firing, e.Faults = calls[rng.IntN(len(calls))], rng.IntN(3), rng.IntN(3), history.Firings("").With(rng.IntN(3))
		if e.Kind == history.Command {
			e.Detail, e.Reply = "evalsha", history.Held
		}
	}
}
