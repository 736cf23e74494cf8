//go:build ci

package virtual_test

import (
	"testing"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/sim/internal/suites/kit"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
)

// reported are flaws from public reports, with the built-in scenario that exposes each and
// the cause that its steps must name. testdata/incidents.md cites the reports.
var reported = []struct {
	name, scenario, property, cause string
	lock, flaw                      string // a lock of the kit, and the changes that break it
}{
	{"fraction", "waiter-crash", "stuck", `Redis answers EVAL of client . with "ERR[^\n]*not an integer`, "third/like=watchdog+polls-slowly", "takes-for-fraction+hides-errors"},
	{"seconds", "crash-after-renewal", "stuck", `renews its lease \(its key lives for [^\n]*the lease is 30 s\).*polls Redis[^\n]*the dead client . has the key`, "third/like=watchdog+no-own-clock", "renewal-too-long"},
	{"getset", "crash", "stuck", `removes the expiry of the key of client`, "plain/like=token+never-tells+polls-slowly", "takes-by-getset+constant-token"},
	{"signal", "missed-wakeup", "stuck", `removes its key.*blocks in BLPOP[^\n]*nobody has the key`, "third/like=watchdog+blocks-for-a-lease", "deletes-signal"},
	{"unrenewed", "after-loss", "overlap", `this one was never renewed`, "third/like=watchdog+no-own-clock", "never-renews-after-loss"},
	{"deadline", "gc-pause", "foreign-release", `the key of client . expires.*removes the key of client`, "plain/like=token+never-tells+deletes-by-clock", "no-own-clock"},
}

// The scenario fails each broken lock and names the cause. It passes the fixed lock.
func TestReports(t *testing.T) {
	for _, r := range reported {
		t.Run(r.name, func(t *testing.T) {
			broken, fixed := kit.Lock(r.lock+"+"+r.flaw), kit.Lock(r.lock)
			wantCause(t, r.scenario, broken, r.property, r.cause)
			s := builtin(t, r.scenario)
			brokenTraits, fixedTraits := traitsOf(t, broken), traitsOf(t, fixed)
			for seed := range uint64(testneeds.Size(1, 10)) {
				if found := unforgivenIn(t, engine.Job{Scenario: s, Strategy: broken, Seed: seed + 1, Traits: brokenTraits}); found[r.property] == "" {
					t.Errorf("seed %d: the broken lock fails for %q, want %s", seed+1, found, r.property)
				}
				if found := unforgivenIn(t, engine.Job{Scenario: s, Strategy: fixed, Seed: seed + 1, Traits: fixedTraits}); len(found) > 0 {
					t.Errorf("seed %d: the fixed lock fails for %q", seed+1, found)
				}
			}
		})
	}
}
