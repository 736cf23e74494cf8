//go:build ci

package gates

import (
	"cmp"
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
)

const (
	latest = "results/latest"

	fewSeeds    = 2   // enough with after: any, which adds the worst moments
	leastChance = 0.3 // a range that breaks the invariant more rarely needs too many seeds
)

// TestAGateFollowsTheLocksNumbers changes one number of a lock whose invariant holds. The formulas say
// whether the gate must turn red. To repeat draw 137, set SIMRUN_NIGHTLY=full and add /^137$ to -run.
func TestAGateFollowsTheLocksNumbers(t *testing.T) {
	testneeds.OnlyAtNight(t)
	t.Parallel()
	seeds := testneeds.Seeds(8, 200)
	var red, onlyAtOwn, withBaseline int
	for _, seed := range seeds {
		d := drawDrift(seed)
		if d.code == exitFail {
			red++
			if d.holds(d.atFile(d.after)) {
				onlyAtOwn++
			}
		}
		if d.baseline != "" {
			withBaseline++
		}
		t.Run(strconv.FormatUint(seed, 10), func(t *testing.T) { d.test(newShell(t, t.TempDir())) })
	}
	t.Logf("of %d draws, %d are green and %d red, %d of them only at the lock's own numbers; %d have a baseline",
		len(seeds), len(seeds)-red, red, onlyAtOwn, withBaseline)
}

// drift is a gate, and its lock before and after a change.
type drift struct {
	gateFile
	before, after lockSpec
	baseline      string // out, latest or none
	seeds         int
	code          int // that the formulas demand after the change
}

func (d drift) test(sh *shell) {
	args := []string{scenarioFile, "-strategy", lockFile, "-seeds", strconv.Itoa(d.seeds), "-q", "-no-png"}
	if d.baseline == latest {
		sh.linkOut(latest)
	} else {
		args = append(args, "-out", out)
	}
	sh.write(scenarioFile, d.text())
	if d.baseline != "" {
		sh.write(lockFile, d.before.text())
		sh.mustPass(args...)
		args = append(args, "-baseline", d.baseline)
	}
	sh.write(lockFile, d.after.text())
	first := d.runGate(sh, args)
	if second := d.runGate(sh, args); second != first {
		sh.t.Errorf("exit code: %d, but %d when the gate runs again", first, second)
	}
}

func (d drift) runGate(sh *shell, args []string) (code int) {
	got := sh.run(args...)
	if _, hasVerdict := verdictOfCode[got.code]; !hasVerdict {
		sh.t.Fatalf("exit code: %d, want a verdict\n%s", got.code, got.stderr)
	}
	// A baseline may object to a change that keeps the invariant.
	if got.code != d.code && (d.baseline == "" || d.code == exitFail) {
		sh.t.Errorf("exit code: %d, want %d\n%s%s", got.code, d.code, got.stdout, got.stderr)
	}
	sh.wantAgreement(got.code, got.stdout)
	return got.code
}

// linkOut makes another result folder the one whose files are checked.
func (sh *shell) linkOut(folder string) {
	must(sh.t, os.Symlink(filepath.FromSlash(folder), filepath.Join(sh.dir, out)))
}

// lockSpec is a sound lock. Its numbers are those that it declares.
type lockSpec struct {
	numbers
	fixedTTL   bool // its commands have the lease as a number, in place of LEASE
	omitsLease bool // only with fixedTTL
	renewShare int  // if it is not 0, the lock renews this often in a lease, and ignores numbers.renew
}

// at returns the lock's numbers in a scenario with this lease and work.
func (l lockSpec) at(lease, work time.Duration) numbers {
	n := l.numbers
	n.work = work
	if !l.fixedTTL {
		n.lease = lease
	}
	if l.renewShare > 0 {
		n.renew = n.lease / time.Duration(l.renewShare)
	}
	return n
}

func (l lockSpec) own() numbers { return l.at(l.lease, l.work) }

