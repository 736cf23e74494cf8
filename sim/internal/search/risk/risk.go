// Package risk estimates how often pauses let a second client into a critical section.
//
// Real pauses are too rare to simulate at their rate. So each run pauses one holder at a random
// moment of its work, while another client waits. The share of runs with an overlap is then
// multiplied by the pauses in a year. That is valid only if the lock has no overlap without a
// pause, which control runs check.
package risk

import (
	"context"
	"fmt"
	"path/filepath"
	"time"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/report/store"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/runner"
)

// Question is what to estimate.
type Question struct {
	Leases []Lease
	Pauses []Pause
	Work   time.Duration // of one section
	Runs   int           // of each lease under each pause
}

// rarity is how many sections must fit between two pauses, because no run has a second pause.
const rarity = 10

// Check reports the first mistake in a question.
func (q Question) Check() error {
	for _, p := range q.Pauses {
		if p.Max >= p.Every {
			return fmt.Errorf("a pause of %s cannot come every %s; raise -every", text.Duration(p.Max), text.Duration(p.Every))
		}
		if p.Every/rarity < q.Work {
			return fmt.Errorf("pauses must be at least %d times -work apart; for more frequent ones, write a scenario", rarity)
		}
	}
	_, err := q.plan("")
	return err
}

// name names the scenario of a cell. Pause -1 is the control.
func name(lease, pause int) string { return fmt.Sprintf("lease-%d-pause-%d", lease+1, pause+1) }

func (q Question) scenario(lease, pause int) []byte {
	l := q.Leases[lease]
	src := fmt.Appendf(nil, "name: %s\nsummary: One client works while another waits.\n"+
		"clients: 2\nsections: 1\nthink: 0s\nhappens: [contended]\nwork: %v\nlease: %v\n", name(lease, pause), q.Work, l.Length)
	if l.Renew > 0 {
		src = fmt.Appendf(src, "renew: %v\n", l.Renew)
	}
	if pause >= 0 {
		p := q.Pauses[pause]
		src = fmt.Appendf(src, "faults:\n  - pause: {for: %v..%v, on: entered, after: 0s..%v}\n", p.Min, p.Max, q.Work)
	}
	return src
}

func (q Question) plan(dir string) (runner.Plan, error) {
	locks := map[string][]string{}
	plan := runner.Plan{First: 1, Count: q.Runs, Strategies: func(s *scenarios.Scenario) []string { return locks[s.Name] }}
	for i, l := range q.Leases {
		for j := -1; j < len(q.Pauses); j++ {
			file, src := filepath.Join(dir, name(i, j)+".yaml"), q.scenario(i, j)
			s, err := scenarios.Parse(file, src)
			if err != nil {
				return plan, fmt.Errorf("these values do not make a valid scenario: %w", err)
			}
			s.File, locks[s.Name] = file, []string{l.Strategy}
			plan.Scenarios = append(plan.Scenarios, runner.Input{Scenario: s, Source: src})
		}
	}
	return plan, nil
}

// Estimate answers a checked question, and writes its scenarios into dir for replays. If ctx
// ends early, the unfinished cells are unknown.
func Estimate(ctx context.Context, q Question, dir string, o runner.Options) (results.Risk, error) {
	plan, err := q.plan(dir)
	if err != nil {
		return results.Risk{}, err
	}
	for _, in := range plan.Scenarios {
		if err := store.WriteBytes(in.Scenario.File, in.Source); err != nil {
			return results.Risk{}, err
		}
	}
	ran, err := runner.Run(ctx, plan, o)
	if err != nil {
		return results.Risk{}, err
	}
	byName := map[string]results.Strategy{}
	for _, s := range ran.Judged() {
		byName[s.Name] = s.Strategies[0]
	}
	r := results.Risk{Work: q.Work, Runs: q.Runs}
	for _, l := range q.Leases {
		r.Leases = append(r.Leases, l.label())
	}
	for j, p := range q.Pauses {
		var row []results.RiskCell
		for i := range q.Leases {
			row = append(row, q.cell(p, byName[name(i, j)], byName[name(i, -1)]))
		}
		r.Pauses, r.Cells = append(r.Pauses, p.label()), append(r.Cells, row)
	}
	return r, nil
}

const (
	day  = 24 * time.Hour
	year = 365 * day
)

// label makes clear that a library's code did not run.
func (l Lease) label() results.RiskLabel {
	length := text.Duration(l.Length)
	label := results.RiskLabel{Name: "lease " + l.Name, Lock: l.Strategy, Length: length, Detail: l.Strategy + ", " + length, Given: l.Chosen}
	if l.Library {
		label.Name, label.Lock = l.Name+"'s settings", ""
	}
	if l.File != "" {
		label.Detail, label.NotRenewed = "not renewed, "+length, true
	}
	return label
}

func (p Pause) label() results.RiskLabel {
	length, every := text.Duration(p.Min), text.Duration(p.Every)
	if p.Max > p.Min {
		length += " to " + text.Duration(p.Max)
	}
	if p.Every > day && p.Every%day == 0 {
		every = text.Count(int(p.Every/day), "day")
	}
	detail := length + " every " + every
	if p.Assumed {
		detail = length + ", assumed every " + every
	}
	return results.RiskLabel{Name: p.Name, Length: length, Detail: detail, Given: p.Assumed}
}

func (q Question) cell(p Pause, paused, control results.Strategy) results.RiskCell {
	c := results.RiskCell{Runs: paused.Runs, Overlaps: paused.Violations["overlap"].Runs}
	c.Pauses, c.Paused = float64(year)/float64(p.Every), 1e6*float64(q.Work)/float64(p.Every)
	if c.Overlaps > 0 && paused.FirstViolation != nil {
		c.Replay = paused.FirstViolation.Replay
	}
	for _, s := range []results.Strategy{paused, control} {
		switch {
		case s.UnknownRuns > 0:
			c.Unknown = s.UnknownReason
		case s.Runs < q.Runs:
			c.Unknown = "interrupted"
		case s.MissedRuns > 0:
			c.Unknown = "in some runs no client had to wait"
		}
	}
	if n := control.Violations["overlap"].Runs; n > 0 {
		c.Unknown = fmt.Sprintf("there are two holders without any pause, in %d of %s", n, text.Count(control.Runs, "run"))
	}
	return c
}
