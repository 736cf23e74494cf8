// Package library tests every built-in lock in every built-in scenario: the verdicts,
// the pinned histories, and the table of known violations.
package library

import (
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/base/limits"
	"github.com/lockchaos/simrun/internal/dev/known"
	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/cause"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/lockinfo"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/strategy"
	"github.com/lockchaos/simrun/sim/internal/world/bubble"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
	"github.com/lockchaos/simrun/sim/internal/world/probe"
	"github.com/lockchaos/simrun/sim/internal/world/virtual"
)

const (
	wideSeeds  = 10  // of a cell at full size; "some" must show within them
	knownSeeds = 100 // from which known.txt is written
)

// Each cell does what its scenario expects, and seed 1 gives the pinned history.
func TestLibraryHolds(t *testing.T) {
	eachCell(t, "testdata/histories.txt", func(t *testing.T, s *scenarios.Scenario, st strategy.Strategy) string {
		if limits.Race && !hasKnown(s, st) {
			t.Skip("too slow under the race detector")
		}
		c := newCell(t, s, st)
		first := c.run(1)
		if st.Name == lockinfo.Ladder()[0] && first.Header.NotApplicable == "" && fingerprint(first.Header, first.Events) == fingerprint(first.Header, c.run(2).Events) {
			t.Error("seeds 1 and 2 give the same history")
		}
		if c.judged && !limits.Race {
			c.runMore()
			c.checkExpected()
			c.checkKnown()
		}
		return fingerprint(first.Header, first.Events)
	})
}

// fingerprint is the hash of a history without simrun's sentences and with a fixed version, so that
// neither a rewording nor a new version of the format changes a row.
func fingerprint(h history.Header, events []history.Event) string {
	const fixedVersion = `{"version":8,`
	if h.NotApplicable != "" {
		h.NotApplicable = "yes"
	}
	events = slices.Clone(events)
	for i := range events {
		switch e := &events[i]; e.Kind {
		case history.Fired, history.Unfired, history.Unsupported:
			e.Detail, e.Text = "", ""
		case history.Finding, history.Residue:
			e.Text = ""
		}
	}
	var text strings.Builder
	if err := history.Write(&text, h, events); err != nil {
		panic(err)
	}
	_, afterVersion, _ := strings.Cut(text.String(), ",")
	return fmt.Sprintf("%x", sha256.Sum256([]byte(fixedVersion+afterVersion)))[:16]
}

func TestFingerprintHasFactsButNoSentences(t *testing.T) {
	of := func(reason string, e history.Event) string {
		return fingerprint(history.Header{NotApplicable: reason}, []history.Event{e})
	}
	fired := history.Event{Kind: history.Fired, At: 1, Detail: "a proof", Text: "a sentence"}
	if of("a reason", fired) != of("another", history.Event{Kind: history.Fired, At: 1}) {
		t.Error("a sentence changes the fingerprint")
	}
	if of("", fired) == of("a reason", fired) || of("", fired) == of("", history.Event{Kind: history.Fired, At: 2}) {
		t.Error("a fact does not change the fingerprint")
	}
}

// TestKnownBreaches writes known.txt, which TestLibraryHolds checks.
func TestKnownBreaches(t *testing.T) {
	if !*update {
		t.Skip("runs with -update")
	}
	eachCell(t, "../../../../internal/dev/known/known.txt", func(t *testing.T, s *scenarios.Scenario, st strategy.Strategy) string {
		if !hasKnown(s, st) {
			t.SkipNow()
		}
		c := newCell(t, s, st)
		c.runUpTo(knownSeeds)
		var row []string
		for _, property := range slices.SortedFunc(maps.Keys(c.breached), check.Compare) {
			row = append(row, fmt.Sprintf("%s=%d", property, c.breached[property]))
		}
		return strings.Join(row, " ")
	})
}

// hasKnown reports whether the cell has a row in known.txt.
func hasKnown(s *scenarios.Scenario, st strategy.Strategy) bool {
	return slices.Contains(lockinfo.Ladder(), st.Name) || st.Quorum && s.Servers > 1
}

// cell adds up the runs of one lock in one scenario.
type cell struct {
	t        *testing.T
	job      engine.Job
	judged   bool // the scenario must have expectations for the lock
	expected map[string]scenarios.Expectation

	seeds    map[uint64]bool   // that have run
	shown    map[string]int    // property or observation → runs that showed it
	breached map[string]uint64 // property → smallest seed up to knownSeeds that showed it
}

func newCell(t *testing.T, s *scenarios.Scenario, st strategy.Strategy) *cell {
	_, named := s.Expect[st.Name]
	return &cell{
		t: t, job: engine.Job{Scenario: s, Strategy: st, Record: true},
		judged: named || !st.OnRequest && !st.Quorum, expected: s.Expect[st.Name],
		seeds: map[uint64]bool{}, shown: map[string]int{}, breached: map[string]uint64{},
	}
}

