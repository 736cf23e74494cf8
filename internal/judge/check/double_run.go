package check

import (
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/state"
)

// double-run: a job that must run once in each period was finished again in the same period. A run belongs
// to the period in which its client asked. One that was rolled back, or whose client died, does not count.
var doubleRunProperty = Property{
	Name: "double-run", Unit: Count, Severity: Corruption,
	Broken:    "a job ran twice in one period",
	DependsOn: "whether a timer fires after the first run's key is gone",
	watch: func(b breaches) checker {
		return &doubleRun{breaches: b, running: map[*state.Client]*jobRun{}, first: map[int64]*jobRun{}}
	},
}

type doubleRun struct {
	breaches
	running map[*state.Client]*jobRun
	first   map[int64]*jobRun // the first finished run of each period
}

type jobRun struct {
	by            *state.Client
	period        int64
	entered, left state.Ref
}

func (d *doubleRun) event(e *attempt.Event) {
	c, length := d.st.Who, d.st.Header.Period
	if length == 0 {
		return
	}
	switch e.Kind {
	case history.Entered:
		d.running[c] = &jobRun{by: c, period: c.Asked.At / length, entered: d.st.Now}
	case history.Left:
		if run := d.running[c]; run != nil {
			run.left = d.st.Now
		}
	case history.Checked:
		run := d.running[c]
		if run == nil {
			return
		}
		first, ran := d.first[run.period]
		if !ran {
			d.first[run.period] = run
			return
		}
		d.add(1, named(c, first.by), proof(first.entered, first.left, run.entered),
			"%s ran the job that %s had already run in this period", c.Name, first.by.Name)
	}
}
