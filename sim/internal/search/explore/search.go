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
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/runner/pool"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
)

// Run searches until there are enough runs, time is up or ctx ends, and judges what it has
// found. After an interrupt, the result has what was done.
func Run(ctx context.Context, o Search) (Result, error) {
	s := newSearch(o)
	defer s.close()
	if err := s.corpus.read(); err != nil {
		return Result{}, err
	}
	if err := s.work(ctx); err != nil {
		return Result{}, err
	}
	return s.judge(ctx)
}

// judge judges the sightings and saves the result.
func (s *search) judge(ctx context.Context) (Result, error) {
	j := &reducer{session: s.session, found: []Found{}}
	err := j.all(ctx, s.seen, s.For)
	slices.SortStableFunc(j.found, func(a, b Found) int {
		return cmp.Or(a.rank()-b.rank(), check.Compare(a.Property, b.Property), len(a.Faults)-len(b.Faults), strings.Compare(a.Under(), b.Under()))
	})
	r := Result{
		Version: FoundVersion, Strategy: s.Strategy.Name, Seed: s.Seed, Runs: s.tally.Runs, Unknown: s.tally.Unknown,
		Interrupted: ctx.Err() != nil, Refused: s.refusal != "", Found: j.found, UnknownReasons: s.unknown.commonestFirst(),
	}
	if s.givenUp() {
		r.GivenUp = cmp.Or(s.refusal, "the lock stopped virtual time again and again; try it in live mode")
	}
	return r, errors.Join(err, s.corpus.finish(&r))
}

// run is one run of the search. A shard stores its exported fields.
type run struct {
	Nth int `json:"nth"`
	pool.TrialResult

	scenario draft
	source   []byte
	seed     uint64
	varied   int // how many later runs are variations of this one
}

// fired returns the scenario with only the faults that took effect, and the ids of the others.
// If the child died, all faults count as fired.
func (r *run) fired() (scenario draft, unfired []string) {
	var faults []scenarios.DraftFault
	for i, id := range r.faultIDs() {
		if r.Behaviour == nil || slices.Contains(r.Behaviour.Fired, id) {
			faults = append(faults, r.scenario.Faults()[i])
		} else {
			unfired = append(unfired, id)
		}
	}
	return r.scenario.With("faults", faults), unfired
}

// faultIDs lists the faults as histories name them.
func (r *run) faultIDs() (ids []string) {
	for i, f := range r.scenario.Faults() {
		ids = append(ids, fmt.Sprintf("%d:%s", i+1, f.Name))
	}
	return ids
}

func exampleOf(source string, seed uint64, v check.Violation) example {
	e := example{Source: source, Seed: seed, Text: v.Text}
	for _, why := range v.Causes {
		e.Why = append(e.Why, why.Name)
	}
	return e
}

// search runs scenarios and collects sightings.
type search struct {
	*session
	drawer drawer
	corpus corpus

	kept    []*run               // the runs that did something new, without their unfired faults
	lacking []string             // the keys of `client:` that the lock does not support
	marks   map[uint32]int       // how many runs showed each mark of behaviour
	seen    map[string]*sighting // by kind
	unknown unknownReasons
	stalls  int
	refusal string // why a guard has stopped a run

	known   []*run           // results from a shard's file, which need not run again
	learned func(*run) error // gets each run that is not in known, in order; may be nil
}

func newSearch(o Search) *search {
	s := &search{
		session: open(o), corpus: corpus{dir: o.Dir}, drawer: drawer{lock: o.Strategy, happened: map[string]int{}},
		marks: map[uint32]int{}, seen: map[string]*sighting{},
	}
	if o.Strategy.Quorum {
		s.drawer.servers = quorumServers
	}
	for _, spec := range chaos.Specs() {
		// A noop causes nothing, and no lock is to blame for a foreign key that never expires.
		// A cancel seldom meets a running call; the drawn contexts of acquires do that.
		usual := spec.Name != "noop" && spec.Name != "overwrite" && spec.Name != chaos.Cancel && o.Strategy.Reaches(spec)
		if len(o.Faults) == 0 && usual || slices.Contains(o.Faults, spec.Name) {
			s.drawer.faults = append(s.drawer.faults, spec)
		}
	}
	return s
}

// work runs scenarios until there are enough, time is up or ctx ends.
func (s *search) work(ctx context.Context) error {
	end := time.Now().Add(s.For)
	next := func(pending int) (*run, bool) {
		nth := s.tally.Runs + pending
		spent := (s.Runs > 0 && nth >= s.Runs) || (s.For > 0 && time.Now().After(end))
		if spent || s.givenUp() {
			return nil, false
		}
		return s.next(nth), true
	}
	play := func(r *run) error { return s.try(ctx, r) }
	return pipeline[*run]{s.Pool.Procs, next, play, s.learn}.work(ctx)
}