// run runs a seed, unless it has run already.
func (c *cell) run(seed uint64) engine.Outcome {
	if c.seeds[seed] {
		return engine.Outcome{}
	}
	c.job.Seed, c.seeds[seed] = seed, true
	out := virtual.Run(bubble.In(c.t), c.job)
	if c.judged {
		c.checkEvidence(seed, out)
	}
	if len(out.Report.Violations)+len(out.Report.Aborts) > 0 {
		st, probed := c.job.Strategy, out.Header
		if traits[st.Name] == nil {
			traits[st.Name] = probe.Run(st, func(j engine.Job) engine.Outcome { return virtual.Run(bubble.In(c.t), j) })
		}
		probed.Traits = traits[st.Name]
		c.checkCauses(seed, cause.Of(probed, out.Events))
	}
	shown := map[string]bool{}
	for _, o := range check.Observations {
		if o.Count(out.Report.Counters) > 0 {
			shown[o.Name] = true
		}
	}
	for _, v := range out.Report.Violations {
		shown[v.Property] = true
		if first := c.breached[v.Property]; seed <= knownSeeds && (first == 0 || seed < first) {
			c.breached[v.Property] = seed
		}
	}
	for what := range shown {
		c.shown[what]++
	}
	return out
}

func (c *cell) runUpTo(last uint64) {
	for seed := range last {
		c.run(seed + 1)
	}
}

func (c *cell) runAll(seeds []uint64) {
	for _, seed := range seeds {
		c.run(seed)
	}
}

// runMore runs further seeds, and those that "some" needs.
func (c *cell) runMore() {
	if c.job.Strategy.OnRequest {
		c.runAll(testneeds.Seeds(1, 3))
		return
	}
	c.runAll(testneeds.Seeds(1, wideSeeds))
	for what, want := range c.expected {
		for seed := uint64(1); want == scenarios.Some && c.shown[what] == 0 && seed <= wideSeeds; seed++ {
			c.run(seed)
		}
	}
}

// expectedDoubt returns why a run must be too little evidence, or "". No scenario fits its work to a fixed cap, so at
// rare seeds that stops the holders before a fault finds its victim.
func (c *cell) expectedDoubt(seed uint64, out engine.Outcome) string {
	if !lockinfo.DesignOf(c.job.Strategy.Name).HasFixedCap || seed <= wideSeeds || out.Report.Aborted == 0 {
		return ""
	}
	var reasons []string
	for _, fault := range out.Header.Faults {
		if !slices.ContainsFunc(out.Events, func(e history.Event) bool { return e.Kind == history.Fired && e.Fault == fault }) {
			reasons = append(reasons, "fault "+fault+" never fired")
		}
	}
	return strings.Join(reasons, "; ")
}

func (c *cell) checkEvidence(seed uint64, out engine.Outcome) {
	r := out.Report
	if r.Unknown != "" && r.Unknown != c.expectedDoubt(seed, out) {
		c.t.Errorf("seed %d is too little evidence: %s", seed, r.Unknown)
	}
	if r.Story.Missing != "" && !c.job.Strategy.OnRequest && seed <= wideSeeds {
		c.t.Errorf("seed %d: a required event did not happen: %s", seed, r.Story.Missing)
	}
	for _, f := range r.Findings {
		c.t.Errorf("seed %d: %s: %s\n%s", seed, f.Class, f.Detail, f.Stack)
	}
}

func (c *cell) checkExpected() {
	for what, want := range c.expected {
		switch got := c.shown[what]; {
		case want == scenarios.None && got > 0,
			want == scenarios.Some && got == 0 && !c.job.Strategy.OnRequest, // which runs too few seeds
			want == scenarios.Every && got < len(c.seeds):
			c.t.Errorf("%s in %d of %d runs, want %s", what, got, len(c.seeds), want)
		}
	}
}

// checkKnown runs the seeds that known.txt names, and compares the violations with it.
func (c *cell) checkKnown() {
	s, st := c.job.Scenario, c.job.Strategy
	if !hasKnown(s, st) {
		return
	}
	listed, ok := known.Violations(s.Name, st.Name)
	for _, seed := range listed {
		c.run(seed)
	}
	if !ok || !maps.Equal(listed, c.breached) {
		c.t.Errorf("the first seeds of its violations are %v, but known.txt has %v; if the change is intended, run make generate ARGS=known", c.breached, listed)
	}
}

// checkCauses holds the locks of package lock to the judge: they have no defects but those that
// Like accepts in their name. The published locks have many, but none about contexts, which their
// Java originals lack.
func (c *cell) checkCauses(seed uint64, r check.Report) {
	lock := strategy.Strategy{Like: c.job.Strategy.Name}
	for _, v := range slices.Concat(r.Violations, r.Aborts) {
		for _, why := range v.Causes {
			original := strings.HasPrefix(lock.Like, "published/") && !strings.Contains(why.Name, "context")
			if lock.Info().Blames(why.Name, "") && !original {
				c.t.Errorf("seed %d: %s: %s: %s", seed, why.Name, why.Evidence, v.Text)
			}
		}
	}
}

// traits has the probe of each lock.
var traits = map[string]*history.Traits{}
