package historytest

import (
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
)

// Record builds the record of a history, and passes each of its events to take.
func Record(h history.Header, events []history.Event, take func(*attempt.Event)) *attempt.Run {
	b := attempt.NewBuilder(h, take)
	for i := range events {
		b.Add(&events[i])
	}
	b.Flush()
	return b.Run
}