// next returns the nth run. The old corpus comes first, then variations and new scenarios.
func (s *search) next(nth int) *run {
	r := &run{Nth: nth}
	if old := s.corpus.old; nth < len(old) {
		r.source, r.seed = []byte(old[nth].Source), old[nth].Seed
		r.scenario, _ = scenarios.ReadDraft("", r.source) // corpus.read has checked it
		return r
	}
	// Each shard, and each search that continues from a corpus, must draw different scenarios.
	stream := fmt.Sprintf("explore %d after %d", nth, len(s.corpus.old))
	if !s.Shard.Whole() {
		stream += " in " + s.Shard.String()
	}
	d := &s.drawer
	d.Rand = engine.Generator(s.Seed, stream)
	r.seed = 1 + d.Uint64N(1_000_000)
	for r.scenario == nil || !sensible(r.scenario) {
		if len(s.kept) > 0 {
			d.similar = pick(d, s.kept...).Behaviour
		}
		if len(s.kept) > 0 && d.chance(60) {
			parent := s.parent(d)
			d.similar = parent.Behaviour
			r.scenario = d.vary(parent.scenario, pick(d, s.kept...).scenario)
		} else {
			r.scenario = d.scenario()
		}
		for _, key := range s.lacking {
			r.scenario = r.scenario.With(clientPrefix+key, nil)
		}
		r.scenario = limited(r.scenario)
	}
	r.source = r.scenario.YAML()
	return r
}

// parent picks a run to vary. It prefers rare behaviour, few events and few earlier variations.
func (s *search) parent(d *drawer) (best *run) {
	least := 0
	for range 4 {
		r := pick(d, s.kept...)
		b := r.Behaviour
		rarest := s.tally.Runs
		for _, m := range b.Marks {
			rarest = min(rarest, s.marks[m])
		}
		if weight := rarest * (1 + r.varied) * (100 + b.Events); best == nil || weight < least {
			best, least = r, weight
		}
	}
	best.varied++
	return best
}

// try plays a run, unless a shard has its result.
func (s *search) try(ctx context.Context, r *run) (err error) {
	if r.Nth < len(s.known) {
		r.TrialResult = s.known[r.Nth].TrialResult
		return nil
	}
	r.TrialResult, err = s.Try(ctx, pool.Trial{Source: r.source, Strategy: s.Strategy.Name, Seed: r.seed, Watch: true, Optional: r.faultIDs()})
	return err
}

// learn adds a finished run to what the search knows.
func (s *search) learn(r *run) error {
	if s.learned != nil && r.Nth >= len(s.known) {
		if err := s.learned(r); err != nil {
			return err
		}
	}
	s.tally.Runs++
	if r.Refused {
		s.refusal = cmp.Or(s.refusal, r.Unknown)
	}
	if r.Stalled {
		s.stalls++
	}
	if len(r.Breaches) > 0 {
		s.tally.Broken++
	} else if r.Unknown != "" {
		s.tally.Unknown++
		s.unknown.add(UnknownReason{Reason: r.unknownReason(), Runs: 1, Scenario: string(r.source), Seed: r.seed, Text: r.Unknown})
	}
	s.progress()
	if keys := r.scenario.Mapping("client").Keys(); r.Lacking && len(keys) == 1 && !slices.Contains(s.lacking, keys[0]) {
		s.lacking = append(s.lacking, keys[0])
	}
	r.scenario, _ = r.fired()
	s.sight(r)
	if r.Behaviour == nil {
		return nil
	}
	s.drawer.observe(r.Behaviour.Commands, r.scenario.Faults())
	known := len(s.marks)
	for _, m := range r.Behaviour.Marks {
		s.marks[m]++
	}
	if len(s.marks) == known || len(s.kept) >= maxCorpus {
		return nil
	}
	if s.kept = append(s.kept, r); r.Nth < len(s.corpus.old) {
		return nil
	}
	return s.corpus.add(example{Source: string(r.source), Seed: r.seed})
}

// sight records the kinds that a run showed.
func (s *search) sight(r *run) {
	for _, v := range r.Violations {
		for _, k := range kindsOf(v) {
			k.Causes = causesOf(r.scenario)
			s.note(&sighting{kind: k, First: exampleOf(string(r.source), r.seed, v)})
		}
	}
}

// note adds a sighting. It drops sightings that the reducer would skip because a kind with fewer
// causes explains them; they would pile up in a long search.
func (s *search) note(seen *sighting) {
	explains := func(a, b *sighting) bool { return b.covered(a.kind) }
	for _, other := range s.seen {
		if explains(other, seen) {
			return
		}
	}
	maps.DeleteFunc(s.seen, func(_ string, other *sighting) bool { return explains(seen, other) })
	s.seen[seen.String()] = seen
}

// givenUp reports whether the lock stalls too often. A stall costs seconds of real time and proves
// nothing.
func (s *search) givenUp() bool {
	return s.refusal != "" || s.stalls >= 5 && s.stalls*10 > s.tally.Runs
}
