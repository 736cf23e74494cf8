package check

import (
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/state"
)

// ignored-loss: a holder wrote, although Redis had answered its lock between the loss of the key and
// the holder's last check (see warnings.go). The lock asked the wrong question, or did not pass the
// answer on. The size is the time from the question to the write.
var ignoredLossProperty = Property{
	Name: IgnoredLoss, Unit: Nanoseconds, Severity: Misinformation, Needs: KeyOwner | Renewals,
	Broken:    "a holder wrote although its lock had asked the server since the key was lost",
	DependsOn: "whether the lock asks Redis between the loss and the write",
	watch:     each(ignoredLoss, history.Wrote, history.Rejected),
}

// IgnoredLoss is the name of this property.
const IgnoredLoss = "ignored-loss"

func ignoredLoss(b *breaches, e *attempt.Event) {
	if v := b.st.Answer; v != nil && v.Warned.Known() {
		size := e.At - v.Warned.At
		b.add(size, named(v.Client), proof(state.RefOf(v.Entered), v.Lost, v.Warned, b.st.Now),
			"%s wrote after it had lost its key; its lock had asked %s since, %s before the write, and did not stop it",
			v.Client.Name, b.st.Header.ServerName(), span(size))
	}
}
