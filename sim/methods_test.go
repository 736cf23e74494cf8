package sim

import (
	"context"
	"errors"
	"maps"
	"reflect"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/strategy"
	"github.com/lockchaos/simrun/sim/simtest"
)

// simrun finds a lock's features by its methods, so one that is not passed on would go untested.
func TestMethodsHaveEachMethodOfSimtest(t *testing.T) {
	signatures := func(methods any) map[string]reflect.Type {
		all := map[string]reflect.Type{}
		for m, bound := range reflect.ValueOf(methods).Methods() {
			all[m.Name] = bound.Type()
		}
		return all
	}
	if got, want := signatures(new(Methods)), signatures(new(simtest.Methods)); !maps.Equal(got, want) {
		t.Errorf("the methods are %v, want %v", got, want)
	}
}

func TestMethodsHaveReaders(t *testing.T) {
	does := func(context.Context) error { return nil }
	var l lock.Locker = &Methods{Lock: does, Unlock: does, RLock: does, RUnlock: does}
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
		{"complete", &Methods{Lock: does, Unlock: does}, nil, ""},
		{"without RUnlock", &Methods{Lock: does, Unlock: does, RLock: does}, nil, "half a read lock; "},
		{"without Unlock", &Methods{Lock: does}, nil, "without Unlock; "},
		{"without Lock", &Methods{Unlock: does}, nil, "without Lock; "},
		{"empty", &Methods{}, nil, "without Lock and Unlock; "},
		{"nil", (*Methods)(nil), nil, "nil *Methods"},
		{"nil, with an error", (*Methods)(nil), failed, "no connection"},
		{"nothing, with an error", nil, failed, "no connection"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			s := Strategy{New: func(Env) (lock.Locker, error) { return tt.lock, tt.err }}
			_, err := strategy.Strategy(s).Lock(Env{}, 1, false)
			if tt.want == "" && err != nil || tt.want != "" && (err == nil || !strings.Contains(err.Error(), tt.want)) {
				t.Errorf("New fails with %v, want %q", err, tt.want)
			}
		})
	}
}
