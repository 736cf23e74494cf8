package question

import (
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
)

// LastReconnection returns the dial by which the waiter's process last tried to reconnect in the background. It returns nil
// unless a fault made that fail, and the process then sent nothing until the wait had become too long.
func (w *Wait) LastReconnection() *attempt.Event {
	last := w.LogOfProcess(w.Thread).Until(w.From + w.Bound).Last(attempt.Is(history.Command, history.OtherCommand, history.Undelivered))
	if last == nil || last.Detail != history.Dialing || last.Call != history.InBackground {
		return nil
	}
	if hits := last.Hits(); !hits.Any() || hits.End() < last.Sent || hits.End() > w.From+w.Slack {
		return nil
	}
	return last
}
