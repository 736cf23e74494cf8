//go:build ci

package main

import (
	"bytes"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/internal/guarantee"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/runner/pool"
)

// runCopy runs a file with a built-in scenario under a name.
func runCopy(t *testing.T, children *pool.Pool, lock, scenario, name string) (got *pool.Outcome, events []history.Event) {
	t.Helper()
	source := bytes.Replace(scenarios.Text(scenario), []byte("name: "+scenario), []byte("name: "+name), 1)
	request := pool.Order{
		Scenario: pool.Definition{Name: name, File: "copy.yaml", Source: source},
		Strategy: lock, First: 1, Count: 1, KeepRests: true, Record: filepath.Join(t.TempDir(), "history.jsonl"),
	}
	err := children.Do(t.Context(), request, func(one *pool.Outcome) bool {
		got = one
		return true
	})
	if err == nil {
		_, events, err = history.ReadFile(request.Record)
	}
	if err != nil {
		t.Fatal(err)
	}
	return got, events
}

// reusesToken fails late-release only if that is fitted to its timeout.
const reusesToken = "own-timeout/0s-10s-owner-as-token"

func TestANameDoesNotChangeARun(t *testing.T) {
	children := newPool(t)
	generated := []string{"sweep-long", guarantee.Case{Kind: guarantee.Crash, At: time.Second, Work: 2 * time.Second, Lease: time.Hour}.Name()}
	for _, lock := range []string{"watchdog", reusesToken, "quorum/sound"} {
		t.Run(lock, func(t *testing.T) {
			for _, name := range testneeds.Sample(t, 12, append(scenarios.Names(), generated...)) {
				_, original := runCopy(t, children, lock, name, name)
				_, renamed := runCopy(t, children, lock, name, "renamed")
				if !slices.EqualFunc(original, renamed, history.Event.Same) {
					t.Errorf("a copy of %s has other events under another name", name)
				}
			}
		})
	}
}

func TestARenamedLateReleaseCatchesAReusedToken(t *testing.T) {
	if got, _ := runCopy(t, newPool(t), reusesToken, "late-release", "renamed"); got.Breaches["overlap"].Count == 0 {
		t.Error("there were never two holders")
	}
}
