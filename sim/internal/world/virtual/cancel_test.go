package virtual_test

import (
	"bytes"
	"fmt"
	"slices"
	"testing"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/sim/internal/strategy"
	"github.com/lockchaos/simrun/sim/internal/world/bubble"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
	"github.com/lockchaos/simrun/sim/internal/world/virtual"
)

func cancelJob(t *testing.T, client, when string) engine.Job {
	t.Helper()
	st, _ := strategy.Lookup("guarded")
	file := "name: cancel\nsummary: s\nclients: 2\nsections: 2\nwork: 50ms\nthink: 0s\nclient: %s\nfaults: [cancel: {%s}]\n"
	return engine.Job{Scenario: scenario(t, fmt.Sprintf(file, client, when)), Strategy: st, Seed: 1, Record: true}
}

func TestCancelEndsTheRunningCall(t *testing.T) {
	for when, want := range map[string]history.Kind{
		"on: waiting, after: 100us": history.Refused,
		"on: releasing":             history.Released,
		"on: read":                  history.Unfired,
	} {
		events := virtual.Run(bubble.In(t), cancelJob(t, "{depth: 1}", when)).Events
		var got []history.Kind
		for _, e := range events {
			returned := e.Kind == history.Refused || e.Kind == history.Released
			if e.Kind == history.Unfired || (returned && e.Value == history.ContextEnded) {
				got = append(got, e.Kind)
			}
		}
		if !slices.Equal(got, []history.Kind{want}) {
			t.Errorf("%s: got %v, want one %s", when, got, want)
		}
	}
}

func TestCancelAtEachCommand(t *testing.T) {
	for _, client := range []string{"{depth: 1}", "{threads: 2, context-timeout: enabled}"} {
		for nth := 1; nth <= 8; nth++ {
			j := cancelJob(t, client, fmt.Sprintf("client: A, on: command, nth: %d", nth))
			if r := virtual.Run(bubble.In(t), j).Report; len(r.Violations)+len(r.Findings) > 0 {
				t.Errorf("%s, command %d: %+v", client, nth, r)
			}
			first, _ := recorded(t, j)
			if second, _ := recorded(t, j); !bytes.Equal(first, second) {
				t.Errorf("%s, command %d: one seed gave two histories", client, nth)
			}
		}
	}
}
