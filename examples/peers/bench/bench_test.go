package main

import (
	"bytes"
	"context"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/alicebob/miniredis/v2"

	"github.com/lockchaos/simrun/internal/redis/redisserver"
)

func TestMistakesAreOneLineWithARemedy(t *testing.T) {
	for args, want := range map[string]string{
		"-only redsink":      `no lock is called "redsink"; did you mean "redsync"?`,
		"-only token,":       `no lock is called ""; use one of SET+DEL,`,
		"-rounds 0":          "-rounds 0: want at least 1",
		"-slice 1us":         "-slice 1µs: want at least 1ms",
		"-clients 0":         "want whole numbers from 1 to 500",
		"-clients 8,8":       "a number is there twice",
		"token":              `unexpected argument "token"; see -help`,
		"-clients 1 -no-one": "flag provided but not defined: -no-one",
	} {
		var out, err bytes.Buffer
		if code := run(strings.Fields(args), &out, &err); code != exitUsage {
			t.Errorf("%s: exit code %d", args, code)
		}
		if said := err.String(); !strings.Contains(said, want) || strings.Count(said, "\n") != 1 || out.Len() > 0 {
			t.Errorf("%s: %q, want one line with %q", args, said, want)
		}
	}
}

// Every lock gets through sections alone and against another client. The figures
// are for people: no test asserts a time.
func TestEveryLockIsMeasured(t *testing.T) {
	if _, err := exec.LookPath(redisserver.RedisServer); err != nil {
		t.Skip("needs redis-server")
	}
	t.Setenv("TMPDIR", t.TempDir())
	var out, err bytes.Buffer
	if code := run(strings.Fields("-rounds 1 -slice 20ms -clients 1,2 -markdown"), &out, &err); code != exitDone {
		t.Fatalf("exit code %d: %s", code, err.String())
	}
	for _, c := range candidates {
		_, row, _ := strings.Cut(out.String(), "| "+c.name+" ")
		row, _, _ = strings.Cut(row, "\n")
		timed := strings.Contains(row, "µs") || strings.Contains(row, " ms") || strings.Contains(row, " s ")
		if !timed || strings.Contains(row, "/s") == c.alone {
			t.Errorf("%s is missing, or ran under deadlines though it cannot wait:\n%s", c.name, out.String())
		}
	}
	if left, _ := os.ReadDir(os.Getenv("TMPDIR")); len(left) > 0 {
		t.Errorf("%v is left", left)
	}
}

func TestRatiosAgreeWithThePrintedFigures(t *testing.T) {
	for _, tt := range []struct {
		wanted     int
		ours, peer []float64
		want       string
	}{
		{1, []float64{100e-6, 126e-6, 300e-6}, []float64{400e-6, 100e-6, 200e-6}, "126 µs (0.63)"},
		{1, []float64{125.6e-6}, []float64{100.4e-6}, "126 µs (1.26)"},
		{1, []float64{126.4e-6}, []float64{100.4e-6}, "126 µs (1.26)"},
		{deadlines, []float64{1 / 10.4}, []float64{1 / 4.6}, "10/s (0.50)"},
		{deadlines, []float64{3}, []float64{0.1}, "0/s"},
	} {
		ours := &cell{wanted: tt.wanted, samples: samples{medians: tt.ours}}
		peer := &cell{candidate: candidate{peer: true}, wanted: tt.wanted, samples: samples{medians: tt.peer}}
		r := &result{cells: []*cell{ours, peer}}
		if got := r.text(ours); got != tt.want {
			t.Errorf("%q beside %q, want %q", got, r.text(peer), tt.want)
		}
	}
}

func TestQuorumLocksUseAllServers(t *testing.T) {
	for _, c := range candidates {
		if c.guarantee != quorum {
			continue
		}
		for down := range quorumServers {
			// With one server down, a majority needs both of the others.
			var servers []*miniredis.Miniredis
			var addrs []string
			for i := range quorumServers {
				servers = append(servers, miniredis.RunT(t))
				addrs = append(addrs, servers[i].Addr())
			}
			servers[down].SetError("ERR out of service")
			cl, err := c.open(addrs, "k", false)
			if err != nil {
				t.Fatal(err)
			}
			t.Cleanup(cl.close)
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			_, err = cl.acquire(ctx)
			cancel()
			if err != nil {
				t.Fatalf("%s without server %d: %v", c.name, down, err)
			}
			for i, s := range servers {
				if i != down && !s.Exists("k") {
					t.Errorf("%s without server %d has no key on server %d", c.name, down, i)
				}
			}
		}
	}
}
