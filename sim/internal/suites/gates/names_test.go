//go:build ci

package gates

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/internal/guarantee"
	"github.com/lockchaos/simrun/internal/sweep"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/limit/margin"
)

// neutralName means nothing to simrun, and is part of no sentence.
const neutralName = "quokka"

// nameKind is a kind of name that simrun gives to scenarios of its own. A user's file may have any of them.
type nameKind struct {
	name string
	draw func(*rand.Rand) string
}

var nameKinds = []nameKind{
	{"workload", func(r *rand.Rand) string { return drawSweepCase(r, 0).Name() }},
	{"sweep", func(r *rand.Rand) string { return drawSweepCase(r, 1+r.IntN(2)).Name() }},
	{"limit", func(r *rand.Rand) string { return drawGuaranteeCase(r, false).Name() }},
	{"declared", func(r *rand.Rand) string { return drawGuaranteeCase(r, true).Name() }},
	{"prefix", func(r *rand.Rand) string {
		name := pick(r, []string{sweep.Prefix, drawGuaranteeCase(r, false).Name(), drawGuaranteeCase(r, true).Name()})
		prefix, _, _ := strings.Cut(name, "-")
		return prefix + pick(r, []string{"", "-", "-mine"})
	}},
	{"library", func(r *rand.Rand) string { return pick(r, scenarios.Names()) }},
	{"core", func(r *rand.Rand) string { return pick(r, scenarios.Core()) }},
	{"experiment", func(*rand.Rand) string { return margin.ExperimentInput().Scenario.Name }},
	// No package exports these: the names of explore, shrink, risk and the probe, and the word for all scenarios.
	{"other", func(r *rand.Rand) string {
		return pick(r, []string{"explored", "found-overlap-pause", "gc-pause-shrunk", "lease-1-pause-1", "probe", "all"})
	}},
}

func drawSweepCase(r *rand.Rand, hits int) sweep.Case {
	c := sweep.Case{Workload: sweep.Lookup(pick(r, sweep.Workloads).Name)}
	for range hits {
		m := sweep.Message{
			Client: pick(r, []string{"A", "B"}), Command: pick(r, []string{"set", "evalsha", "subscribe", sweep.Published}),
			Nth: 1 + r.IntN(3), NthOfAll: 3, Calls: r.IntN(2), InCall: true, Rivals: true, Effect: sweep.Takes,
		}
		c = c.With(pick(r, sweep.Hits(m)))
	}
	return c
}

func drawGuaranteeCase(r *rand.Rand, declared bool) guarantee.Case {
	kinds := []guarantee.Kind{
		guarantee.Work, guarantee.Pause, guarantee.LateGrant, guarantee.ClockJump, guarantee.Partition,
		guarantee.Reset, guarantee.Crash, guarantee.Hang, guarantee.Eviction,
	}
	someTime := func() time.Duration { return time.Duration(1+r.IntN(60)) * time.Second / 2 }
	return guarantee.Case{
		Kind: pick(r, kinds), Length: someTime(), At: someTime(), Work: someTime(), Lease: someTime(),
		Declared: declared, Polled: r.IntN(2) == 0,
	}
}

// TestDrawnNamesAreSimrunsOwn keeps the draws from testing names that simrun would not recognize.
func TestDrawnNamesAreSimrunsOwn(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 0))
	for i := range 200 {
		for _, name := range []string{drawSweepCase(random, i%3).Name(), drawGuaranteeCase(random, i%2 == 0).Name()} {
			if scenarios.Text(name) == nil {
				t.Errorf("simrun has no scenario %s", name)
			}
		}
	}
}

// TestDrawnNamesChangeNoVerdict runs a gate under each kind of name, and under a neutral one.
func TestDrawnNamesChangeNoVerdict(t *testing.T) {
	testneeds.OnlyAtNight(t)
	t.Parallel()
	for _, seed := range testneeds.Seeds(1, 10) {
		random := rand.New(rand.NewPCG(seed, 0))
		for _, g := range quickGates {
			var names []string
			for _, kind := range nameKinds {
				names = append(names, kind.draw(random))
			}
			t.Run(fmt.Sprint(seed, "/", g.name), func(t *testing.T) {
				t.Parallel()
				want := g.judgements(newShell(t, newFolder(t)), neutralName)
				for _, name := range names {
					t.Run(name, func(t *testing.T) {
						for i, got := range g.judgements(newShell(t, newFolder(t)), name) {
							got.wantSame(t, want[i])
						}
					})
				}
			})
		}
	}
}

