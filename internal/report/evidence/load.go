package evidence

import (
	"fmt"
	"path/filepath"
	"slices"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/report/store"
	"github.com/lockchaos/simrun/reports/results"
)

// MaxDrawn is how many scenarios of one report get pictures and steps. It bounds the time
// and the memory of drawing. The others keep their results, histories and replay commands.
const MaxDrawn = 100

// Drawn returns the names of the scenarios that get pictures: first those that fail, then
// those with a violation. The workloads of a sweep that hold get none.
func Drawn(r results.Results) map[string]bool {
	violated := func(s results.Strategy) bool { return s.FirstViolation != nil }
	var failed, broken, others []string
	for _, sc := range r.Scenarios {
		swept := sc.From() == results.FromSweep && len(r.Sweeps) > 0
		switch {
		case sc.Verdict == results.Fail:
			failed = append(failed, sc.Name)
		case slices.ContainsFunc(sc.Strategies, violated):
			broken = append(broken, sc.Name)
		case !swept || sc.Verdict != results.Pass:
			others = append(others, sc.Name)
		}
	}
	drawn, all := map[string]bool{}, slices.Concat(failed, broken, others)
	for _, name := range all[:min(len(all), MaxDrawn)] {
		drawn[name] = true
	}
	return drawn
}

// Runs holds the recorded run of each cell.
type Runs map[store.Cell]*Run

// Of returns the run of a lock in a scenario, or nil.
func (r Runs) Of(sc results.Scenario, s results.Strategy) *Run {
	return r[store.Cell{Scenario: sc.Name, Strategy: s.Name}]
}

// Load reads the histories of r's [Drawn] scenarios from a result folder. Even with an
// error, it returns the runs that it could read.
func Load(dir string, r results.Results) (Runs, error) {
	all, drawn := Runs{}, Drawn(r)
	var errs []error
	for _, sc := range r.Scenarios {
		for _, s := range sc.Strategies {
			if s.History == "" || !drawn[sc.Name] {
				continue
			}
			e, err := Read(dir, s)
			if err != nil {
				errs = append(errs, fmt.Errorf("scenario %s, strategy %s: %w", sc.Name, s.Name, err))
			}
			all[store.Cell{Scenario: sc.Name, Strategy: s.Name}] = e
		}
	}
	return all, store.JoinErrors(errs)
}

// Read reads the history of one cell from a result folder. If the history is damaged, Read
// returns its sound beginning, or nil, with the error.
func Read(dir string, s results.Strategy) (*Run, error) {
	rel := filepath.FromSlash(s.History)
	if !filepath.IsLocal(rel) {
		return nil, fmt.Errorf("%w: history %q is outside the folder", store.ErrResults, s.History)
	}
	h, events, err := history.ReadFile(filepath.Join(dir, rel))
	if len(events) == 0 {
		return nil, err
	}
	// The history may be of another seed than the first violation.
	if f := s.FirstViolation; f != nil && f.Seed == h.Seed {
		e := New(h, events, &f.Violation)
		e.Lock, e.Replay = s.Name, f.Replay
		e.spell(s.Spelling(f.Property))
		return e, err
	}
	return New(h, events, nil), err
}
