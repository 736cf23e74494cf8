package check

import (
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
)

// false-hold: the lock answered "still held?" with yes, although the key was lost before the client
// asked. A loss during the question does not count. The size is the time from the loss to the
// question.
var falseHoldProperty = Property{
	Name: "false-hold", Unit: Nanoseconds, Severity: Misinformation, Needs: KeyOwner | Answers,
	Broken:    "a client asked whether it still held a lock that it had lost, and was told yes",
	DependsOn: "whether a holder loses its key before it asks",
	watch:     each(falseHold, history.Checked),
}

func falseHold(b *breaches, e *attempt.Event) {
	c := b.st.Who
	if !e.AskedLock() || c == nil || !c.Lost.Known() {
		return
	}
	if size := e.At - e.Dur - c.Lost.At; size > 0 {
		b.add(size, named(c), proof(c.Entered, c.Lost, b.st.Now),
			"the lock answered that %s still held it, although it was lost %s before", c.Name, span(size))
	}
}
