//go:build ci

package main

import (
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/reports"
	"github.com/lockchaos/simrun/sim"
)

// histories returns the events of several seeds.
func histories(t *testing.T, scenario, lock string) (all [][]reports.Event) {
	for seed := range size(1, 5) {
		var out strings.Builder
		dir := t.TempDir()
		code := sim.Main([]string{scenario + ".yaml", "-strategy", lock, "-seed", strconv.Itoa(seed + 1), "-q", "-out", dir}, &out, &out)
		_, events, err := reports.ReadHistory(filepath.Join(dir, scenario, lock, "history.jsonl"))
		if code != 0 || err != nil {
			t.Fatalf("exit code %d, %v\n%s", code, err, &out)
		}
		all = append(all, events)
	}
	return all
}

// lostSales plays a run's reads and writes on a store, and counts the sales that the stock does not
// show. With checkAndSet, a read leaves the holder's unique token, and a write needs that token.
func lostSales(events []reports.Event, checkAndSet bool) (sold, lost int) {
	type token struct {
		client  string
		section int
	}
	var last token
	stock, read := 0, map[token]int{}
	for _, e := range events {
		switch own := (token{e.Client, e.Section}); {
		case e.Kind == "read":
			last, read[own] = own, stock
		case e.Kind == "wrote" && (!checkAndSet || own == last):
			stock = read[own] - 1
			sold++
		}
	}
	return sold, sold + stock
}

// antirez: a unique token protects the data too, if the store does check-and-set.
func TestCheckAndSet(t *testing.T) {
	for _, scenario := range []string{"pause", "slow-write", "jump", "restart"} {
		for _, events := range histories(t, scenario, "redlock") {
			if _, lost := lostSales(events, false); lost == 0 {
				t.Errorf("%s: a plain store loses no sale", scenario)
			}
			if sold, lost := lostSales(events, true); sold == 0 || lost != 0 {
				t.Errorf("%s: with check-and-set, %d sold and %d lost", scenario, sold, lost)
			}
		}
	}
}

// antirez: holders need not reach the store in the order of their tokens.
func TestTokenOrder(t *testing.T) {
	for _, events := range histories(t, "order", "fenced") {
		var tokens []int64
		for _, e := range events {
			if e.Kind == "read" {
				tokens = append(tokens, e.Fence)
			}
		}
		if len(tokens) < 2 || tokens[0] <= tokens[1] {
			t.Errorf("the store saw the tokens %v, want the newer one first", tokens)
		}
	}
}
