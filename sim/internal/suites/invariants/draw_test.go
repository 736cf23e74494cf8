//go:build ci

package invariants

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/lockchaos/simrun/sim/internal/strategy/lockspec"
)

// share is a time as a multiple of the lease, so that one trial can run at any lease.
type share float64

func (s share) of(lease time.Duration) time.Duration {
	return time.Duration(float64(lease) * float64(s)).Round(time.Microsecond)
}

// trial is a lock spec and a scenario.
type trial struct {
	lock                             string // a key of locks
	lease                            time.Duration
	clients, sections, threads, keys int
	work, latency                    share
	fault                            string // a line of faults, or ""
	after, length                    share  // of the fault
}

// locks are changes to the preset guarded, as pairs of an old and a new text.
var locks = map[string][]string{
	"sound":             nil,
	"slow-retry":        {quickRetry, "retry: 1/2"},
	"one-renewal":       {"clean-up: true", "clean-up: true\nmax-renewals: 1"},
	"no-timer":          {"valid-for: 90%", ""},
	"no-margin":         {"valid-for: 90%", "valid-for: 100%"},
	"silent":            {"valid-for: 90%", "", "stop-on-loss: true", ""},
	"no-clean-up":       {"clean-up: true", ""},
	"renewal-is-a-read": {"return redis.call('PEXPIRE', KEY, LEASE)", "return 1"},
	"release-is-a-read": {"return redis.call('DEL', KEY)", "return 1"},
	"bare-release":      {"release: |\n" + ifMine, "release: |\n"},
	"bare-renewal":      {"renew: |\n" + ifMine, "renew: |\n"},
	"overwrites":        {"'NX', ", ""},
	"never-renews": {
		"renew: |\n" + ifMine + "  return redis.call('PEXPIRE', KEY, LEASE)\n", "",
		"renew-every: 1/3", "", "valid-for: 90%", "", "stop-on-loss: true", "",
	},
}

const (
	ifMine     = "  if redis.call('GET', KEY) ~= TOKEN then return 0 end\n"
	quickRetry = "retry: 1/30"
)

// spec returns the trial's lock. All its times are shares of the lease.
func (c trial) spec() string {
	spec := lockspec.PresetText("guarded")
	changes := append([]string{"retry: 500ms", quickRetry}, locks[c.lock]...)
	for i := 0; i < len(changes); i += 2 {
		if !strings.Contains(spec, changes[i]) {
			panic(fmt.Sprintf("the lock %s has no %q", c.lock, changes[i]))
		}
		spec = strings.Replace(spec, changes[i], changes[i+1], 1)
	}
	return spec
}

// scenario returns the trial's scenario. At a lease of 30 s, its bounds and waits are the defaults.
func (c trial) scenario() string {
	of := func(s share) time.Duration { return s.of(c.lease) }
	lines := []string{
		"name: drawn",
		"summary: A random scenario.",
		fmt.Sprintf("clients: %d", c.clients),
		fmt.Sprintf("sections: %d", c.sections),
		fmt.Sprintf("client: {threads: %d, keys: %d}", c.threads, c.keys),
		fmt.Sprintf("lease: %v", c.lease),
		fmt.Sprintf("work: %v..%v", of(c.work*0.8), of(c.work)),
		fmt.Sprintf("think: 0s..%v", of(1.0/15)),
		fmt.Sprintf("network: %v..%v", of(c.latency*0.8), of(c.latency)),
		fmt.Sprintf("rollback: %v", of(1.0/3000)),
		fmt.Sprintf("wait: %v", of(4)),
		fmt.Sprintf("write-timeout: %v", of(1.0/6)),
		fmt.Sprintf("limit: %v", of(40)),
		fmt.Sprintf("bounds: {stuck: %v, orphan: %v, late-notice: %[2]v}", of(1.0/6), of(1.0/30)),
	}
	if c.fault != "" {
		times := strings.NewReplacer("AFTER", of(c.after).String(), "LENGTH", of(c.length).String())
		lines = append(lines, "faults: ["+times.Replace(c.fault)+"]")
	}
	return strings.Join(lines, "\n") + "\n"
}

// leaseFaults mean the same at any lease.
var leaseFaults = []string{
	"",
	"pause: {on: entered, after: AFTER, for: LENGTH}",
	"hang: {on: entered, after: AFTER, for: LENGTH}",
	"crash: {on: entered, after: AFTER}",
	"delete: {keys: lock, on: entered, after: AFTER}",
	"clock-jump: {by: +LENGTH, on: entered, after: AFTER}",
	"delayed-write: {by: LENGTH, on: entered}",
}

// allFaults adds the faults whose outcome depends on go-redis's timeouts, which do not follow the lease.
var allFaults = append([]string{
	"",
	"partition: {on: entered, after: AFTER, for: LENGTH}",
	"refuse: {error: BUSY, on: entered, after: AFTER, for: LENGTH}",
	"message: {do: delay, by: LENGTH, part: reply, on: locked}",
	"reply-lost: {on: locked}",
}, leaseFaults...)

// lowLatency is 1 ms at a lease of 30 s.
const lowLatency share = 1.0 / 30000

// draw returns the nth random trial, which has one thread for each client, one key and a low latency.
func draw(n int, faults []string) trial {
	r := rand.New(rand.NewPCG(uint64(n), 0))
	c := trial{
		lock:    pick(r, slices.Sorted(maps.Keys(locks))...),
		lease:   pick(r, 2*time.Second, 10*time.Second, 30*time.Second),
		clients: pick(r, 2, 3), sections: pick(r, 1, 2), threads: 1, keys: 1,
		work:    pick[share](r, 0.01, 0.3, 0.6, 1.5, 2.5),
		latency: lowLatency,
		fault:   pick(r, faults...),
		length:  pick[share](r, 0.1, 0.5, 1.2, 2.5),
	}
	c.after = c.work * pick[share](r, 0.1, 0.4, 0.7)
	return c
}

func pick[T any](r *rand.Rand, from ...T) T { return from[r.IntN(len(from))] }
