package virtual_test

import (
	"bytes"
	"context"
	"fmt"
	"net"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/sim/internal/strategy"
	"github.com/lockchaos/simrun/sim/internal/world/bubble"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
	"github.com/lockchaos/simrun/sim/internal/world/virtual"
)

// serveLeases answers "take NAME", "drop NAME" and "show -" with the holder, or "-".
func serveLeases(l net.Listener, now func() time.Time) {
	var mu sync.Mutex
	var holder string
	var until time.Time
	apply := func(verb, name string) string {
		mu.Lock()
		defer mu.Unlock()
		if now().After(until) || verb == "drop" && holder == name {
			holder = "-"
		}
		if verb == "take" && holder == "-" {
			holder, until = name, now().Add(30*time.Second)
		}
		return holder
	}
	for c, err := l.Accept(); err == nil; c, err = l.Accept() {
		go func() {
			var verb, name string
			if _, err := fmt.Fscanln(c, &verb, &name); err == nil {
				_, _ = fmt.Fprintln(c, apply(verb, name))
			}
			_ = c.Close()
		}()
	}
}

func askLeases(ctx context.Context, dial func(context.Context, string, string) (net.Conn, error), request string) (holder string, err error) {
	c, err := dial(ctx, "", "")
	if err != nil {
		return "", err
	}
	defer func() { _ = c.Close() }()
	_ = c.SetDeadline(time.Now().Add(time.Second))
	_, _ = fmt.Fprintln(c, request)
	_, err = fmt.Fscanln(c, &holder)
	return holder, err
}

type servedLock struct{ strategy.Env }

func (servedLock) Lost() <-chan struct{} { return nil }
func (servedLock) Fence() int64          { return 0 }

func (l servedLock) Acquire(ctx context.Context) (lock.Lease, error) {
	for ; ctx.Err() == nil; time.Sleep(time.Second) {
		if holder, _ := askLeases(ctx, l.Dial, "take "+l.Owner); holder == l.Owner {
			return l, nil
		}
	}
	return nil, ctx.Err()
}

func (l servedLock) Release(ctx context.Context) error {
	_, err := askLeases(ctx, l.Dial, "drop "+l.Owner)
	return err
}

func servedJob(t *testing.T, fault string) engine.Job {
	return engine.Job{
		Seed: 1, Record: true,
		Scenario: scenario(t, "name: x\nsummary: x\nclients: 2\nsections: 1\nwork: 10s\nfaults:\n  - "+fault+"\n"),
		Strategy: strategy.Strategy{Name: "own", Serve: serveLeases, New: func(e strategy.Env) (lock.Locker, error) { return servedLock{e}, nil }},
	}
}

func TestOwnServerFeelsFaults(t *testing.T) {
	for fault, want := range map[string]bool{
		"noop: {on: entered}":                            false,
		"redis-restart: {on: read, for: 1s, data: kept}": false,
		"redis-restart: {on: read, for: 1s, data: lost}": true,
		"clock-jump: {on: read, by: 5s}":                 false,
		"clock-jump: {on: read, by: 30s}":                true,
		"pause: {on: read, for: 40s}":                    true,
		"reply-lost: {on: command, command: TAKE}":       false,
	} {
		r := virtual.Run(bubble.In(t), servedJob(t, fault)).Report
		overlap := false
		for _, v := range r.Violations {
			overlap = overlap || v.Property == "overlap"
		}
		if overlap != want || !want && len(r.Violations) > 0 || r.Unknown != "" || len(r.Findings) > 0 {
			t.Errorf("%s: want overlap %v, got %+v", fault, want, r)
		}
	}
}

func TestOwnServerGetsEachFaultOrDoesNotApply(t *testing.T) {
	for _, spec := range chaos.Specs() {
		j := servedJob(t, spec.Name+": {on: command"+example(spec)+"}")
		j.Record = true
		out := virtual.Run(bubble.In(t), j)
		r := out.Report
		for _, e := range out.Events {
			if e.Fault != "" && (strings.Contains(e.Detail+e.Text, "Redis") || strings.Contains(e.Text, "{")) {
				t.Errorf("%s is not in the terms of this lock: %+v", spec.Name, e)
			}
		}
		if played := r.Story.NotApplicable == ""; played != j.Strategy.Info().Reaches(spec) || strings.Contains(r.Unknown, "never fired") || len(r.Findings) > 0 {
			t.Errorf("%s: %+v", spec.Name, r)
		}
		if !testneeds.IsCI() {
			continue
		}
		first, _ := recorded(t, j)
		if second, _ := recorded(t, j); !bytes.Equal(first, second) {
			t.Errorf("%s: one seed gave two histories", spec.Name)
		}
	}
}

func TestOwnServerNamesItsHolder(t *testing.T) {
	j := servedJob(t, "pause: {on: read, for: 40s}")
	j.Strategy.Holders = func(ctx context.Context, rdb *redis.Client, _ string) ([]string, error) {
		holder, err := askLeases(ctx, rdb.Options().Dialer, "show -")
		return strings.Fields(strings.Trim(holder, "-")), err
	}
	got, findings := recorded(t, j)
	for _, kind := range []string{`"locked"`, `"expired"`, `"unlocked"`} {
		if findings > 0 || !bytes.Contains(got, []byte(kind)) {
			t.Fatalf("want %s and no finding in\n%s", kind, got)
		}
	}
}

func TestOwnServerMustKeepServing(t *testing.T) {
	j := servedJob(t, "noop: {at: 1s}")
	j.Strategy.Serve = func(net.Listener, func() time.Time) {}
	if found := virtual.Run(bubble.In(t), j).Report.Findings; len(found) != 1 || !strings.Contains(found[0].Detail, "Serve returned early") {
		t.Errorf("findings: %+v", found)
	}
}
