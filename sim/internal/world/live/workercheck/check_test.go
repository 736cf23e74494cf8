//go:build unix

package workercheck

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/internal/redis/redisserver"
	"github.com/lockchaos/simrun/sim/internal/world/live/worker"
)

// brokenEnv selects how the test binary breaks the protocol as a worker.
const brokenEnv = "SIMRUN_TEST_BROKEN"

// change replaces what it matches in each line.
type change struct{ match, by string }

// breach is simrun's own worker with one thing that it does wrong.
type breach struct {
	begins     func()
	ask, reply change
	rule, says string // what must be found
}

var breaches = map[string]breach{
	"prints a banner": {
		begins: func() { fmt.Println("MyLock 1.0, the best of locks") },
		rule:   start, says: "print to the standard error",
	},
	"releases what it does not hold": {
		reply: change{`"ok":false,"error":"not held"`, `"ok":true`},
		rule:  "second release", says: `answer "ok":false,"error":"not held"`,
	},
	"does no work": {
		ask:  change{`"ms":\d+`, `"ms":1`},
		rule: "work", says: `spend "ms" milliseconds`,
	},
	"locks a key of its own": {
		ask:  change{`"key":"`, `"key":"mutex:`},
		rule: acquire, says: `answer start with "lock":{"keys":["mutex:worker-check:`,
	},
	"leaves a daemon": {
		begins: func() {
			c := exec.Command("sleep", "1000")
			c.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
			if err := c.Start(); err != nil {
				panic(err)
			}
		},
		rule: "processes", says: "went on after the worker had ended",
	},
}

// TestMain lets the test binary serve as a worker, and as an embedded Redis.
func TestMain(m *testing.M) {
	if redisserver.IsHost(os.Args[1:]) {
		redisserver.RunHost()
	}
	if !worker.Is() {
		// With the race detector a process lingers for a second at its end, as long as the
		// protocol lets a worker.
		_ = os.Setenv("GORACE", "atexit_sleep_ms=0")
		os.Exit(m.Run())
	}
	b, ok := breaches[os.Getenv(brokenEnv)]
	if lock := os.Getenv(brokenEnv); strings.HasPrefix(lock, "{") {
		b, ok = breach{ask: change{`"key":"[^"]*"`, `"key":"mutex"`}, reply: change{`^{"id":1,`, `{"id":1,"lock":` + lock + ","}}, true
	}
	if !ok {
		worker.Run()
	}
	if b.begins != nil {
		b.begins()
	}
	in, asked := io.Pipe()
	replies, out := io.Pipe()
	go b.ask.copy(asked, os.Stdin)
	done := make(chan struct{})
	go func() {
		b.reply.copy(os.Stdout, replies)
		close(done)
	}()
	code := worker.Main(in, out, os.Stderr)
	_ = out.Close()
	<-done
	os.Exit(code)
}

// copy copies changed lines, and closes to at the end of them.
func (c change) copy(to io.WriteCloser, from io.Reader) {
	defer to.Close()
	match := regexp.MustCompile(c.match)
	for lines := bufio.NewScanner(from); lines.Scan(); {
		line := lines.Text()
		if c.match != "" {
			line = match.ReplaceAllString(line, c.by)
		}
		fmt.Fprintln(to, line)
	}
}

// self is the test binary as a worker that does something wrong, or nothing.
func self(t *testing.T, breach string) worker.Command {
	t.Helper()
	c, err := worker.Self()
	if err != nil {
		t.Fatal(err)
	}
	c.Env = append(c.Env, brokenEnv+"="+breach)
	return c
}

// check returns what is found about each rule.
func check(t *testing.T, c worker.Command, strategy string) map[string]Finding {
	t.Helper()
	found := map[string]Finding{}
	testneeds.Undisturbed(t, func() (disturbance string) {
		clear(found)
		err := Run(t.Context(), Options{Command: c, Strategy: strategy, Redis: redisserver.Miniredis}, func(f Finding) {
			if found[f.Name] = f; strings.HasPrefix(f.Text, errBusy.Error()) {
				disturbance = f.Text
			}
		})
		if err != nil {
			t.Fatal(err)
		}
		return disturbance
	})
	if len(found) != len(rules) {
		t.Errorf("%d findings about %d rules", len(found), len(rules))
	}
	return found
}

