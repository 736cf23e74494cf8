package explore

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/sweep"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/sim/internal/runner"
	"github.com/lockchaos/simrun/sim/internal/runner/shard"
	"github.com/lockchaos/simrun/sim/internal/strategy"
)

// A pair begins with a single fault that left no new defect, its first. The unit of work is one first
// with each second fault. Single faults take seconds, so each shard plays them all, and so does the
// merge: all arrive at the same list of firsts.

// sweepPlan is what the pairs in a file depend on.
type sweepPlan struct {
	Sweep     bool     `json:"sweep"` // tells the file from that of a random search
	Strategy  string   `json:"strategy"`
	Accept    []string `json:"accept,omitempty"`
	Workloads []string `json:"workloads,omitempty"`
	First     uint64   `json:"first"`
	Seeds     int      `json:"seeds"`
}

// savedFirst is a line of the file: the pairs that begin with one fault.
type savedFirst struct {
	Scenario string `json:"scenario"`
	Seed     uint64 `json:"seed"`
	Thinned  int    `json:"thinned,omitempty"`
	findings
}

// firsts lists the runs that can begin a pair, the smallest workload first.
func (s *sweeper) firsts() (all []*trial) {
	for _, w := range s.result.Workloads {
		for _, m := range w.Messages {
			for _, r := range m.Runs {
				c, _ := sweep.Parse(r.Scenario)
				if slices.Contains([]results.SweepOutcome{results.SweptHolds, results.SweptLimit, results.SweptAccepted}, r.Outcome) {
					all = append(all, &trial{Case: c, seed: w.Seed, expands: true})
				}
			}
		}
	}
	return all
}

// pairs tries second faults until all are done or the budget is spent.
func (s *sweeper) pairs(ctx context.Context) error {
	left := s.firsts()
	s.result.Pairs = &results.SweptPairs{Firsts: len(left), Outcomes: map[results.SweepOutcome]int{}}
	if !s.Shard.Whole() { // in turns, so that each shard begins with the smallest workload
		nth := 0
		left = slices.DeleteFunc(left, func(*trial) bool { nth++; return nth%s.Shard.Of != s.Shard.Number%s.Shard.Of })
	}
	var lines []any
	load := func(h shard.Header, line json.RawMessage) error {
		var done savedFirst
		if err := json.Unmarshal(line, &done); err != nil {
			return err
		}
		for _, p := range done.Proofs {
			if p.Run != nil {
				p.Run.Upgrade(h.Format)
			}
		}
		// Two processes may have run the same shard for a while.
		if i := slices.IndexFunc(left, func(t *trial) bool { return t.seed == done.Seed && t.Name() == done.Scenario }); i >= 0 {
			left, lines = slices.Delete(left, i, i+1), append(lines, line)
			s.addPairs(done)
		}
		return nil
	}
	for _, p := range s.Parts {
		if _, err := shard.Read(p.Path, load); err != nil {
			return fmt.Errorf("%w: %s: %w; run it again to continue", shard.ErrUnfinished, p, err)
		}
	}
	if len(s.Parts) > 0 {
		return nil
	}
	save := func(any) error { return nil }
	if s.Log != "" {
		h := s.Head
		h.Shard = s.Shard
		h.Plan, _ = json.Marshal(sweepPlan{true, s.Strategy.Name, s.Strategy.Accept, s.Workloads, s.First, s.Seeds}) // strings and integers cannot fail
		if err := shard.Resume(s.Log, "this sweep", &h, load); err != nil && !errors.Is(err, shard.ErrTorn) {
			return err
		}
		log, err := shard.Write(s.Log, h, lines)
		if err != nil {
			return err
		}
		defer log.Close()
		save = log.Add
	}
	return s.playPairs(ctx, left, save)
}

func (s *sweeper) playPairs(ctx context.Context, firsts []*trial, save func(any) error) error {
	end := time.Now().Add(s.For)
	s.status = runner.Progress{}
	for i, first := range firsts {
		spent := (s.For > 0 && time.Now().After(end)) || (s.Runs > 0 && s.status.Ran >= s.Runs)
		if spent || s.costly >= verdict.MaxStalls {
			break
		}
		if err := s.play(ctx, first); err != nil {
			return err
		}
		if first.got.Trace == nil {
			continue
		}
		var seconds []*trial
		for _, m := range first.got.Trace.Messages {
			for _, h := range first.Workload.Hits(m) {
				seconds = append(seconds, &trial{Case: first.With(h), seed: first.seed})
			}
		}
		done := savedFirst{Scenario: first.Name(), Seed: first.seed, Thinned: first.got.Trace.Thinned, findings: newFindings()}
		first.got = nil
		s.status.Runs += len(seconds)
		s.status.Long = fmt.Sprintf("pairs: first fault %s of %s, %s", text.Number(i+1), text.Number(len(firsts)), text.Count(s.status.Ran, "run"))
		played := seconds[:min(len(seconds), maxRuns)]
		if _, err := s.playAll(ctx, played, &done.findings, math.MaxInt); err != nil {
			s.addProofs(done.findings)
			return err
		}
		missed := len(seconds)
		for _, n := range done.Outcomes {
			missed -= n
		}
		if missed > 0 {
			done.Outcomes[results.SweptNotReached] += missed
		}
		s.addPairs(done)
		if err := save(done); err != nil {
			return err
		}
	}
	return nil
}

func (s *sweeper) addPairs(done savedFirst) {
	p := s.result.Pairs
	p.Done++
	p.Thinned += done.Thinned
	for outcome, n := range done.Outcomes {
		p.Outcomes[outcome] += n
	}
	s.addProofs(done.findings)
}

// addProofs keeps the first proof of each defect, because one fault proves it better than two.
func (s *sweeper) addProofs(f findings) {
	for entry, p := range f.Proofs {
		if _, known := s.found.Proofs[entry]; !known {
			s.found.Proofs[entry] = p
		}
	}
	for _, entry := range f.Accepted {
		s.found.accept(entry)
		s.found.addHarm(entry, f.Harms[entry])
	}
}

// Swept returns the sweep that the shards belong to. ok is false for the shards of a random search.
func Swept(parts []shard.Part) (o Sweep, ok bool, err error) {
	var p sweepPlan
	if err := json.Unmarshal(parts[0].Header.Plan, &p); err != nil || !p.Sweep {
		return o, false, err
	}
	lock, known := strategy.LookupInfo(p.Strategy)
	if !known {
		return o, true, fmt.Errorf("strategy %q is not registered", p.Strategy)
	}
	lock.Accept = p.Accept
	parts = slices.SortedFunc(slices.Values(parts), func(a, b shard.Part) int { return a.Header.Shard.Number - b.Header.Shard.Number })
	return Sweep{Strategy: lock, Workloads: p.Workloads, First: p.First, Seeds: p.Seeds, Pairs: true, Parts: parts}, true, nil
}
