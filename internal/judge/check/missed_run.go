package check

import (
	"maps"
	"slices"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/state"
)

// missed-run: nobody ran a job in its period, although a client that no fault had hit asked for it.
//
// A period is excused if the previous run was still going on, or if a client crashed or its caller gave up:
// that client may have had the claim. If the history does not show the key, any fault excuses it.
var missedRunProperty = Property{
	Name: "missed-run", Unit: Count, Severity: Delay,
	Broken:    "nobody ran a job in its period",
	DependsOn: "whether a key stands when all timers fire",
	watch:     func(b breaches) checker { return &missedRun{breaches: b, periods: map[int64]*period{}} },
}

type missedRun struct {
	breaches
	periods map[int64]*period // by number
}

type period struct {
	settled        bool // somebody ran the job, or the period is excused
	refused        *state.Client
	asked, refusal state.Ref // of the last healthy client
}

func (m *missedRun) at(t int64) *period {
	number := t / m.st.Header.Period
	if m.periods[number] == nil {
		m.periods[number] = &period{}
	}
	return m.periods[number]
}

func (m *missedRun) event(e *attempt.Event) {
	st, c := m.st, m.st.Who
	switch {
	case st.Header.Period == 0:
	case e.Kind == history.Waiting && len(st.Inside) > 0:
		m.at(e.At).settled = true
	case e.Kind == history.Acquired:
		m.at(c.Asked.At).settled = true
	case e.Kind == history.Crashed, e.Kind == history.Fired && history.FaultName(e.Fault) == chaos.Cancel:
		m.at(e.At).settled = true
	case e.Kind == history.Refused:
		start := c.Asked.At - c.Asked.At%st.Header.Period
		healthy := c.Hit == 0 && (!c.HitAt.Known() || c.HitAt.At < start)
		if p := m.at(c.Asked.At); healthy && (st.SeesAll() || !st.Faulty) {
			p.refused, p.asked, p.refusal = c, c.Asked, st.Now
		}
	}
}

// end judges only now, because an acquire that a fault has held up may succeed periods later.
func (m *missedRun) end() []Violation {
	for _, c := range m.st.Clients {
		if m.st.Header.Period > 0 && c.Waits() {
			m.at(c.Asked.At).settled = true
		}
	}
	for _, number := range slices.Sorted(maps.Keys(m.periods)) {
		if p := m.periods[number]; !p.settled && p.refused != nil {
			m.add(1, named(p.refused), proof(p.asked, p.refusal), "nobody ran the job in period %d, although %s asked for it", number, p.refused.Name)
			m.found[len(m.found)-1].At = p.refusal.At
		}
	}
	return m.found
}
