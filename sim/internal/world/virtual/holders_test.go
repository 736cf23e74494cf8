package virtual_test

import (
	"context"
	"errors"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/redis/go-redis/v9"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/sim/internal/strategy"
	"github.com/lockchaos/simrun/sim/internal/world/bubble"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
	"github.com/lockchaos/simrun/sim/internal/world/virtual"
)

// stampHolders reads the value of a lock that is taken by stampTake: "UNTIL CLIENT:TRY".
func stampHolders(ctx context.Context, rdb *redis.Client, key string) ([]string, error) {
	value, err := rdb.Get(ctx, key).Result()
	if err != nil {
		return nil, err
	}
	now, err := rdb.Time(ctx).Result()
	until, token, _ := strings.Cut(value, " ")
	if ms, _ := strconv.ParseInt(until, 10, 64); err != nil || ms <= now.UnixMilli() {
		return nil, err
	}
	client, _, _ := strings.Cut(token, ":")
	return []string{client}, nil
}

func stamped(drop string, unaware bool) strategy.Strategy {
	l := inScripts(stampTake, drop, unaware)
	return strategy.Strategy{
		Name: "own", New: func(e strategy.Env) (lock.Locker, error) { return l(e), nil },
		Keeps: func(key string) []string { return []string{key} }, Holders: stampHolders,
	}
}

// Where the strategy says who holds, more is judged than who is inside.
func TestHoldersShowWhatSectionsDoNot(t *testing.T) {
	anybodys := `return redis.call('del',KEYS[1])`
	if found := unforgivenOf(t, builtin(t, "expiry"), 1, stamped(anybodys, true)); found["foreign-release"] == "" {
		t.Errorf("a release of another's lock is none, but %q", found)
	}
	for _, name := range testneeds.AllInCI(t, 6, hard) {
		if found := unforgivenOf(t, builtin(t, name), 1, stamped(stampDrop, false)); len(found) > 0 {
			t.Errorf("%s: %q", name, found)
		}
	}
}

// To ask who holds takes no virtual time and changes nothing: the clients do the same at the
// same time, and a lock whose key says so is seen to be taken and released by the same.
func TestAskingWhoHoldsChangesNothing(t *testing.T) {
	st := strategy.Strategy{Name: "own", New: func(e strategy.Env) (lock.Locker, error) { return &polling{e: e}, nil }}
	run := func() (events []history.Event) {
		for _, e := range virtual.Run(bubble.In(t), engine.Job{Scenario: builtin(t, "flash-sale"), Strategy: st, Seed: 1, Record: true}).Events {
			if e.Kind == history.Locked {
				e.Dur = 0 // nobody tells how long
			}
			events = append(events, e)
		}
		return events
	}
	want := run()
	st.Holders = func(ctx context.Context, rdb *redis.Client, key string) ([]string, error) {
		token, err := rdb.Get(ctx, key).Result()
		return []string{strings.TrimRight(token, "0123456789")}, err
	}
	if diff := cmp.Diff(want, run()); diff != "" {
		t.Errorf("(-by the key +as told):\n%s", diff)
	}
}

// What cannot be told, or is no client's name, leaves a run without evidence, and says why.
func TestHoldersThatFail(t *testing.T) {
	for want, answer := range map[string]func() ([]string, error){
		"out of order": func() ([]string, error) { return nil, errors.New("out of order") },
		`named "A1"`:   func() ([]string, error) { return []string{"A1"}, nil },
	} {
		st := stamped(stampDrop, false)
		st.Holders = func(context.Context, *redis.Client, string) ([]string, error) { return answer() }
		r := virtual.Run(bubble.In(t), engine.Job{Scenario: scenario(t, quiet), Strategy: st, Seed: 1}).Report
		if !strings.Contains(r.Unknown, want) || len(r.Violations) > 0 || !slices.ContainsFunc(r.Findings, func(f check.Finding) bool { return f.Class == check.Unwatched }) {
			t.Errorf("%s: %+v", want, r)
		}
	}
}

// A seed gives one history, also where holders are asked for again and again.
func TestToldHistoriesReplay(t *testing.T) {
	for _, name := range testneeds.AllInCI(t, 3, []string{"partition", "gc-pause", "crash"}) {
		for seed := uint64(1); seed <= testneeds.Size[uint64](1, 3); seed++ {
			job := engine.Job{Scenario: builtin(t, name), Strategy: stamped(stampDrop, false), Seed: seed, Record: true}
			if diff := cmp.Diff(virtual.Run(bubble.In(t), job).Events, virtual.Run(bubble.In(t), job).Events); diff != "" {
				t.Errorf("%s, seed %d (-first +second):\n%s", name, seed, diff)
			}
		}
	}
}
