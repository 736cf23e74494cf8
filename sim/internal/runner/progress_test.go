package runner

import (
	"bytes"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/lockchaos/simrun/internal/lockinfo"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/scenarios"
)

func TestLinesBecomeRare(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var out bytes.Buffer
		lines := Lines(&out)
		p := Progress{Runs: 400}
		lines(p)
		for range 400 {
			time.Sleep(time.Second)
			p.Ran++
			lines(p)
		}
		p.Done = true
		lines(p)
		want := "0 %\n1 %\n3 %\n"
		for _, second := range []int{30, 62, 126, 246, 366} {
			want += fmt.Sprintf("%d %%, %s\n", second/4, timeLeft(time.Duration(400-second)*time.Second))
		}
		if out.String() != want {
			t.Errorf("got:\n%s\nwant:\n%s", out.String(), want)
		}
	})
}

func TestASlowStartDoesNotCountInTheEstimate(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var out bytes.Buffer
		lines := Lines(&out)
		lines(Progress{Runs: 100})
		time.Sleep(20 * time.Second)
		for _, ran := range []int{1, 3, 9} {
			lines(Progress{Runs: 100, Ran: ran})
			time.Sleep(8 * time.Second)
		}
		if want := "1 %\n3 %\n9 %, " + timeLeft(182*time.Second) + "\n"; out.String() != want {
			t.Errorf("got %q, want %q", out.String(), want)
		}
	})
}

func TestTheEstimateFollowsThePaceOfASlowPhase(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var m meter
		var line string
		for ran := range 81 {
			p, took := Progress{Phase: "sweep", Runs: 100, Ran: ran}, time.Second
			if ran >= 70 {
				p.Phase, took = "guarantee", time.Minute
			}
			line, _ = m.read(p)
			time.Sleep(took)
		}
		if want := "guarantee: 80 %, " + timeLeft(20*time.Minute); line != want {
			t.Errorf("got %q, want %q", line, want)
		}
	})
}

// A resumed shard estimates from its own runs. The line fits the terminal and is erased at the end.
func TestStatusOverwritesItsLine(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var out bytes.Buffer
		status := Status(&out, 18)
		for _, p := range []Progress{{Ran: 50}, {Ran: 51, Long: "a slow run"}, {Ran: 84}, {Ran: 100, Done: true}} {
			p.Runs = 100
			status(p)
			time.Sleep(time.Second)
		}
		if want := "\r51 %; a slow run\r84 %, 1 s left  \r                \r"; out.String() != want {
			t.Errorf("got %q, want %q", out.String(), want)
		}
	})
}

func TestALongRunTellsItsPace(t *testing.T) {
	sc, err := scenarios.Load("expiry")
	if err != nil {
		t.Fatal(err)
	}
	var told []string
	q := &queue{opt: Options{Progress: func(p Progress) { told = append(told, p.Long) }}}
	of := &cell{Cell: verdict.Cell{Scenario: sc, Strategy: lockinfo.Lock{Name: "naive"}}}
	q.pace(of, 7, 1, time.Second)
	q.pace(of, 7, 3, 10*time.Second)
	if want := "expiry naive seed 7: 3 of 9 sections, 20 s left"; len(told) != 1 || told[0] != want {
		t.Errorf("told %q, want %q", told, want)
	}
}
