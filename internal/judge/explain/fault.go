package explain

import (
	"fmt"
	"strings"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/history"
)

// This file says how long a fault lasted. Its first event has only the plan, which an event or the end of the run
// may cut short.

// injection identifies one firing of a fault on one target. Before version 5, firings have no numbers.
type injection struct {
	hit
	firing int
}

func injectionOf(e *history.Event) injection {
	return injection{hit{e.Fault, e.Client, e.Server}, e.Firing}
}

// EndsFault reports whether an event is the end of the fault that an earlier one has begun.
func EndsFault(e, fired *history.Event) bool {
	return e.Kind == history.Over && injectionOf(e) == injectionOf(fired)
}

// faultLengths returns how long each fault lasted whose end is among the events, by the Seq of its start.
func faultLengths(events []history.Event) map[int]int64 {
	lengths, active := map[int]int64{}, map[injection][]*history.Event{}
	for i := range events {
		switch e := &events[i]; {
		case e.Kind == history.Fired && e.Dur > 0:
			active[injectionOf(e)] = append(active[injectionOf(e)], e)
		case e.Kind == history.Over && len(active[injectionOf(e)]) > 0:
			fired := active[injectionOf(e)]
			lengths[fired[0].Seq], active[injectionOf(e)] = e.At-fired[0].At, fired[1:]
		}
	}
	return lengths
}

// faultLength says how long a fault lasts. If it has kept to its plan, that is the number which the scenario has.
func (st *scene) faultLength(fired *history.Event) string {
	const rounding = 2_000_000 // a timer rings in its own slot of a millisecond
	switch lasted, ended := st.lasted[fired.Seq]; {
	case ended && lasted-fired.Dur > rounding && strings.Contains(fired.Detail, chaos.Retransmit):
		return " for " + length(fired.Dur) + ", which TCP's back-off makes " + span(lasted)
	case ended && max(lasted-fired.Dur, fired.Dur-lasted) > rounding:
		return " for " + span(lasted)
	case !ended && fired.MayEndEarly():
		return optional(" for up to %s", length(fired.Dur))
	}
	return optional(" for %s", length(fired.Dur))
}

// faultEnd describes the end of a fault in an outline.
func (st *scene) faultEnd(e *history.Event) string {
	switch name := history.FaultName(e.Fault); {
	case name == "redis-restart" && e.Server > 0:
		return fmt.Sprintf("server %d is back", e.Server)
	case name == "redis-restart":
		return st.Header.ServerName() + " is back"
	case e.Client != "" && (name == "pause" || name == "partition" || name == "hang" || name == "block"):
		return e.Client + "'s " + name + " ends"
	case e.Client != "" && (name == "message" || name == "toxic"):
		return "the fault on " + e.Client + "'s connection ends"
	default:
		return "the " + name + " fault" + optional(" on %s", e.Client) + " ends"
	}
}