func (l lockSpec) text() string {
	ttl := "LEASE"
	if l.fixedTTL {
		ttl = strconv.FormatInt(l.lease.Milliseconds(), 10)
	}
	var b strings.Builder
	fmt.Fprintf(&b, "acquire: SET KEY TOKEN NX PX %s\nrelease: DELEX KEY IFEQ TOKEN\nretry: %v\nmax-work: %v\n", ttl, l.retry, l.work)
	if !l.omitsLease {
		fmt.Fprintf(&b, "lease: %v\n", l.lease)
	}
	if l.renew > 0 {
		fmt.Fprintf(&b, "renew: SET KEY TOKEN IFEQ TOKEN PX %s\nstop-on-loss: true\n", ttl)
	}
	switch {
	case l.renewShare == defaultShare: // the scenario's renew applies
	case l.renewShare > 0:
		fmt.Fprintf(&b, "renew-every: 1/%d\n", l.renewShare)
	case l.renew > 0:
		fmt.Fprintf(&b, "renew-every: %v\n", l.renew)
	}
	if l.renewals > 0 {
		fmt.Fprintf(&b, "max-renewals: %d\n", l.renewals)
	}
	return b.String()
}

// defaultShare is how often a scenario without the key renew renews in a lease.
const defaultShare = 3

// gateFile is a scenario file with an invariant.
type gateFile struct {
	invariant
	lease, work time.Duration // work is 0 if the file leaves it out
	isRange     bool          // the faults come after 0s..work, and otherwise after any
}

func (f gateFile) atFile(l lockSpec) numbers { return l.at(f.lease, cmp.Or(f.work, l.work)) }

func (f gateFile) text() string {
	clients, after, expect := 2, "any", "two-holders: none"
	if f.isRange {
		after = fmt.Sprintf("0s..%v", f.work)
	}
	faults := fmt.Sprintf("  - pause: {for: %v, on: entered, after: %s}\n", f.pause, after)
	if f.partition > 0 {
		// The formulas are for one fault, so this one hits the second holder, for whom a third client waits.
		faults += fmt.Sprintf("  - partition: {for: %v, on: entered, nth: 2, after: %s}\n", f.partition, after)
		clients++
	}
	if f.mustFinish {
		expect += ", aborted: none"
	}
	text := fmt.Sprintf("name: gate\nsummary: A drawn invariant.\nclients: %d\nsections: 1\nthink: 0s\nlease: %v\n", clients, f.lease)
	if f.work > 0 {
		text += fmt.Sprintf("work: %v\n", f.work)
	}
	return text + fmt.Sprintf("faults:\n%sexpect: {%s: {%s}}\n", faults, lockFile, expect)
}

// changes each change one number of a lock, in either direction, unless the lock lacks it. The lease and the
// work come twice, because the file has its own.
var changes = []func(dice, *lockSpec){
	dice.changeCap, dice.changeLease, dice.changeRenew, dice.changeWork, dice.changeLease, dice.changeWork,
}

func (d dice) changeLease(l *lockSpec) { l.lease = d.times(l.lease, 0.2, 3) }
func (d dice) changeWork(l *lockSpec)  { l.work = d.times(l.work, 0.3, 6) }

func (d dice) changeRenew(l *lockSpec) {
	if l.renewShare > 0 {
		l.renewShare = d.renewShare()
	} else {
		l.renew = d.times(l.renew, 0.3, 5)
	}
}

func (d dice) changeCap(l *lockSpec) {
	if l.renewals > 0 {
		l.renewals = d.renewals()
	}
}