func TestAWorkerThatKeepsTheProtocol(t *testing.T) {
	tests := []struct {
		name, strategy string
		command        func(t *testing.T) worker.Command
		offers         map[string]bool
	}{
		{"simrun, watchdog", "watchdog", func(t *testing.T) worker.Command { return self(t, "") }, map[string]bool{"lost lease": true, "version 2": true}},
		{"simrun, fenced", "fenced", func(t *testing.T) worker.Command { return self(t, "") }, map[string]bool{"fencing tokens": true, "lost lease": true, "version 2": true}},
		{"Python", "token", func(t *testing.T) worker.Command {
			return worker.Command{Path: testneeds.Python(t), Args: []string{"../../../../../examples/workers/python/worker.py"}}
		}, nil},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			if tt.strategy != "fenced" {
				testneeds.InCI(t)
			}
			t.Parallel()
			for name, f := range check(t, tt.command(t), tt.strategy) {
				optional := name == "fencing tokens" || name == "lost lease" || name == "version 2"
				want := Right
				if optional && !tt.offers[name] {
					want = NotOffered
				}
				if f.Result != want {
					t.Errorf("%s %s: %s; want %s", f.Result, name, f.Text, want)
				}
			}
		})
	}
}

func TestAWorkerThatBreaksTheProtocol(t *testing.T) {
	for name, b := range breaches {
		t.Run(name, func(t *testing.T) {
			if b.rule != start {
				testneeds.InCI(t)
			}
			t.Parallel()
			found := check(t, self(t, name), "token")
			if f := found[b.rule]; f.Result != Wrong || !strings.Contains(f.Text, b.says) {
				t.Errorf("%s %s: %s; want %s with %q", f.Result, b.rule, f.Text, Wrong, b.says)
			}
			for other, f := range found {
				if f.Result == Wrong && other != b.rule && b.rule != start {
					t.Errorf("%s is blamed, too: %s", other, f.Text)
				}
			}
		})
	}
}

func newTestBench(t *testing.T, breach string) *bench {
	t.Helper()
	s, err := redisserver.Open(t.Context(), redisserver.Miniredis, redisserver.Options{})
	if err != nil {
		t.Fatal(err)
	}
	b := newBench(t.Context(), Options{Command: self(t, breach), Strategy: "token"}, s)
	t.Cleanup(func() {
		b.close()
		_ = s.Close()
	})
	return b
}

// The worker locks "mutex", whatever key it is given.
func TestADeclarationIsChecked(t *testing.T) {
	for lock, want := range map[string]string{
		`{"keys":["mutex"]}`:   "<nil>",
		`{"by_sections":true}`: "<nil>",
		`{"keys":["mutex"],"holders":"return {redis.call('get',KEYS[1]) and 'A1' or nil}"}`: "<nil>",
		`{"keys":["other"]}`:      `has no key "other"`,
		`{"holders":"return {}"}`: "the script returns []",
		`{"key":"mutex"}`:         `unknown key "key"; its fields are keys,`,
		`{"keys":["a","a"]}`:      "repeated name",
	} {
		b := newTestBench(t, lock)
		err := b.try(rule{try: tryAcquire})
		if err == nil {
			err = b.try(rule{try: tryRelease})
		}
		if !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%s: got %v, want %s", lock, err, want)
		}
	}
}

func TestABusyMachineIsNotHeldAgainstTheWorker(t *testing.T) {
	b, wrong := newTestBench(t, ""), errors.New("wrong")
	for name, tt := range map[string]struct {
		err      error
		starved  time.Duration
		failures int
		want     error
	}{
		"a timeout on an idle machine":    {timed{wrong}, 0, 1, wrong},
		"one timeout on a busy machine":   {timed{wrong}, patient, 1, nil},
		"a machine that stays busy":       {timed{wrong}, patient, attempts, errBusy},
		"a mistake on a busy machine":     {wrong, patient, 1, wrong},
		"a lease that ran out meanwhile":  {wrong, lease, 1, nil},
		"a broken line on a busy machine": {worker.ErrProtocol, lease, 1, worker.ErrProtocol},
	} {
		err := b.try(rule{try: func(b *bench) error {
			if tt.failures--; tt.failures < 0 {
				return nil
			}
			b.starved.Add(int64(tt.starved))
			return tt.err
		}})
		if !errors.Is(err, tt.want) {
			t.Errorf("%s: got %v, want %v", name, err, tt.want)
		}
	}
}
