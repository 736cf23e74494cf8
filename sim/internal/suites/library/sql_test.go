//go:build ci

package library

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/strategy"
	"github.com/lockchaos/simrun/sim/internal/world/bubble"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
	"github.com/lockchaos/simrun/sim/internal/world/virtual"
)

// The SQL of the manual does in a real database what the simulated store does.
func TestFencingSQL(t *testing.T) {
	recipe := fencingSQL(t)
	strict := []string{recipe[0], strings.Replace(recipe[1], "<=", "<", 1), recipe[2]}
	writesOnly := []string{
		recipe[0],
		"SELECT amount FROM stock WHERE id = 42",
		"UPDATE stock SET amount = :amount, fence = :token WHERE id = 42 AND fence <= :token",
	}
	for _, tt := range []struct {
		name, scenario string
		sql            []string
		lost           int64
		simulated      bool // the scenario has this store
	}{
		{"a pause", "pause-before-write", recipe, 0, true},
		{"a late write", "delayed-write", recipe, 0, true},
		{"tokens only in writes", "unfenced-read", writesOnly, 1, true},
		{"one token twice", "failover", recipe, 1, true},
		{"one token twice, read with <", "failover", strict, 0, false},
	} {
		t.Run(tt.name, func(t *testing.T) {
			s, err := scenarios.Load(tt.scenario)
			if err != nil {
				t.Fatal(err)
			}
			fenced, _ := strategy.Lookup("fenced")
			for seed := range testneeds.Size[uint64](1, 10) {
				out := virtual.Run(bubble.In(t), engine.Job{Scenario: s, Strategy: fenced, Seed: seed + 1, Record: true})
				steps, want := storeSteps(out.Events)
				got := playOnSQLite(t, tt.sql, s.Stock, steps)
				if lost := got.sold - (s.Stock - got.left); lost != tt.lost || got.sold == 0 {
					t.Errorf("seed %d: %d of %d sales are lost, want %d", seed+1, lost, got.sold, tt.lost)
				}
				if tt.simulated && got != want {
					t.Errorf("seed %d: SQLite has %+v, and the simulated store %+v", seed+1, got, want)
				}
			}
		})
	}
}

// fencingSQL returns the manual's three statements: create, read and write.
func fencingSQL(t *testing.T) []string {
	page, err := os.ReadFile("../../../../docs/choosing.md")
	if err != nil {
		t.Fatal(err)
	}
	_, block, _ := strings.Cut(string(page), "```sql\n")
	block, _, _ = strings.Cut(block, ";\n```")
	statements := strings.Split(block, ";\n")
	if len(statements) != 3 {
		t.Fatalf("docs/choosing.md has the statements %q, want three", statements)
	}
	return statements
}

type storeStep struct {
	Holder string
	Token  int64
	Write  bool
}

type sales struct{ sold, left int64 }

// storeSteps returns the requests that reached the simulated store, and their result.
func storeSteps(events []history.Event) (steps []storeStep, result sales) {
	for _, e := range events {
		if e.Kind == history.Read || e.Kind == history.Wrote || e.Kind == history.Rejected {
			steps = append(steps, storeStep{fmt.Sprint(e.Client, "/", e.Section), e.Fence, e.Kind != history.Read})
		}
		if e.Kind == history.Wrote {
			result = sales{result.sold + 1, e.Value}
		}
	}
	return steps, result
}

// playOnSQLite uses Python's SQLite, so that simrun's users need no SQL driver.
func playOnSQLite(t *testing.T, sql []string, stock int64, steps []storeStep) (got sales) {
	python := testneeds.Program(t, "python3")
	if exec.CommandContext(t.Context(), python, "-c", "import sqlite3; assert sqlite3.sqlite_version_info >= (3, 35)").Run() != nil {
		testneeds.Missing(t, "Python has no SQLite with RETURNING")
	}
	job, err := json.Marshal(map[string]any{"SQL": sql, "Stock": stock, "Steps": steps})
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.CommandContext(t.Context(), python, "testdata/store.py")
	cmd.Stdin = bytes.NewReader(job)
	out, err := cmd.CombinedOutput()
	if err == nil {
		_, err = fmt.Sscan(string(out), &got.sold, &got.left)
	}
	if err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	return got
}
