package guarantee

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/history"
)

// Timeline has the moments of a run by which a timed case is aimed. They count from [startOf].
type Timeline struct {
	Requests []Request // of A; only if no fault has hit it

	Locked, Entered time.Duration // A first did
	Left, LastLeft  time.Duration // A did, and the last client
	Exposed         time.Duration // a client was first inside without the key; 0 if none was, or no key shows it
	Failed          time.Duration // a request of A first ended without a reply; 0 if none did
	Reconnected     time.Duration // Redis first got a request of A after a fault was over; 0 if it got none
}

// Request is a request of the lock, or of its service.
type Request struct {
	Step          history.Kind // Waiting, Entered or Releasing
	Command       string
	OfService     bool
	Server        int
	Sent, Arrived time.Duration
}

// startOf returns the time from which a scenario's faults count. That is after the constructors of all clients, so
// it depends on their number. Each case has a fault that fires just then.
func startOf(events []history.Event) int64 {
	if i := slices.IndexFunc(events, func(e history.Event) bool { return e.Kind == history.Fired }); i >= 0 {
		return events[i].At
	}
	return 0
}

func timelineOf(header history.Header, events []history.Event) (t Timeline) {
	start := startOf(events)
	first := func(moment *time.Duration, at int64) { *moment = cmp.Or(*moment, time.Duration(at-start)) }
	owner, inside, isCalm, isOver := "", "", true, false
	for _, e := range events {
		isA := e.Client == "A"
		switch e.Kind {
		case history.Locked:
			if owner = e.Client; isA {
				first(&t.Locked, e.At)
			}
		case history.Unlocked, history.Expired:
			owner = ""
		case history.Entered:
			if inside = e.Client; isA {
				first(&t.Entered, e.At)
			}
		case history.Left, history.Crashed:
			if inside, t.LastLeft = "", time.Duration(e.At-start); isA {
				t.Left = t.LastLeft
			}
		case history.Fired:
			isCalm = isCalm && e.At == start // that only delays a client's arrival
		case history.Over:
			isOver = e.At > start
		case history.Command, history.OtherCommand:
			if isA && isOver {
				first(&t.Reconnected, e.At)
			}
		}
		if isA && e.Outcome != "" {
			first(&t.Failed, e.Ended)
		}
		if showsHolder(header) && inside != "" && owner != inside {
			first(&t.Exposed, e.At)
		}
	}
	if isCalm {
		t.Requests = requestsOf(events, start)
	}
	return t
}

// mostRequests bounds the requests of one step, at each server.
const mostRequests = 12

// requestsOf returns the requests of A, without those that repeat an earlier one after a pause, as polls and renewals do.
func requestsOf(events []history.Event, start int64) (all []Request) {
	type kind struct {
		step                  history.Kind
		server                int
		command, keys, result string
	}
	began, count := map[kind]int64{}, map[kind]int{}
	var step history.Kind
	isDone := false
	for _, e := range events {
		if e.Client != "A" {
			continue
		}
		if slices.Contains([]history.Kind{history.Waiting, history.Entered, history.Releasing}, e.Kind) {
			step = e.Kind
		}
		isDone = isDone || e.Kind == history.Done
		ofService := e.Kind == history.OtherCommand
		isRequest := e.Kind == history.Command || ofService && !isDone
		onlyPrepares := chaos.Greets(e.Detail) || e.Detail == "script" || e.Detail == "evalsha" && e.Result == ""
		if !isRequest || onlyPrepares || step == "" {
			continue
		}
		command := strings.TrimSuffix(e.Detail, "sha")
		same, ofStep := kind{step, e.Server, command, e.Keys, e.Result}, kind{step: step, server: e.Server}
		began[same] = cmp.Or(began[same], e.At)
		if repeats := e.At-began[same] > int64(time.Millisecond); repeats || count[ofStep] == mostRequests {
			continue
		}
		count[ofStep]++
		sent := cmp.Or(e.Sent, e.At)
		all = append(all, Request{step, strings.ToUpper(command), ofService, e.Server, time.Duration(sent - start), time.Duration(e.At - start)})
	}
	return all
}
