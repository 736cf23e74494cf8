package simtest_test

import (
	"context"
	"maps"
	"time"

	"github.com/lockchaos/simrun/sim/simtest"
)

// declaring accepts only minor defects, and the two that every plain lock has.
func declaring(lease, work time.Duration) simtest.Strategy {
	return simtest.Strategy{Like: "guarded", Lease: lease, MaxWork: work, Accept: []string{"minor", "acquire-leaves-key", "reused-token"}}
}

// renewsWithOtherToken never extends its key.
func renewsWithOtherToken(p *plain) *simtest.Methods {
	var stop context.CancelFunc
	return &simtest.Methods{
		Lock: func(ctx context.Context) error {
			err := p.lock(ctx)
			if err == nil {
				_, stop = newPlain(p.Env).renew(context.Background())
			}
			return err
		},
		Unlock: func(ctx context.Context) error {
			stop()
			return p.unlock(ctx)
		},
	}
}

// stopsAfter renews, and ends the work after a time.
func stopsAfter(limit time.Duration) func(*plain) *simtest.Methods {
	return func(p *plain) *simtest.Methods {
		do := renewing(p).Do
		return &simtest.Methods{Do: func(ctx context.Context, work func(context.Context) error) error {
			return do(ctx, func(ctx context.Context) error {
				ctx, cancel := context.WithTimeout(ctx, limit)
				defer cancel()
				return work(ctx)
			})
		}}
	}
}

func withoutTTL(p *plain) *simtest.Methods {
	p.Lease = 0
	return p.methods()
}

func init() { maps.Copy(shapes, workShapes) }

var workShapes = map[string]shape{
	"work-fits": {
		strategy: declaring(time.Minute, 10*time.Second), build: (*plain).methods,
		scenarios: "expiry last-moment gc-pause declared-work10s-lease60s", passes: true, part: true,
	},
	"work-outlasts-lease": {
		strategy: declaring(5*time.Second, 10*time.Second), build: (*plain).methods,
		scenarios: "expiry declared-work10s-lease5s", once: []string{"no-renewal: ", "^declared-work10s-lease5s$", "at least 12 s"}, never: "MaxWork",
	},
	"work-leaves-no-margin": {
		strategy: declaring(30*time.Second, 28*time.Second), build: (*plain).methods, scenarios: "expiry", once: []string{"no-renewal: "},
	},
	"work-undeclared": {
		strategy: declaring(time.Minute, 0), build: (*plain).methods,
		scenarios: "expiry", once: []string{"no-renewal: ", "MaxWork: 2 * time.Second"},
	},
	"work-fits-with-plain-delete": {
		strategy: declaring(time.Minute, time.Second), build: plainDelete,
		scenarios: "expiry gc-pause", once: []string{"unchecked-release: ", "^gc-pause$"}, never: "no-renewal",
	},
	"work-fits-with-broken-renewals": {
		strategy: declaring(time.Minute, time.Second), build: renewsWithOtherToken, scenarios: "expiry", once: []string{"no-renewal: "},
	},
	"work-outlasts-cap": {
		strategy: declaring(30*time.Second, 2*time.Minute), build: stopsAfter(57 * time.Second),
		scenarios: "declared-work120s-lease30s", once: []string{"low-cap: ", "raise the cap"},
	},
	"work-fits-cap": {
		strategy: declaring(30*time.Second, 50*time.Second), build: stopsAfter(57 * time.Second),
		scenarios: "overrun declared-work50s-lease30s", passes: true, part: true,
	},
	"lease-declared-in-minutes": {
		strategy: declaring(10*time.Minute, time.Second), build: fixed(10*time.Second, (*plain).methods),
		scenarios: "gc-pause", once: []string{"short-lease: "},
	},
	"lease-set-in-minutes": {
		strategy: declaring(2*time.Second, time.Second), build: fixed(2*time.Minute, (*plain).methods),
		scenarios: "crash", once: []string{"long-lease: "},
	},
	"lease-10m-undeclared": {
		build: fixed(10*time.Minute, (*plain).methods), scenarios: "crash-between-commands",
		once: []string{"plain_test.go:31: long-lease: ", "Lease: 10 * time.Minute"}, never: "PEXPIRE",
	},
	"no-lease": {
		strategy: simtest.Strategy{Like: "guarded", Accept: []string{"minor", "no-expiry"}}, build: withoutTTL,
		scenarios: "resurrect-evicted", passes: true, part: true, never: "90 %",
	},
}
