package pool

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/lockchaos/simrun/internal/base/limits"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/sim/internal/strategy"
	"github.com/lockchaos/simrun/sim/internal/world/bubble"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
)

// guardedLock is no built-in lock, so a child guards the real files while it runs.
const guardedLock = "own"

// TestMain lets the test binary serve as its own child. Its runs are empty, except for the seeds of [stalls].
func TestMain(m *testing.M) {
	Simulate = func(h bubble.Host, j engine.Job) engine.Outcome {
		if stall := stalls[j.Seed]; stall != nil {
			return stall(h)
		}
		return engine.Outcome{}
	}
	if IsChild() {
		naive, _ := strategy.Lookup("naive")
		strategy.Register(strategy.Strategy{Name: guardedLock, New: naive.New})
		Child()
	}
	os.Exit(m.Run())
}

func seeds(first uint64, count int) Order {
	return Order{Scenario: Definition{Name: "expiry"}, Strategy: "naive", First: first, Count: count}
}

func TestPoolKeepsOnlyHealthyChildren(t *testing.T) {
	started := 0
	p := New(Options{Recycle: 9, Start: func() (*exec.Cmd, error) { started++; return thisProgram() }})
	defer p.Close()
	for i, tt := range []struct{ runs, started int }{
		{3, 1}, {3, 1}, {3, 1},
		{3, 2}, // the first child has had its nine seeds
		{1, 2},
		{3, 3}, // the second child was left in the middle of an order
	} {
		runs := 0
		err := p.Do(t.Context(), seeds(1, 3), func(got *Outcome) bool {
			if runs++; got.Seed != uint64(runs) || got.Unknown != "" || len(got.Findings) > 0 {
				t.Errorf("order %d, run %d: %+v", i, runs, got)
			}
			return runs < tt.runs
		})
		if err != nil || runs != tt.runs || started != tt.started {
			t.Fatalf("order %d: %d runs, %d children, %v; want %+v", i, runs, started, err, tt)
		}
	}
	child := p.idle[0].child
	p.Close()
	if child.Ended() == nil {
		t.Error("a child outlives its pool")
	}
}

func TestOutputOfAChildBesideItsRepliesIsKept(t *testing.T) {
	p := newProcess(time.Second)
	long, mark := strings.Repeat("x", 100<<10), replyMark+p.signature+" "
	said := "a log line\n\n" + mark + `{"sections":3}` + "\n" + long + "\n\n" + mark + `{"hello":1}` + "\nthe end"
	go p.read(strings.NewReader(said))
	var got []reply
	for r := range p.replies {
		got = append(got, r)
	}
	if len(got) != 2 || got[0].Sections != 3 || got[1].Hello != 1 {
		t.Errorf("replies: %+v", got)
	}
	kept := p.stderr.String()
	if !strings.HasPrefix(kept, "a log line\nxxx") || !strings.HasSuffix(kept, "xxx\nthe end") || strings.Contains(kept, replyMark) {
		t.Errorf("kept %.40q … %q", kept, kept[len(kept)-20:])
	}
}

func TestALongCrashAfterMuchOutputKeepsItsCause(t *testing.T) {
	logs := strings.Repeat("a log line\n", 200_000)
	dump := strings.Repeat("\ngoroutine 7 [select]:\nmain.wait()\n\t/app/lock.go:9 +0x1\n", 1000)
	for cause, class := range map[string]string{
		"runtime: goroutine stack exceeds its limit": classPanic,
		"fatal error: concurrent map writes":         classPanic,
		"fatal error: runtime: out of memory":        check.Memory,
	} {
		p := newProcess(time.Second)
		_, _ = p.stderr.Write([]byte(logs + cause + "\n" + dump))
		if f := crash(p.stderr.String(), "exit status 2"); f.Detail != cause || f.Class != class {
			t.Errorf("%s gives %s: %s", cause, f.Class, f.Detail)
		}
	}
}

