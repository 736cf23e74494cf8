package explore

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/runner/pool"
	"github.com/lockchaos/simrun/sim/internal/search/shrink"
)

const (
	handful = 6  // seeds for each smaller scenario
	seeds   = 40 // seeds to measure a kind with
)

// reducer turns each sighting into a small scenario and a rate.
type reducer struct {
	*session
	found []Found
}

// all reduces kinds until the time limit (0 means none). It reports the rest as they were seen, so
// the verdict does not depend on the limit.
func (j *reducer) all(ctx context.Context, seen map[string]*sighting, limit time.Duration) error {
	if limit > 0 {
		var stop context.CancelFunc
		ctx, stop = context.WithTimeout(ctx, limit)
		defer stop()
	}
	order := inOrder(seen)
	j.tally.ToJudge = len(order)
	for i, s := range order {
		j.tally.Judged = i
		j.progress()
		if j.explained(s.kind) {
			continue
		}
		if err := j.one(ctx, s); err != nil && ctx.Err() == nil {
			return err
		}
		if !j.explained(s.kind) {
			j.add(s.kind, s.First, Found{Runs: 1, Broken: 1})
		}
	}
	j.tally.Judged = len(order)
	j.progress()
	return nil
}

// inOrder puts defects first. The properties of the others take turns, the most severe first, so
// that each is reduced before time is up. Within a property the fewest causes come first, because
// they may explain the rest.
func inOrder(seen map[string]*sighting) []*sighting {
	order := slices.SortedFunc(maps.Values(seen), func(a, b *sighting) int {
		return cmp.Or(len(a.Causes)-len(b.Causes), cmp.Compare(a.String(), b.String()))
	})
	turn, taken := map[*sighting]int{}, map[string]int{}
	for _, s := range order {
		if s.Defect == "" {
			taken[s.Property]++
			turn[s] = taken[s.Property]
		}
	}
	slices.SortStableFunc(order, func(a, b *sighting) int { return cmp.Or(turn[a]-turn[b], check.Compare(a.Property, b.Property)) })
	return order
}

// explained reports whether an earlier finding covers the kind.
func (j *reducer) explained(k kind) bool {
	return slices.ContainsFunc(j.found, func(f Found) bool { return k.covered(f.kind()) })
}

// one shrinks and measures a kind. It adds nothing if ctx ends, or if the kind does not show again.
func (j *reducer) one(ctx context.Context, s *sighting) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	small, err := j.reduce(ctx, s)
	if err != nil {
		return err
	}
	k := kind{s.Property, causesOf(small.Draft()), s.Defect, s.Suspected}
	if j.explained(k) {
		s.kind = k
		return nil
	}
	runs, err := j.runSeeds(ctx, small, fresh(s.First.Seed, seeds), nil)
	with := k.seedsIn(runs)
	if err != nil || len(with) == 0 {
		return err
	}
	seed := s.First.Seed
	if !slices.Contains(with, seed) {
		seed = with[0]
	}
	f := Found{Runs: len(runs), Broken: len(with)}
	for _, r := range runs {
		if k.in(r) == nil && r.Unknown != "" {
			f.Unknown++
		}
	}
	s.kind = k
	j.add(k, exampleOf(titled(*small, k), seed, *k.in(runs[seed])), f)
	return nil
}

// add completes a finding that has its counts, and adds it to the result.
func (j *reducer) add(k kind, e example, f Found) {
	p, _ := check.Lookup(k.Property)
	f.Property, f.Means = k.Property, p.Broken
	f.Defect, f.Suspected, f.Causes = k.Defect, k.Suspected, e.Why
	f.Scenario, f.Seed = e.Source, e.Seed
	f.Text, f.Faults = e.Text, []string{}
	for _, name := range k.Causes {
		if key, ofClient := strings.CutPrefix(name, clientPrefix); ofClient {
			f.Client = append(f.Client, key)
		} else {
			f.Faults = append(f.Faults, name)
		}
	}
	f.rate()
	switch {
	case k.Defect != "":
		f.Verdict, f.AvoidableBy = Avoidable, j.Strategy.Without(e.Why)
		v := check.Violation{Property: k.Property, Causes: []check.Attribution{{Name: k.Defect, Suspected: k.Suspected}}}
		f.Accepted = !verdict.Fails(verdict.Rule(v, verdict.Terms{Lock: j.Strategy}))
	case slices.Contains(e.Why, "no-fencing") && !slices.Contains(e.Why, "lost-key"):
		f.Verdict, f.AvoidableBy = Avoidable, "fenced"
		f.ByFencing = j.Strategy.Like != "fenced"
	default:
		f.Verdict = Inherent
	}
	j.found = append(j.found, f)
}

