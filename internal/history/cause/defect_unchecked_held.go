package cause

import (
	"strings"

	"github.com/lockchaos/simrun/internal/history"
)

var uncheckedHeld = Entry{
	Name:     "unchecked-held",
	Kind:     Defect,
	Harm:     "a former holder is told that it still holds the lock",
	Evidence: "\"still held?\" is answered with yes after the loss",
	Repair:   "ask the primary whether the key has your token",
	Wrong:    "held = EXISTS key  # or a flag in memory",
	Right:    "held = (GET key == token)  # on the primary",
	rules: []rule{
		on(func(a *assurance) *clue {
			if a.checked == nil {
				return nil
			}
			asked := a.log.during(a.checked.At-a.checked.Dur, a.checked.At).last(is(history.Command, history.AtReplica))
			switch {
			case asked == nil:
				return when(true, "%s's lock answered without asking Redis", a.who)
			case asked.Kind == history.AtReplica:
				return when(true, "%s's lock asked a replica", a.who).see(asked)
			}
			return when(true, "%s's lock sent %s, and did not compare the owner", a.who, strings.ToUpper(asked.Detail)).see(asked)
		}),
	},
}