// judgements runs the passing variant, and then the failing one: alone, with the passing one as its baseline, and with
// a baseline that lacks the scenario, but has the same defects in another one.
func (g gate) judgements(sh *shell, name string) []judgement {
	args := func(v variant, more ...string) []string {
		return arguments(slices.Concat(more, g.sizeFlags(), []string{g.scenario, "two.yaml", "-strategy " + g.lock, v.flag}))
	}
	g.writeFiles(sh, g.failing, "earlier", g.lock)
	sh.run(args(g.failing, "-out lacking")...)
	g.writeFiles(sh, g.passing, name, g.lock)
	all := []judgement{sh.judge(name, args(g.passing))}
	must(sh.t, os.Rename(filepath.Join(sh.dir, out), filepath.Join(sh.dir, "passing")))
	sh.commands = append(sh.commands, "mv "+out+" passing")
	g.writeFiles(sh, g.failing, name, g.lock)
	for _, baseline := range []string{"", "-baseline passing", "-baseline lacking"} {
		all = append(all, sh.judge(name, args(g.failing, baseline)))
	}
	return all
}

// TestAFileWithTheNameOfAnAddedScenarioIsRefused draws the name from the scenarios that the same test adds to its results.
func TestAFileWithTheNameOfAnAddedScenarioIsRefused(t *testing.T) {
	testneeds.OnlyAtNight(t)
	t.Parallel()
	for kind, command := range map[string]string{
		"sweep":    "two.yaml -strategy minor.yaml -sweep 1",
		"declared": "all two.yaml -strategy declared.yaml -sweep 0 -max-work 40s",
	} {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			sh, args := newShell(t, newFolder(t)), strings.Fields(command+" -seeds 1 -q -no-png")
			sh.rename("two.yaml", neutralName)
			sh.judge(neutralName, args)
			added := sh.addedScenarios()
			if len(added) == 0 {
				t.Fatal("the test has added no scenario")
			}
			name := pick(rand.New(rand.NewPCG(testneeds.FirstSeed(), 0)), added)
			sh.rename("two.yaml", name)
			got := sh.run(append(args, "-out", out)...)
			if _, hasVerdict := verdictOfCode[got.code]; hasVerdict || !strings.Contains(got.stderr, "two.yaml: ") || sh.results().Verdict == pass {
				t.Errorf("with the name %s: exit code %d and %s\n%s", name, got.code, sh.results().Verdict, got.stderr)
			}
		})
	}
}

// addedScenarios lists the failing scenarios of the results that come from neither a file nor the library.
func (sh *shell) addedScenarios() (names []string) {
	var r struct {
		Scenarios []struct{ Name, File, Verdict string }
	}
	must(sh.t, json.Unmarshal(sh.read(out+"/results.json"), &r))
	for _, sc := range r.Scenarios {
		if sc.File == "" && sc.Verdict == fail && !slices.Contains(scenarios.Names(), sc.Name) {
			names = append(names, sc.Name)
		}
	}
	return names
}

// judgement is what the name of a scenario must not change.
type judgement struct {
	command string
	name    string // of the scenario
	code    int
	results
}

// judge runs a test that has the scenario with this name, and checks that its outputs agree.
func (sh *shell) judge(name string, args []string) judgement {
	sh.t.Helper()
	must(sh.t, os.RemoveAll(filepath.Join(sh.dir, out)))
	got := sh.run(append(slices.Clone(args), "-out", out)...)
	// Go exits with 2 after a panic, which would read as unknown.
	if _, hasVerdict := verdictOfCode[got.code]; !hasVerdict || got.stdout == "" {
		sh.t.Fatalf("exit code %d without a verdict\n%s", got.code, got.stderr)
	}
	sh.wantAgreement(got.code, got.stdout)
	return judgement{command: strings.Join(args, " "), name: name, code: got.code, results: sh.results()}
}

// wantSame compares a judgement with that under the neutral name.
func (j judgement) wantSame(t *testing.T, neutral judgement) {
	t.Helper()
	if j.code != neutral.code || j.Verdict != neutral.Verdict {
		t.Errorf("%s: exit code %d and %s, but %d and %s under a neutral name", j.command, j.code, j.Verdict, neutral.code, neutral.Verdict)
	}
	renamed, want := strings.NewReplacer(neutralName, j.name), slices.Clone(neutral.Checks)
	for i, c := range want {
		want[i].Scenario, want[i].Reason = renamed.Replace(c.Scenario), renamed.Replace(c.Reason)
	}
	if !slices.Equal(j.Checks, want) {
		t.Errorf("%s: the checks are\n%+v\nwant\n%+v", j.command, j.Checks, want)
	}
}
