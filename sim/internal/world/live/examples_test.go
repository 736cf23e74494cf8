package live_test

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/strategy"
	"github.com/lockchaos/simrun/sim/internal/world/bubble"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
	"github.com/lockchaos/simrun/sim/internal/world/virtual"
)

// counting is a reentrant lock with at most one flaw. It is its own lease.
type counting struct {
	strategy.Env
	flaw, token string
}

const (
	countUp = `if redis.call('exists',KEYS[1])==1 and redis.call('hexists',KEYS[1],ARGV[1])==0 then return 0 end
redis.call('hincrby',KEYS[1],ARGV[1],1) return redis.call('pexpire',KEYS[1],ARGV[2])`
	countDown = `if redis.call('hexists',KEYS[1],ARGV[1])==0 then return 0 end
if redis.call('hincrby',KEYS[1],ARGV[1],-1)==0 then redis.call('del',KEYS[1]) end return 1`
)

func init() { // the workers need the locks, too
	for _, flaw := range []string{"sound", "name-as-token", "time-as-token", "reads-replica", "forgets-token"} {
		strategy.Register(strategy.Strategy{Name: flaw, OnRequest: true, New: func(e strategy.Env) (lock.Locker, error) {
			return &counting{Env: e, flaw: flaw}, nil
		}})
	}
}

func (c *counting) Acquire(ctx context.Context) (lock.Lease, error) {
	flawed := map[string]string{"name-as-token": c.Owner, "time-as-token": fmt.Sprint(time.Now().UnixMicro())}
	c.token = cmp.Or(flawed[c.flaw], rand.Text())
	for ; ; time.Sleep(c.Lease / 60) {
		if won, err := c.Redis.Eval(ctx, countUp, []string{c.Key}, c.token, c.Lease.Milliseconds()).Bool(); won || err != nil {
			return c, err
		}
	}
}

func (c *counting) Release(ctx context.Context) error {
	held, err := c.Redis.Eval(ctx, countDown, []string{c.Key}, c.token).Bool()
	if c.flaw == "forgets-token" {
		c.token = ""
	}
	if err == nil && !held {
		return lock.ErrNotHeld
	}
	return err
}

func (c *counting) Held(ctx context.Context) (bool, error) {
	if c.flaw != "reads-replica" {
		return c.Redis.HExists(ctx, c.Key, c.token).Result()
	}
	if c.Replica != c.Redis && !redis.HasErrorPrefix(c.Replica.Del(ctx, "other").Err(), "READONLY") {
		return false, errors.New("the replica took a write")
	}
	return c.Replica.HExists(ctx, c.Key, c.token).Result()
}

func (*counting) Lost() <-chan struct{} { return nil }
func (*counting) Fence() int64          { return 0 }

// examples are the files of examples/scenarios.
var examples = []struct {
	name, flawed, property, mended string
	harmless                       func(*scenarios.Scenario) // makes the flaw harmless
}{
	{"restart", "name-as-token", "orphan", "sound", func(s *scenarios.Scenario) { s.Client.RestartRenames = true }},
	{"stale-replica", "reads-replica", "false-hold", "sound", func(s *scenarios.Scenario) { s.ReplicaLag = time.Second }},
	{"forced-lock", "naive", "foreign-release", "token", func(s *scenarios.Scenario) { s.Faults = nil }},
	{"late-commit", "guarded", "stale-write", "fenced", func(s *scenarios.Scenario) { s.Client.LateCommit.Max = 0 }},
	{"same-instant", "time-as-token", "overlap", "sound", func(s *scenarios.Scenario) { s.Client.AskEvery = 0 }},
	{"second-release", "forgets-token", "orphan", "sound", func(s *scenarios.Scenario) { s.Faults = nil }},
}

func exampleFile(name string) string { return "../../../../examples/scenarios/" + name + ".yaml" }

// shows checks that a run violates the property, or nothing if that is empty.
func shows(t *testing.T, out engine.Outcome, property string) {
	t.Helper()
	r := out.Report
	found := slices.ContainsFunc(r.Violations, func(v check.Violation) bool { return v.Property == property || property == "" })
	if found != (property != "") || r.Unknown != "" || len(r.Findings) > 0 {
		t.Errorf("%s: want %q, got violations %v, unknown %q, findings %v", out.Header.Strategy, property, r.Violations, r.Unknown, r.Findings)
	}
}

func TestExamplesInVirtualTime(t *testing.T) {
	for _, tt := range examples {
		t.Run(tt.name, func(t *testing.T) {
			s, err := scenarios.Load(exampleFile(tt.name))
			if err != nil {
				t.Fatal(err)
			}
			run := func(name string) engine.Outcome {
				st, _ := strategy.Lookup(name)
				return virtual.Run(bubble.In(t), engine.Job{Scenario: s, Strategy: st, Seed: 1, Record: true})
			}
			flawed := run(tt.flawed)
			shows(t, flawed, tt.property)
			if !slices.EqualFunc(flawed.Events, run(tt.flawed).Events, history.Event.Same) {
				t.Error("the replay differs")
			}
			shows(t, run(tt.mended), "")
			tt.harmless(s)
			shows(t, run(tt.flawed), "")
		})
	}
}
