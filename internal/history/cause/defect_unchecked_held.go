package cause

import (
	"strings"

	"github.com/lockchaos/simrun/internal/history"
)

var uncheckedHeld = Entry{
	Name:     "unchecked-held",
	Kind:     Defect,
	Mistake:  "the lock says \"still held\" without checking the key's owner",
	Harm:     "a former holder is told that it still holds the lock",
	Evidence: "\"still held?\" is answered with yes after the loss",
	Repair:   "answer \"still held\" only if a GET on the primary returns this hold's token; after an error, do not answer yes",
	rules: []rule{
		on(func(a *assurance) *clue {
			if a.checked == nil {
				return nil
			}
			asked := a.log.during(a.checked.At-a.checked.Dur, a.checked.At).last(is(history.Command, history.AtReplica))
			switch {
			case asked == nil:
				return when(true, "%s's lock answered without asking %s", a.who, a.server())
			case asked.Kind == history.AtReplica:
				return when(true, "%s's lock asked a replica", a.who).see(asked)
			}
			return when(true, "%s's lock sent %s, and did not compare the owner", a.who, strings.ToUpper(asked.Detail)).see(asked)
		}),
	},
}
