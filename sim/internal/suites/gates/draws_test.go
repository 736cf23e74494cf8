//go:build ci

package gates

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
)

var draws = flag.Int("draws", 0, "number of gates that TestDrawnGates draws (default: a sample)")

// wholeEvery is the distance between the seeds that draw one of wholeGates.
const wholeEvery = 50

// idleFlags have no effect on any gate.
var idleFlags = []string{"-v", "-procs 1", "-mode sim", "-check-determinism 0"}

// TestDrawnGates changes what should not matter to a gate, which must keep its verdict in all outputs.
// To repeat draw 137, pass -run TestDrawnGates/^137$ -draws 137.
func TestDrawnGates(t *testing.T) {
	t.Parallel()
	// The draws share a folder, because a baseline may hold an absolute path.
	dir, baselines := newFolder(t), map[string][]string{}
	for _, seed := range seeds() {
		t.Run(strconv.FormatUint(seed, 10), func(t *testing.T) {
			d := draw{shell: newShell(t, dir), random: rand.New(rand.NewPCG(seed, 0)), baselines: baselines}
			gates := quickGates
			if seed%wholeEvery == 0 {
				gates = wholeGates
			}
			d.gate = pick(d.random, gates)
			d.name = neutralName
			if !d.gate.isWhole() && d.oneIn(2) {
				d.name = pick(d.random, nameKinds).draw(d.random)
			}
			d.test()
		})
	}
}

func seeds() []uint64 {
	if *draws > 0 {
		return testneeds.Seeds(*draws, *draws)
	}
	return testneeds.Seeds(12, 1000)
}

// draw is a gate with random changes.
type draw struct {
	*shell
	gate      gate
	name      string // of the gate's scenario
	random    *rand.Rand
	baselines map[string][]string // the commands that recorded each baseline
}

func (d draw) oneIn(n int) bool { return d.random.IntN(n) == 0 }

func pick[T any](random *rand.Rand, all []T) T { return all[random.IntN(len(all))] }

func (d draw) test() {
	v, wantCode, wantStatus := d.gate.failing, exitFail, failed
	if d.oneIn(3) {
		v, wantCode, wantStatus = d.gate.passing, exitPass, passed
	}
	got := d.runVariant(v)
	if _, hasVerdict := verdictOfCode[got.code]; !hasVerdict {
		d.t.Fatalf("exit code: %d, want %d\n%s", got.code, wantCode, got.stderr)
	}
	if got.code != wantCode {
		d.t.Errorf("exit code: %d, want %d\n%s%s", got.code, wantCode, got.stdout, got.stderr)
	}
	d.wantAgreement(got.code, got.stdout)
	if r := d.results(); !r.has(d.gate.kind, wantStatus) && !r.has("baseline", wantStatus) {
		d.t.Errorf("checks: none of the kind %s or baseline has %s: %+v", d.gate.kind, wantStatus, r.Checks)
	}
	if !d.gate.isWhole() && d.oneIn(8) {
		d.wantSameReport(got.code)
	}
}

// runVariant returns the outcome of the command that gives the verdict.
func (d draw) runVariant(v variant) outcome {
	for _, folder := range []string{out, "shards"} {
		must(d.t, os.RemoveAll(filepath.Join(d.dir, folder)))
	}
	last := []string{"-out " + out}
	if d.oneIn(3) {
		last = append(last, "-baseline "+d.baseline())
	}
	d.gate.writeFiles(d.shell, v, d.name, d.spell(d.gate.lock))
	groups := slices.Concat(d.scenarios(), d.locks(), d.some(idleFlags), d.some(d.gate.idleFlags), d.gate.sizeFlags(), []string{v.flag})
	if !d.oneIn(4) {
		return d.run(arguments(d.shuffled(append(groups, last...)))...)
	}
	args := arguments(d.shuffled(groups))
	for _, share := range d.shuffled([]string{"1/2", "2/2"}) {
		d.mustPass(slices.Concat(args, []string{"-shard", share, "-out", "shards"})...)
	}
	return d.run(append([]string{"merge"}, arguments(d.shuffled(append(last, "shards", "-q", "-no-png")))...)...)
}

// baseline returns a result folder in which the gate passed, with its own spelling of the paths.
func (d draw) baseline() string {
	g, style := d.gate, d.random.IntN(len(d.prefixes()))
	folder := fmt.Sprintf("old-%s-%s-%d", g.name, d.name, style)
	if commands, isRecorded := d.baselines[folder]; isRecorded {
		d.commands = append(d.commands, commands...)
		return folder
	}
	lock := d.spellAs(style, g.lock)
	g.writeFiles(d.shell, g.passing, d.name, lock)
	d.mustPass(arguments(append(g.sizeFlags(), d.spellAs(style, g.scenario), "-strategy "+lock, g.passing.flag, "-out "+folder))...)
	d.baselines[folder] = slices.Clone(d.commands)
	return folder
}

// scenarios returns the arguments for the gate's scenario, and perhaps for one that each lock passes.
func (d draw) scenarios() []string {
	names := []string{d.spell(d.gate.scenario)}
	if d.oneIn(3) {
		names = append(names, d.spell("two.yaml"))
	}
	if d.oneIn(2) {
		return names
	}
	return []string{"-scenario " + strings.Join(d.shuffled(names), ",")}
}

// locks returns the arguments for the gate's lock, and perhaps for others that pass.
func (d draw) locks() []string {
	if d.gate.lock != lockFile && d.oneIn(3) {
		return nil // expect names the lock
	}
	others := []string{"fenced", d.spell("renewed.yaml")}
	if d.gate.isWhole() {
		others = []string{d.spell("declared.yaml")}
	}
	names := append(d.some(others), d.spell(d.gate.lock))
	return []string{"-strategy " + strings.Join(d.shuffled(names), ",")}
}

// prefixes are the ways to spell the working directory.
func (d draw) prefixes() []string {
	return []string{"", "./", "sub/../", d.dir + string(filepath.Separator)}
}

func (d draw) spell(name string) string { return d.spellAs(d.random.IntN(len(d.prefixes())), name) }

func (d draw) spellAs(style int, name string) string {
	if filepath.Ext(name) == "" {
		return name
	}
	return d.prefixes()[style] + name
}

func (d draw) some(all []string) []string {
	return slices.DeleteFunc(slices.Clone(all), func(string) bool { return !d.oneIn(4) })
}

func (d draw) shuffled(all []string) []string {
	d.random.Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })
	return all
}

// arguments separates each flag from its value. A path may contain spaces.
func arguments(groups []string) (args []string) {
	for _, group := range groups {
		if strings.HasPrefix(group, "-") {
			args = append(args, strings.SplitN(group, " ", 2)...)
		} else if group != "" {
			args = append(args, group)
		}
	}
	return args
}