// reduce shrinks the scenario of a sighting. The result shows the kind with at least half as many
// seeds. reduce stops early if an earlier finding explains the violation.
func (j *reducer) reduce(ctx context.Context, s *sighting) (*scenarios.Scenario, error) {
	whole, err := j.withoutUnfired(ctx, s.kind, &s.First)
	if err != nil {
		return nil, err
	}
	with := fresh(s.First.Seed, handful)
	all, err := j.shown(ctx, s, whole, with, 0)
	enough, known := max(1, (all+1)/2), false
	small := shrink.Minimize(ctx, whole, func(ctx context.Context, candidate *scenarios.Scenario) bool {
		if err != nil || known || candidate.Lease > whole.Lease { // a longer lease makes runs slower
			return false
		}
		var n int
		n, err = j.shown(ctx, s, candidate, with, enough)
		known = n >= enough && j.explained(kind{s.Property, causesOf(candidate.Draft()), s.Defect, s.Suspected})
		return n >= enough
	})
	return small, errors.Join(err, ctx.Err())
}

// withoutUnfired returns the scenario of a run without the faults that never fired. They cause
// nothing, and they would make each run unknown. Removing a fault changes
// what the later ones draw, so the scenario stays whole if the breach would be lost.
func (j *reducer) withoutUnfired(ctx context.Context, k kind, e *example) (*scenarios.Scenario, error) {
	whole, err := scenarios.Parse("explored.yaml", []byte(e.Source))
	if err != nil {
		return nil, err
	}
	// An example does not say which faults fired.
	got, err := j.Try(ctx, pool.Trial{Source: []byte(e.Source), Strategy: j.Strategy.Name, Seed: e.Seed, Watch: true})
	if err != nil || got.Behaviour == nil || len(got.Behaviour.Fired) == len(whole.Faults) {
		return whole, err
	}
	less, err := scenarios.Changed(whole, func(s *scenarios.Scenario) {
		s.Faults = slices.DeleteFunc(s.Faults, func(p chaos.Plan) bool { return !slices.Contains(got.Behaviour.Fired, p.ID) })
	})
	if err != nil {
		return whole, nil // the rest of the file needs the fault
	}
	absent := func(r pool.TrialResult) bool { return k.in(r) == nil }
	runs, err := j.runSeeds(ctx, less, fresh(e.Seed, seeds), absent)
	if len(k.seedsIn(runs)) == 0 {
		return whole, err
	}
	return less, err
}

// shown counts the seeds with which the scenario shows the sighting. It stops when the count reaches
// enough or no longer can. If enough is 0, it tries all seeds.
func (j *reducer) shown(ctx context.Context, s *sighting, sc *scenarios.Scenario, with []uint64, enough int) (n int, err error) {
	for at := 0; at < len(with) && (enough == 0 || n < enough && n+len(with)-at >= enough); at += j.Pool.Procs {
		own, err := j.runSeeds(ctx, sc, with[at:min(at+j.Pool.Procs, len(with))], nil)
		if err != nil {
			return 0, err
		}
		n += len(s.seedsIn(own))
	}
	return n, nil
}

// titled names a scenario after the kind that it shows, and returns its YAML.
func titled(s scenarios.Scenario, k kind) string {
	name := strings.NewReplacer(" ", "-", clientPrefix, "").Replace(k.String())
	s.Name = strings.TrimRight(name[:min(len(name), 64)], "-")
	under := "without any fault"
	if len(k.Causes) > 0 {
		under = "under " + strings.Join(k.Causes, ", ")
	}
	s.Summary = fmt.Sprintf("Found by exploration: %s %s.", k.Property, under)
	return scenarios.Format(&s)
}
