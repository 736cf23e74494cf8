//go:build ci

// Package invariants tests, over random locks and scenarios, what must be true of all causes.
package invariants

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/lockchaos/simrun/internal/judge/cause"
	"github.com/lockchaos/simrun/internal/judge/check"
)

var networkFaults = []string{"partition", "refuse", "message", "reply-lost"}

// needs lists, for each limit that names a fault or a caller's mistake, the drawn faults that can
// lead to it. No drawn caller makes a mistake.
var needs = map[string][]string{
	"clock-skew":        {"clock-jump"},
	"cut-off":           append([]string{"pause"}, networkFaults...),
	"early-close":       nil,
	"fair-turn":         append([]string{"pause", "crash"}, networkFaults...),
	"forbidden-command": nil,
	"foreign-key":       nil,
	"late-request":      networkFaults,
	"late-timer":        nil,
	"unfinished-work":   nil,
	"lock-order":        nil,
	"lost-counter":      {"delete"},
	"lost-key":          {"delete"},
	"outlasted-lease":   nil, // no drawn lock declares its work
	"paused-holder":     {"pause", "hang"},
	"unfenced-read":     nil,
}

// needNoFault lists the other limits.
var needNoFault = []string{"cap", "fixed-lease", "late-write", "no-cap", "no-fencing", "slow-network", "slow-rollback", "split-vote"}

func TestEachLimitIsListed(t *testing.T) {
	for _, name := range cause.Names(cause.Limit) {
		if _, listed := needs[name]; listed == slices.Contains(needNoFault, name) {
			t.Errorf("%s must be either in needs or in needNoFault", name)
		}
	}
}

// highLatency is 30 ms at a lease of 2 s.
const highLatency share = 0.015

// additions make a scenario harder without a fault. Each lists the limits that it can lead to.
var additions = []struct {
	name   string
	add    func(*trial)
	limits []string
}{
	{"keys", func(c *trial) { c.keys = 2 }, nil},
	{"threads", func(c *trial) { c.threads = 2 }, nil},
	{"latency", func(c *trial) { c.latency = highLatency }, []string{"late-write", "slow-network"}},
}

var fixedTrials = map[string]trial{
	"sleeping waiter": {lock: "slow-retry", lease: 30 * time.Second, clients: 3, sections: 3, threads: 1, keys: 1, work: 0.03, latency: lowLatency},
	"silent cap":      {lock: "one-renewal", lease: 2 * time.Second, clients: 2, sections: 1, threads: 1, keys: 1, work: 4, latency: lowLatency},
	"foreign renewal": {
		lock: "bare-renewal", lease: 30 * time.Second, clients: 2, sections: 1, threads: 1, keys: 1, work: 2.5, latency: lowLatency,
		fault: "delete: {keys: lock, on: entered, after: AFTER}", after: 1.75,
	},
}

func drawAny(n int) trial { return draw(n, allFaults) }

func TestLimitNeedsItsFault(t *testing.T) {
	forTrials(t, fixedTrials, drawAny, func(t *testing.T, plain trial) {
		variants := []trial{plain}
		for _, a := range additions {
			variants = append(variants, plain)
			a.add(&variants[len(variants)-1])
		}
		fault, _, _ := strings.Cut(plain.fault, ":")
		for _, c := range variants {
			for _, limit := range limitsOf(outcomes(c.run(t, 1))) {
				if faults, needsOne := needs[limit]; needsOne && !slices.Contains(faults, fault) {
					t.Errorf("%s applies with the fault %q\n%s", limit, fault, c.replay(1))
				}
			}
		}
	})
}

// An addition shifts all later events, so one seed could differ by chance. Each of these must agree.
var seeds = []uint64{1, 2, 3}

// excusedAnew returns a property that a defect breaks before an addition and only limits break after
// it, with those of the limits that are new.
func excusedAnew(before, after []check.Violation, related []string) (property string, limits []string) {
	for _, v := range before {
		other := func(w check.Violation) bool { return w.Property != v.Property }
		now := slices.DeleteFunc(slices.Clone(after), other)
		if len(defectsOf([]check.Violation{v})) == 0 || len(defectsOf(now)) > 0 {
			continue
		}
		known := slices.Concat(limitsOf(before), related)
		if limits = slices.DeleteFunc(limitsOf(now), func(name string) bool { return slices.Contains(known, name) }); len(limits) > 0 {
			return v.Property, limits
		}
	}
	return "", nil
}

func TestAdditionExcusesNoDefect(t *testing.T) {
	forTrials(t, fixedTrials, drawAny, func(t *testing.T, plain trial) {
		before := map[uint64][]check.Violation{}
		for _, a := range additions {
			harder := plain
			a.add(&harder)
			var property string
			var limits []string
			for _, seed := range seeds {
				if _, ran := before[seed]; !ran {
					before[seed] = outcomes(plain.run(t, seed))
				}
				if len(defectsOf(before[seed])) == 0 {
					property = ""
				} else {
					property, limits = excusedAnew(before[seed], outcomes(harder.run(t, seed)), a.limits)
				}
				if property == "" {
					break
				}
			}
			if last := seeds[len(seeds)-1]; property != "" {
				t.Errorf("with more %s, %v excuses %s; without, the defects are %v\n%s", a.name, limits, property, defectsOf(before[last]), harder.replay(last))
			}
		}
	})
}

func TestDefectsAreTheSameAtAnyLease(t *testing.T) {
	drawScalable := func(n int) trial { return draw(n, leaseFaults) }
	forTrials(t, fixedTrials, drawScalable, func(t *testing.T, usual trial) {
		usual.lease = 30 * time.Second
		for _, lease := range []time.Duration{3 * time.Second, 5 * time.Minute} {
			scaled := usual
			scaled.lease = lease
			var want, got []string
			agree := func(seed uint64) bool {
				want, got = defectsOf(outcomes(usual.run(t, seed))), defectsOf(outcomes(scaled.run(t, seed)))
				return slices.Equal(want, got)
			}
			if !slices.ContainsFunc(seeds, agree) {
				t.Errorf("at a lease of %v the defects are %v, and at %v they are %v\n%s", lease, got, usual.lease, want, scaled.replay(seeds[len(seeds)-1]))
			}
		}
	})
}
