//go:build ci

package main

import (
	"fmt"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/sim/internal/runner/pool"
)

var neighbourCases = []struct{ lock, where, want string }{
	{"channel-of-its-own", "keys", ""},
	{"channel-of-its-own", "database", ""},
	{"channel-of-key", "keys", ""},
	{"channel-of-key", "database", "crossed-grant"},
	{"channel-of-database", "keys", "crossed-grant"},
	{"channel-of-database", "database", ""},
	{"fixed-key", "keys", "keep each other out"},
	{"fixed-key", "database", ""},
	{"fixed-database", "database", "does not use the database"},
	{"fixed-database-release-panics", "database", "does not use the database"},
	{"fixed-database-refusal-panics", "database", "does not use the database"},
	{"admits-all", "keys", "enters-without-grant"},
	{"admits-all", "database", "enters-without-grant"},
	{"fixed-key-admits-all", "keys", "keep each other out"},
	{"fixed-database-admits-all", "database", "does not use the database"},
	{"refusal-panics", "database", "panic"},
	{"grant-panics", "database", "panic"},
	{"fenced", "keys", ""},
	{"fenced", "database", ""},
	{"fair", "keys", ""},
	{"fair", "database", ""},
}

// The engine decides from earlier runs whether a lock can have neighbours.
func TestNeighbours(t *testing.T) {
	children := newPool(t)
	for _, c := range neighbourCases {
		got := ""
		for seed := range uint64(3) {
			source := "name: case\nsummary: A case.\n" + "clients: 3\nsections: 3\nwork: 2ms..20ms\nthink: 0s..5ms\nwait: 10s\nclient: {neighbours: " + c.where + "}"
			r, err := children.Run(t.Context(), pool.Trial{Source: []byte(source), Strategy: c.lock, Seed: seed + 1})
			if err != nil {
				t.Fatal(err)
			}
			if got += r.Unknown; len(r.Breaches) > 0 {
				got += fmt.Sprint(r.Violations, r.Breaches)
			}
		}
		if !strings.Contains(got, c.want) || (c.want == "" && got != "") {
			t.Errorf("%s with neighbours: %s: got %q, want %q", c.lock, c.where, got, c.want)
		}
	}
}
