package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"

	"github.com/lockchaos/simrun/internal/guarantee"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/sim/internal/runner/pool"
)

const (
	command = "go run ./sim/internal/suites/refute"
	// drawsOfAWorkload share one run without a fault, which shows the moments.
	drawsOfAWorkload = 5
)

// trial tries to refute guarantees.
type trial struct {
	seed        uint64
	first, runs int // the draws of each lock, from 1
	sweep       bool
	dir         string    // an absolute path
	show        io.Writer // if set, it gets the scenario and the history of each draw
	children    *pool.Pool
}

// claim names what a refutation contradicts.
type claim string

const (
	exclusion claim = "two holders"
	wait      claim = "wait"
	tightness claim = "tightness"
)

type refutation struct {
	lock, row string
	claim     claim
	evidence  string
	replay    string
}

func (r refutation) String() string {
	return fmt.Sprintf("%s: %s, %s: %s: %s", r.lock, r.row, r.claim, r.evidence, r.replay)
}

// tally is the result of one lock.
type tally struct {
	runs, fired int
	refutations []refutation
}

// check tests a lock, and tries to refute its guarantee.
func (t trial) check(ctx context.Context, lock string) (tally, error) {
	s, err := t.subjectOf(ctx, lock)
	if err != nil {
		return tally{}, err
	}
	sum, err := t.refute(ctx, s)
	if err != nil {
		return sum, err
	}
	loose, err := t.looseLimits(ctx, s)
	sum.refutations = append(sum.refutations, loose...)
	return sum, err
}

// refute runs the draws.
func (t trial) refute(ctx context.Context, s subject) (sum tally, err error) {
	rows, lock := s.rowsInTurn(), s.lock.Name
	if len(rows) == 0 {
		return sum, errors.New("no row of the guarantee promises anything")
	}
	var w workload
	var calm []history.Event
	for n := t.first; n < t.first+t.runs; n++ {
		if turn := (n - 1) / drawsOfAWorkload; n == t.first || (n-1)%drawsOfAWorkload == 0 {
			w = s.drawWorkload(newDice(t.seed, lock, "workload", turn), rows[turn%len(rows)])
			_, calm, err = t.run(ctx, lock, pool.Definition{Name: "refute", Source: w.yaml(fault{})}, w.seed)
			if err != nil || !slices.ContainsFunc(calm, isCommand) {
				return sum, fmt.Errorf("draw %d without its fault: %w", n, cmp.Or(err, errors.New("the lock sent nothing")))
			}
		}
		f := w.drawFault(newDice(t.seed, lock, "fault", n), calm)
		seen, err := t.runDraw(ctx, w, f)
		if err != nil {
			return sum, fmt.Errorf("draw %d, %s: %w", n, f.yaml, err)
		}
		if sum.runs++; seen.fired {
			sum.fired++
		}
		for _, r := range w.judge(f, seen) {
			r.replay = fmt.Sprintf("%s -lock %s -seed %d -draw %d", command, lock, t.seed, n)
			if t.sweep {
				r.replay += " -sweep"
			}
			sum.refutations = append(sum.refutations, r)
		}
	}
	return sum, nil
}

func (t trial) runDraw(ctx context.Context, w workload, f fault) (observed, error) {
	h, events, err := t.run(ctx, w.lock.Name, pool.Definition{Name: "refute", Source: w.yaml(f)}, w.seed)
	if err == nil && t.show != nil {
		var lines []byte
		lines, err = os.ReadFile(t.historyFile(w.lock.Name))
		fmt.Fprintf(t.show, "# seed %d\n%s\n%s\n", w.seed, w.yaml(f), lines)
	}
	return observe(h, events, f.length), err
}

// judge compares a run with its row.
func (w workload) judge(f fault, seen observed) (all []refutation) {
	add := func(c claim, numbers string) {
		evidence := fmt.Sprintf("%s; %v; %s", numbers, w, cmp.Or(f.yaml, "no fault"))
		all = append(all, refutation{lock: w.lock.Name, row: string(w.row.Fault), claim: c, evidence: evidence})
	}
	if f.withinLimit && seen.holders > w.permits() {
		add(exclusion, fmt.Sprintf("stated %s %v, seen %d holders", w.row.TwoHolders, guarantee.FromMS(w.row.LimitMS), seen.holders))
	}
	allowed := guarantee.FromMS(w.row.WaitMS)
	stated := allowed.String()
	if w.row.OthersWait == results.FromEnd {
		stated, allowed = fmt.Sprintf("%v + %v", f.length, allowed), f.length+allowed
	}
	if promisesWait(w.row) && seen.wait > allowed {
		add(wait, fmt.Sprintf("stated %s, seen %v (%v more) for %s until %v", stated, seen.wait, seen.wait-allowed, seen.waiter, seen.waitEnd))
	}
	return all
}

var replayPattern = regexp.MustCompile(`-scenario (\S+) .*-seed (\d+)`)

// looseLimits finds the limits for one holder that no run shows to be within a tenth of the truth.
func (t trial) looseLimits(ctx context.Context, s subject) (all []refutation, err error) {
	for _, l := range s.guarantee.Limits {
		if l.Harm != check.TwoInside || l.SafeMS <= 0 || l.Varies {
			continue
		}
		replay := replayPattern.FindStringSubmatch(l.Replay)
		if replay == nil {
			return all, fmt.Errorf("the replay %q of the limit %s lacks a scenario or a seed", l.Replay, l.Kind)
		}
		seed, _ := strconv.ParseUint(replay[2], 10, 64)
		h, events, err := t.run(ctx, s.lock.Name, pool.Definition{Name: replay[1]}, seed)
		if err != nil {
			return all, err
		}
		if holders := observe(h, events, 0).holders; holders <= s.permits() || l.BreaksMS > 1.1*l.SafeMS {
			all = append(all, refutation{
				lock: s.lock.Name, row: string(l.Kind), claim: tightness, replay: "go run ./sim/internal/suites/habits " + l.Replay,
				evidence: fmt.Sprintf("stated %v, seen %d inside at %v", guarantee.FromMS(l.SafeMS), holders, guarantee.FromMS(l.BreaksMS)),
			})
		}
	}
	return all, nil
}

func (t trial) historyFile(lock string) string { return filepath.Join(t.dir, lock, "latest.jsonl") }

// run returns the history of one run.
func (t trial) run(ctx context.Context, lock string, sc pool.Definition, seed uint64) (history.Header, []history.Event, error) {
	order := pool.Order{Scenario: sc, Strategy: lock, First: seed, Count: 1, Record: t.historyFile(lock)}
	// A run that dies must not inherit the history before it.
	err := os.RemoveAll(order.Record)
	if err == nil {
		err = t.children.Do(ctx, order, func(*pool.Outcome) bool { return true })
	}
	if err != nil {
		return history.Header{}, nil, err
	}
	return history.ReadFile(order.Record)
}
