package check

import (
	"maps"
	"time"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/state"
)

// storm: a process kept repeating the clean-up of its failed calls, for each call separately. Its load
// on Redis then grows with every request that fails. The size is the number of calls whose clean-up
// was repeated within one window.
var stormProperty = Property{
	Name: "storm", Unit: Count, Severity: Leftover, Needs: Calls,
	Broken:    "a process kept repeating the clean-up of many failed calls at once",
	DependsOn: "how many calls fail while Redis refuses commands",
	commands:  true,
	watch:     func(b breaches) checker { return &storm{breaches: b, processes: map[string]*cleanUps{}} },
}

const (
	// stormWindow is longer than go-redis takes for its own retries, and than the usual pause of a clean-up.
	stormWindow = int64(2 * time.Second)
	// stormCalls is more than a process has threads, each of which may have a clean-up of its own.
	stormCalls = 20
)

type storm struct {
	breaches
	processes map[string]*cleanUps
}

// cleanUps has the clean-ups of one process.
type cleanUps struct {
	began    map[int]int64 // by attempt: when its first request arrived
	repeated map[int]bool  // the attempts of this window whose clean-up began more than a window ago
	window   state.Ref     // its first request
	reported bool
}

func (s *storm) event(e *attempt.Event) {
	if e.Kind != history.Command || e.Request == nil || !e.Request.CleansUp() || history.Housekeeping(e.Detail) {
		return
	}
	p := s.processes[e.Client]
	if p == nil {
		p = &cleanUps{began: map[int]int64{}}
		s.processes[e.Client] = p
	}
	if !p.window.Known() || e.At-p.window.At > stormWindow {
		p.window, p.repeated = s.st.Now, map[int]bool{}
		maps.DeleteFunc(p.began, func(_ int, at int64) bool { return e.At-at > 10*stormWindow }) // bounds the memory
	}
	if began, known := p.began[e.Of]; !known {
		p.began[e.Of] = e.At
	} else if e.At-began > stormWindow {
		p.repeated[e.Of] = true
	}
	if n := len(p.repeated); n > stormCalls && !p.reported {
		p.reported = true
		s.add(int64(n), []string{e.Client}, proof(p.window, s.st.Now),
			"%s repeated the clean-up of %d failed calls within %s", e.Client, n, span(stormWindow))
	}
}