// drawDrift gives consecutive seeds each pair of a change and a verdict in turn, so half the gates are red.
func drawDrift(seed uint64) drift {
	random := dice{rand.New(rand.NewPCG(seed, 0))}
	kinds := uint64(len(changes))
	change, code := changes[seed%kinds], []int{exitPass, exitFail}[(seed+seed/kinds)%2]
	for {
		d := drift{before: random.lock(), baseline: pick(random.Rand, []string{"", "", "", out, latest})}
		d.gateFile, d.after, d.code = random.file(d.before), d.before, code
		change(random, &d.after)
		if d.after == d.before || !d.passes(d.before) {
			continue
		}
		if d.seeds = d.seedsToFail(d.after); code == exitFail && d.seeds > 0 {
			return d
		}
		if d.seeds = fewSeeds; code == exitPass && d.passes(d.after) {
			return d
		}
	}
}

// isModelled reports whether the formulas apply, which assume that a renewal comes before the key expires.
func (f gateFile) isModelled(l lockSpec) bool {
	atFile, own := f.atFile(l), l.own()
	return atFile.renew < atFile.lease*9/10 && own.renew < own.lease*9/10
}

// passes reports whether the invariant holds at the file's numbers and at the lock's own.
func (f gateFile) passes(l lockSpec) bool {
	passesAt := func(n numbers) bool {
		someWorkFinishes := n.work+travel < n.capTime() // otherwise the result is unknown
		return someWorkFinishes && f.holds(n)
	}
	return f.isModelled(l) && passesAt(f.atFile(l)) && passesAt(l.own())
}

// seedsToFail returns how many seeds the gate needs to show a broken invariant, or 0 if it need not show one.
func (f gateFile) seedsToFail(l lockSpec) int {
	atFile, own := f.atFile(l), l.own()
	if !f.isModelled(l) {
		return 0
	}
	if f.isRange {
		if chance := max(f.chance(atFile, f.work), f.chance(own, max(f.work, own.work))); chance >= leastChance {
			return seedsToShow(chance)
		}
	} else if f.breaksAt(atFile, atFile.worstMoment()) || f.breaksAt(own, own.worstMoment()) {
		return fewSeeds
	}
	return 0
}

// dice draws locks and scenario files.
type dice struct{ *rand.Rand }

func (d dice) oneIn(n int) bool { return d.IntN(n) == 0 }
func (d dice) renewals() int    { return 1 + d.IntN(12) }
func (d dice) renewShare() int  { return 2 + d.IntN(5) }

// times multiplies a time by a factor from least to most. Each order of magnitude is as likely as another.
func (d dice) times(t time.Duration, least, most float64) time.Duration {
	return time.Duration(float64(t) * least * math.Pow(most/least, d.Float64())).Round(100 * time.Millisecond)
}

func (d dice) lock() (l lockSpec) {
	l.lease = d.times(time.Second, 8, 60)
	l.work = d.times(l.lease, 0.15, 2)
	l.retry = pick(d.Rand, []time.Duration{500 * time.Millisecond, time.Second})
	l.fixedTTL = d.oneIn(3)
	l.omitsLease = l.fixedTTL && d.oneIn(2)
	if d.oneIn(2) {
		return l
	}
	l.renew = d.times(l.lease, 0.15, 0.5)
	if !l.fixedTTL && d.oneIn(3) {
		l.renewShare = d.renewShare()
	}
	if d.oneIn(2) {
		l.renewals = d.renewals()
	}
	return l
}

// file draws a scenario file, whose lease and work are often those of the lock.
func (d dice) file(l lockSpec) gateFile {
	f := gateFile{lease: l.lease, work: l.work}
	f.pause, f.mustFinish = d.times(l.lease, 0.2, 0.8), d.oneIn(3)
	if d.oneIn(3) {
		f.partition = d.times(l.lease, 0.3, 1.5)
	}
	if d.oneIn(3) {
		f.lease = d.times(l.lease, 0.6, 2)
	}
	switch d.IntN(5) {
	case 0:
		f.work = 0
	case 1:
		f.work = d.times(l.work, 0.5, 2)
	}
	f.isRange = f.work > 0 && d.oneIn(2)
	return f
}