// Whatever has the mark and is not the child's own line is forged: of another sign, torn,
// or without an end.
func TestAForgedReplyIsOne(t *testing.T) {
	for name, line := range map[string]string{
		"without a sign": replyMark + `{"hello":1}`,
		"another sign":   replyMark + `X {"hello":1}`,
		"torn":           replyMark + `SIGN {"hello":`,
		"endless":        replyMark + strings.Repeat("x", limits.Reply+1),
	} {
		t.Run(name, func(t *testing.T) {
			p := newProcess(time.Minute)
			go p.read(strings.NewReader(strings.Replace(line, "SIGN", p.signature, 1) + "\n"))
			if _, err := p.receive(t.Context()); !errors.Is(err, errForged) {
				t.Errorf("error is %v", err)
			}
			for range p.replies { // what follows
			}
		})
	}
}

func TestAChildEndsWithItsParentWhateverItDoes(t *testing.T) {
	p, err := New(Options{Stall: time.Hour, Silence: time.Hour}).take(t.Context(), "", true)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(p.child.End)
	p.send(request{Seeds: new(seeds(99, 2))})
	if r, err := p.receive(t.Context()); err != nil || r.Outcome == nil || r.Outcome.Seed != 99 {
		t.Fatalf("%+v, %v", r, err)
	}
	if exit := p.end().Status; exit != "exit status 0" {
		t.Errorf("at the end of its input a child ends with %s", exit)
	}
}

func TestAChildSendsOnlyNewAndWholeHistories(t *testing.T) {
	original := Simulate
	t.Cleanup(func() { Simulate = original })
	o := Order{Proofs: &Proofs{}}
	overlap := map[string]results.Breach{"overlap": {}}
	for i, tt := range []struct {
		run    verdict.Run
		events int
		sent   bool
	}{
		{verdict.Run{Unknown: "too few sections"}, 1, true},
		{verdict.Run{}, 1, true},
		{verdict.Run{}, 1, false},
		{verdict.Run{Explained: overlap}, maxEvents + 5, false},
		{verdict.Run{Explained: overlap}, 1, true},
		{verdict.Run{Explained: overlap}, 1, false},
	} {
		Simulate = func(_ bubble.Host, j engine.Job) engine.Outcome {
			for range tt.events {
				j.Listen(&history.Event{})
			}
			return engine.Outcome{}
		}
		got := &Outcome{Run: tt.run}
		o.attachHistory(got, new(Player).runBuffered(engine.Job{}, ""), t.TempDir())
		if sent := got.History != nil; sent != tt.sent {
			t.Errorf("run %d: sent %v, want %v", i, sent, tt.sent)
		}
	}
}

// A test that was killed leaves its histories in the result folder.
func TestTheGuardLetsAChildReplaceAnOldHistory(t *testing.T) {
	o := seeds(1, 1)
	o.Strategy, o.Record = guardedLock, filepath.Join(t.TempDir(), "history.jsonl")
	if err := Record(o.Record, engine.Outcome{Header: history.Header{Version: history.FormatVersion, Scenario: "earlier"}}); err != nil {
		t.Fatal(err)
	}
	p := New(Options{Warn: func(w string) { t.Error(w) }})
	defer p.Close()
	err := p.Do(t.Context(), o, func(got *Outcome) bool {
		if len(got.Findings) > 0 || got.Unrecorded != "" {
			t.Errorf("the run has failed: %+v", got)
		}
		return true
	})
	if stored, unread := os.ReadFile(o.Record); err != nil || unread != nil || strings.Contains(string(stored), "earlier") {
		t.Errorf("the history is %q: %v, %v", stored, err, unread)
	}
}

func TestCallersShareTheChildren(t *testing.T) {
	p := New(Options{Procs: 1})
	defer p.Close()
	var all sync.WaitGroup
	for range 4 {
		all.Go(func() {
			if err := p.Do(t.Context(), seeds(1, 3), func(*Outcome) bool { return true }); err != nil {
				t.Error(err)
			}
		})
	}
	all.Wait()
	if len(p.idle) != 1 {
		t.Errorf("%d children, want 1", len(p.idle))
	}
}
