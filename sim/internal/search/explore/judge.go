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
	"github.com/lockchaos/simrun/internal/history/check"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/runner/pool"
	"github.com/lockchaos/simrun/sim/internal/search/shrink"
)

const (
	handful = 6  // seeds for each smaller scenario
	seeds   = 40 // seeds to measure a kind with
	moreOf  = 4  // multiplies the seeds if too few of them broke the lock
	evident = 6  // seeds that must break one lock and not the other; by chance that happens once in 64
)

// judge turns each sighting into a small scenario, a rate and a verdict.
type judge struct {
	*session
	found []Found
	late  func() bool // time is up: do only what the verdict needs
}

// all judges kinds until the time limit (0 means none), and reports the rest unjudged. The verdict
// must not depend on the limit. So until the lock has failed, judging continues for every kind that
// the reference lock avoided, unless ctx ends.
func (j *judge) all(ctx context.Context, seen map[string]*sighting, limit time.Duration) error {
	limited := ctx
	if limit > 0 {
		var stop context.CancelFunc
		limited, stop = context.WithTimeout(ctx, limit)
		defer stop()
	}
	j.late = func() bool { return limited.Err() != nil }
	order := inOrder(seen)
	j.tally.ToJudge = len(order)
	for i, s := range order {
		j.tally.Judged = i
		j.progress()
		if j.explained(s.kind, s.Differs != nil) {
			continue
		}
		within := limited
		if s.Differs != nil && !slices.ContainsFunc(j.found, Found.Fails) {
			within = ctx
		}
		err := within.Err()
		if err == nil {
			err = j.one(within, s)
		}
		switch {
		case err != nil && within.Err() == nil:
			return err
		case err != nil:
			j.add(s.kind, j.unjudged(s))
		}
	}
	j.tally.Judged = len(order)
	j.progress()
	return nil
}

// inOrder puts the sightings that look avoidable first. The properties take turns, the most severe
// first, so that each is judged before time is up. Within a property the fewest causes come first,
// because they may explain the rest.
func inOrder(seen map[string]*sighting) []*sighting {
	order := slices.SortedFunc(maps.Values(seen), func(a, b *sighting) int {
		return cmp.Or(len(a.Causes)-len(b.Causes), slices.Compare(a.Causes, b.Causes))
	})
	turn, taken := map[*sighting]int{}, map[string]int{}
	for _, s := range order {
		queue := fmt.Sprint(s.Property, s.Differs != nil)
		taken[queue]++
		if turn[s] = taken[queue]; s.Differs == nil {
			turn[s] += len(order)
		}
	}
	slices.SortFunc(order, func(a, b *sighting) int {
		return cmp.Or(turn[a]-turn[b], check.Compare(a.Property, b.Property), strings.Compare(a.Property, b.Property))
	})
	return order
}

// unjudged describes a kind by the one run that showed it.
func (j *judge) unjudged(s *sighting) Found {
	e := cmp.Or(s.Differs, &s.First)
	f := Found{Verdict: NotJudged, Runs: 1, Broken: 1, Scenario: e.Source, Seed: e.Seed, Text: e.Text}
	if s.Differs != nil {
		f.AvoidableBy = j.yardstick.name(e.Fenced)
	}
	return f
}

// explained reports whether an earlier finding covers the kind. If the kind looks avoidable, only
// a finding that fails the lock counts.
func (j *judge) explained(k kind, looksAvoidable bool) bool {
	return slices.ContainsFunc(j.found, func(f Found) bool { return k.covered(f.kind()) && (f.Fails() || !looksAvoidable) })
}

// one judges a single kind. For a kind with a single cause, it also judges the other properties that
// the scenario violates. It adds nothing if ctx ends.
func (j *judge) one(ctx context.Context, s *sighting) error {
	e := cmp.Or(s.Differs, &s.First)
	small, err := j.reduce(ctx, s, e)
	if err != nil {
		return err
	}
	k := kind{s.Property, causesOf(small.Draft())}
	if j.explained(k, s.Differs != nil) {
		return nil
	}
	runs := bySeed{}
	for n := seeds; n <= moreOf*seeds && len(broken(runs, k.Property)) < evident; n *= moreOf {
		more, err := j.runSeeds(ctx, j.tested(), small, fresh(e.Seed, runs, n), nil)
		if err != nil {
			return err
		}
		maps.Copy(runs, more)
	}
	found := []*Found{measured(k, small, runs, e.Seed)}
	for _, p := range check.Properties {
		other := kind{p.Name, k.Causes}
		if len(k.Causes) <= 1 && p.Name != k.Property && len(broken(runs, p.Name)) >= evident && !j.explained(other, false) {
			found = append(found, measured(other, small, runs, e.Seed))
		}
	}
	if err := j.blame(ctx, found, small, runs); err != nil {
		return err
	}
	for _, f := range found {
		j.add(kind{f.Property, k.Causes}, *f)
	}
	return nil
}

