package simtest_test

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/strategy"
	"github.com/lockchaos/simrun/sim/internal/strategy/lockers"
	"github.com/lockchaos/simrun/sim/simtest"
)

func TestMethodsHaveReaders(t *testing.T) {
	does := func(context.Context) error { return nil }
	var l lock.Locker = &simtest.Methods{Lock: does, Unlock: does, RLock: does, RUnlock: does}
	if lacks := strategy.Lacks(l, nil, scenarios.Client{Readers: 1}); lacks != "" {
		t.Error(lacks)
	}
}

// A lock that lacks a method is refused when it is made, by the name of what is missing.
func TestMethodsMustBeComplete(t *testing.T) {
	does := func(context.Context) error { return nil }
	failed := errors.New("no connection")
	for _, tt := range []struct {
		name string
		lock lock.Locker
		err  error // of New
		want string
	}{
		{"complete", &simtest.Methods{Lock: does, Unlock: does}, nil, ""},
		{"without RUnlock", &simtest.Methods{Lock: does, Unlock: does, RLock: does}, nil, "half a read lock; "},
		{"without Unlock", &simtest.Methods{Lock: does}, nil, "without Unlock; "},
		{"without Lock", &simtest.Methods{Unlock: does}, nil, "without Lock; "},
		{"empty", &simtest.Methods{}, nil, "without Lock and Unlock; "},
		{"nil", (*simtest.Methods)(nil), nil, "nil *Methods"},
		{"nil, with an error", (*simtest.Methods)(nil), failed, "no connection"},
		{"nothing, with an error", nil, failed, "no connection"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			s := simtest.Strategy{New: func(simtest.Env) (lock.Locker, error) { return tt.lock, tt.err }}
			_, err := lockers.New(s, simtest.Env{}, 1, false)
			if tt.want == "" && err != nil || tt.want != "" && (err == nil || !strings.Contains(err.Error(), tt.want)) {
				t.Errorf("New fails with %v, want %q", err, tt.want)
			}
		})
	}
}
