package scope_test

import (
	"cmp"
	"context"
	"crypto/rand"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/strategy"
	"github.com/lockchaos/simrun/sim/internal/world/bubble"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
	"github.com/lockchaos/simrun/sim/internal/world/probe"
	"github.com/lockchaos/simrun/sim/internal/world/scope"
	"github.com/lockchaos/simrun/sim/internal/world/virtual"
	"github.com/lockchaos/simrun/sim/simtest"
)

// service is a handler with further commands. Semicolons separate them, and KEY, TOKEN and RANDOM are filled in.
type service struct{ key, before, inAcquire, ifRefused, inside, during, release, after string }

type request struct {
	service
	env   strategy.Env
	token string
}

func (r request) send(commands string) (err error) {
	fill := strings.NewReplacer("KEYS", "KEYS", "KEY", r.env.Key, "TOKEN", r.token, "RANDOM", rand.Text())
	for command := range strings.FieldsFuncSeq(commands, func(r rune) bool { return r == ';' }) {
		var words []any
		for word := range strings.FieldsSeq(fill.Replace(command)) {
			words = append(words, word)
		}
		err = r.env.Redis.Do(context.Background(), words...).Err()
	}
	return err
}

func (r request) acquire() error { return r.send(r.inAcquire + ";set " + r.key + " TOKEN nx ex 30") }

func (r request) handle(ctx context.Context, work func(context.Context) error) error {
	r.token, r.key = rand.Text(), cmp.Or(r.key, "KEY")
	if _ = r.send(r.before); r.acquire() != nil {
		_ = r.send(r.ifRefused)
		return lock.ErrNotAcquired
	}
	_ = r.send(r.inside)
	defer time.AfterFunc(10*time.Second, func() { _ = r.send(r.during) }).Stop()
	err := work(ctx)
	_ = r.send(cmp.Or(r.release, "del "+r.key) + ";" + r.after)
	return err
}

func (s service) probed(t *testing.T) engine.Job {
	t.Helper()
	st := strategy.Strategy{Name: "service", New: func(e strategy.Env) (lock.Locker, error) {
		return &simtest.Methods{Do: request{service: s, env: e}.handle}, nil
	}}
	traits := probe.Run(st, func(j engine.Job) engine.Outcome { return virtual.Run(bubble.In(t), j) })
	if traits == nil || traits.Scope == nil {
		t.Fatalf("no scope in %+v", traits)
	}
	sc, err := scenarios.Parse("x.yaml", []byte("name: x\nsummary: X.\nclients: 2\nsections: 2\nthink: 0s\nwork: 1s"))
	if err != nil {
		t.Fatal(err)
	}
	return engine.Job{Scenario: sc, Strategy: st, Traits: traits, Seed: 1, Record: true}
}

func TestEvidence(t *testing.T) {
	for name, tt := range map[string]struct {
		service
		lock, others string
		leaks        bool
	}{
		"cache":                 {service: service{before: "get cache:KEY", inside: "set cache:KEY rows"}, others: "cache:<key>"},
		"statistic":             {service: service{after: "incr KEY:runs"}, others: "<key>:runs"},
		"counter in the lock":   {service: service{inAcquire: "incr KEY:count"}, lock: "<key>:count"},
		"statistic in the lock": {service: service{inAcquire: "incr tries"}, others: "tries"},
		"in the lock's script":  {service: service{release: "eval redis.call('del',KEYS[1])redis.call('incr','turn') 1 KEY"}, lock: "turn"},
		"in another script":     {service: service{before: "eval redis.call('incr',KEYS[1]) 1 rate:KEY"}, others: "rate:<key>"},
		"queue of tokens":       {service: service{ifRefused: "rpush waiters TOKEN"}, lock: "waiters", leaks: true},
		"queue of tickets":      {service: service{ifRefused: "rpush KEY:queue RANDOM", after: "lpop KEY:queue"}, lock: "<key>:queue", leaks: true},
		"log of refusals":       {service: service{ifRefused: "rpush KEY:log busy"}, others: "<key>:log"},
		"owner":                 {service: service{inside: "set KEY:owner TOKEN"}, lock: "<key>:owner"},
		"job with the token":    {service: service{inside: "hset jobs latest TOKEN"}, others: "jobs"},
		"signal":                {service: service{ifRefused: "blpop wake 1", after: "rpush wake 1"}, lock: "wake", leaks: true},
		"other signal":          {service: service{ifRefused: "blpop mails 1"}, others: "mails"},
		"renewal of wrong key":  {service: service{key: "app:KEY", during: "expire KEY 20"}, lock: "<key>"},
		"renewal of the token":  {service: service{during: "expire TOKEN 30"}, lock: "#"},
		"session":               {service: service{during: "expire session 1800"}, others: "session"},
		"renewal of a status":   {service: service{inside: "set KEY:state on ex 30", during: "expire KEY:state 30"}, others: "<key>:state"},
		"release of wrong key":  {service: service{release: "del app:KEY"}, lock: "app:<key>"},
		"invalidation":          {service: service{after: "del cache:KEY"}, others: "cache:<key>"},
		"data in the given key": {service: service{key: "app:KEY", inside: "set KEY rows ex 300"}, others: "<key>"},
		"marker beside a prefix": {
			service: service{key: "app:KEY", inside: "set state RANDOM ex 60", release: "del state;del app:KEY"}, others: "state",
		},
	} {
		t.Run(name, func(t *testing.T) {
			j := tt.probed(t)
			if got := j.Traits.Scope; strings.Join(got.Lock, " ") != tt.lock || strings.Join(got.Service, " ") != tt.others {
				t.Errorf("got %+v, want %q for the lock and %q for the service", got, tt.lock, tt.others)
			}
			leaks := slices.ContainsFunc(virtual.Run(bubble.In(t), j).Events, func(e history.Event) bool { return e.IsLeak() })
			if leaks != tt.leaks {
				t.Errorf("leak: %v, want %v", leaks, tt.leaks)
			}
		})
	}
}

func TestRandomNamesKeepAReplayExact(t *testing.T) {
	j := service{before: "set request:RANDOM secret", inside: "get KEY", after: "get KEY"}.probed(t)
	if left := j.Traits.Scope.Left; !slices.Equal(left, []string{"request:#"}) {
		t.Errorf("the note has %q", left)
	}
	events := virtual.Run(bubble.In(t), j).Events
	if !slices.Equal(events, virtual.Run(bubble.In(t), j).Events) {
		t.Error("two runs differ")
	}
	var facts []string
	for _, e := range events {
		facts = append(facts, strings.Join([]string{string(e.Kind), e.Detail, e.Keys, e.Result}, " "))
	}
	for _, want := range []string{"other-command set 2 status", "other-command set 3 status", "command set 1 nil", "command get 1 token", "command del 1 positive"} {
		if !slices.Contains(facts, want) {
			t.Errorf("the history lacks %q", want)
		}
	}
}

func TestCommandsWithoutAKeyFollowTheirConnection(t *testing.T) {
	c := scope.NewClassifier(&history.Scope{}, scope.Keys{Given: "k", Watched: []string{"k"}})
	var conn scope.Connection
	const sent = "-multi,-incr n,-exec,-wait 1 0,+watch k,+multi,+del k,-incr n,+exec,+wait 1 0,-watch n,-multi,-exec,+time,-dbsize,+get k:unseen"
	for i, command := range strings.Split(sent, ",") {
		words := strings.Fields(command[1:])
		if got := c.IsLockRequest(&conn, words[0], words[1:]); got != (command[0] == '+') {
			t.Errorf("command %d, %s: got %v", i, command, got)
		}
	}
}