// measured counts a kind in the runs of its scenario. It keeps seed for the replay if that seed
// shows the violation.
func measured(k kind, s *scenarios.Scenario, runs bySeed, seed uint64) *Found {
	with := broken(runs, k.Property)
	if len(with) > 0 && !slices.Contains(with, seed) {
		seed = with[0]
	}
	f := &Found{Property: k.Property, Scenario: titled(*s, k), Runs: len(runs), Broken: len(with), Seed: seed, Text: runs[seed].Breaches[k.Property]}
	for _, r := range runs {
		if !breaks(r, k.Property) && r.Unknown != "" {
			f.Unknown++
		}
	}
	return f
}

// add adds a finding to the result.
func (j *judge) add(k kind, f Found) {
	p, _ := check.Lookup(k.Property)
	f.Property, f.Means, f.Faults = k.Property, p.Broken, []string{}
	for _, cause := range k.Causes {
		if key, ofClient := strings.CutPrefix(cause, clientPrefix); ofClient {
			f.Client = append(f.Client, key)
		} else {
			f.Faults = append(f.Faults, cause)
		}
	}
	f.rate()
	if i := slices.IndexFunc(j.found, func(old Found) bool { return k.same(old.kind()) }); i < 0 {
		j.found = append(j.found, f)
	} else if f.rank() < j.found[i].rank() { // the same kind may be inherent in one scenario and a mistake in another
		j.found[i] = f
	}
}

// lateTries is how many smaller scenarios reduce tries when time is up. The first ones leave
// out faults, and the verdict depends on those most.
const lateTries = 8

// reduce shrinks the scenario of an example. The result shows the violation with at least half as
// many seeds, and the reference lock still avoids it if it did before. reduce stops early if an
// earlier finding explains the violation.
func (j *judge) reduce(ctx context.Context, s *sighting, e *example) (*scenarios.Scenario, error) {
	whole, err := j.withoutUnfired(ctx, s.Property, e)
	if err != nil {
		return nil, err
	}
	with := fresh(e.Seed, nil, handful)
	all, err := j.shown(ctx, s, whole, with, 0)
	enough, tries, known := max(1, (all+1)/2), 0, false
	small := shrink.Minimize(ctx, whole, func(ctx context.Context, candidate *scenarios.Scenario) bool {
		if err != nil || known || candidate.Lease > whole.Lease { // a longer lease makes runs slower
			return false
		}
		if tries++; tries > lateTries && j.late() {
			return false
		}
		var n int
		n, err = j.shown(ctx, s, candidate, with, enough)
		known = n >= enough && j.explained(kind{s.Property, causesOf(candidate.Draft())}, s.Differs != nil)
		return n >= enough
	})
	return small, errors.Join(err, ctx.Err())
}

// withoutUnfired returns the scenario of a run without the faults that never fired. They cause
// nothing, and they would make each run of a reference lock unknown. Removing a fault changes
// what the later ones draw, so the scenario stays whole if the breach would be lost.
func (j *judge) withoutUnfired(ctx context.Context, property string, e *example) (*scenarios.Scenario, error) {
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
	absent := func(r pool.TrialResult) bool { return r.Breaches[property] == "" }
	runs, err := j.runSeeds(ctx, j.tested(), less, fresh(e.Seed, nil, seeds), absent)
	if len(broken(runs, property)) == 0 {
		return whole, err
	}
	return less, err
}

// shown counts the seeds with which the scenario shows the sighting. It stops when the count reaches
// enough or no longer can. If enough is 0, it tries all seeds.
func (j *judge) shown(ctx context.Context, s *sighting, sc *scenarios.Scenario, with []uint64, enough int) (n int, err error) {
	for at := 0; at < len(with) && (enough == 0 || n < enough && n+len(with)-at >= enough); at += j.Pool.Procs {
		own, err := j.runSeeds(ctx, j.tested(), sc, with[at:min(at+j.Pool.Procs, len(with))], nil)
		if err != nil {
			return 0, err
		}
		broke := broken(own, s.Property)
		if s.Differs == nil || j.yardstick.name(fenced(own)) == "" {
			n += len(broke)
			continue
		}
		reference, other, err := j.runReference(ctx, sc, fenced(own), broke)
		if err != nil {
			return 0, err
		}
		for _, seed := range broke { // one by one, so that the number of processes does not matter
			n += len(worseThan(reference.name, bySeed{seed: own[seed]}, bySeed{seed: other[seed]}, s.Property))
		}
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
