package picture

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/report/evidence"
)

// The lanes other than clients. No client has such a name.
const (
	redisLane    = "Redis"
	resourceLane = "store"
)

// message is an arrow of a space-time diagram.
type message struct {
	from, to string // lanes
	sent     int    // Seq; 0 if the history does not say
	arrived  int    // Seq
	text     string // the command's name, if the history has it, or else its purpose
	command  bool   // text is the name of a command
}

// toRedis returns a client's message, labelled with its command if that is known.
func toRedis(client string, sent, arrived int, command, meaning string) message {
	return message{client, redisLane, sent, arrived, cmp.Or(command, meaning), command != ""}
}

// keyChanges names the requests that change a key that has an owner.
var keyChanges = map[history.Kind]string{history.Renewed: "renews", history.Shortened: "shortens", history.Unlocked: "releases"}

// findMessages infers the messages behind the steps of a run. Some may come from outside the
// diagram, such as a fault's deletion of the key.
func findMessages(e *evidence.Run) (all []message) {
	asked := map[int]bool{} // Seq of the events at which a request in all arrives
	for _, s := range e.Steps {
		i := slices.IndexFunc(e.Events, func(x history.Event) bool { return x.Seq == s.Seq })
		if i < 0 {
			continue
		}
		x := &e.Events[i]
		switch x.Kind {
		case history.Waiting:
			if to, command := requestArrival(e, i); to != 0 {
				asked[to] = true
				all = append(all, toRedis(x.Client, x.Seq, to, command, "asks"))
			}
		case history.Locked:
			if !asked[x.Seq] {
				all = append(all, toRedis(x.Client, 0, x.Seq, commandAt(e, i), "asks"))
			}
			if to := grantArrival(e, i); to != 0 {
				all = append(all, message{redisLane, x.Client, x.Seq, to, "grants", false})
			}
		case history.Renewed, history.Shortened, history.Unlocked:
			all = append(all, toRedis(x.Client, 0, x.Seq, commandAt(e, i), keyChanges[x.Kind]))
		case history.Read:
			all = append(all, message{resourceLane, x.Client, 0, x.Seq, fmt.Sprintf("stock %d", x.Value), false})
		case history.Wrote:
			all = append(all, message{x.Client, resourceLane, 0, x.Seq, fmt.Sprintf("writes %d", x.Value), false})
		case history.Rejected:
			all = append(all, message{x.Client, resourceLane, 0, x.Seq, "refused", false})
		}
	}
	return all
}

// requestArrival finds where the request of the client that waits at event i reached Redis:
// at the command that took the key if it was free, or else at the client's first command.
func requestArrival(e *evidence.Run, i int) (seq int, command string) {
	client, owned := e.Events[i].Client, ownedAt(e, i)
	for j := i + 1; j < len(e.Events); j++ {
		x := &e.Events[j]
		switch {
		case x.Kind == history.Locked && x.Client == client:
			return x.Seq, cmp.Or(commandAt(e, j), command)
		case x.Kind == history.Locked, x.Kind == history.Refused && x.Client == client:
			owned = true
		case x.Kind == history.Command && x.Client == client && !chaos.Greets(x.Detail) && seq == 0:
			seq, command = x.Seq, strings.ToUpper(x.Detail)
			if then := e.Event(x.Seq + 1); then.Kind == history.Locked && then.Client == client && then.At == x.At {
				return then.Seq, command
			}
		}
		if seq != 0 && owned {
			return seq, command
		}
	}
	return seq, command
}

// ownedAt reports whether the key has an owner at an event.
func ownedAt(e *evidence.Run, i int) bool {
	for _, x := range slices.Backward(e.Events[:i]) {
		switch x.Kind {
		case history.Locked:
			return true
		case history.Unlocked, history.Expired:
			return false
		}
	}
	return false
}

// commandAt returns the command that changed the key at event i, or "" if none is recorded.
func commandAt(e *evidence.Run, i int) string {
	if i > 0 && e.Events[i-1].Kind == history.Command && e.Events[i-1].At == e.Events[i].At {
		return strings.ToUpper(e.Events[i-1].Detail)
	}
	return ""
}

// grantArrival returns the Seq at which the client learned of the grant at event i, or 0 if
// that is after the last step. It prefers an entry in the same instant.
func grantArrival(e *evidence.Run, i int) int {
	client, last := e.Events[i].Client, e.Steps[len(e.Steps)-1].Seq
	for j := i + 1; j < len(e.Events) && e.Events[j].Seq <= last; j++ {
		x := &e.Events[j]
		if x.Client != client || x.Kind != history.Acquired {
			continue
		}
		if then := e.Event(x.Seq + 1); then.Kind == history.Entered && then.Client == client && then.At == x.At && then.Seq <= last {
			return then.Seq
		}
		return x.Seq
	}
	return 0
}
