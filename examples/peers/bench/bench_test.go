package main

import (
	"bytes"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/base/proc"
	"github.com/lockchaos/simrun/internal/redis/redisserver"
)

func TestMain(m *testing.M) {
	if proc.IsReaper(os.Args[1:]) {
		proc.RunReaper()
	}
	os.Exit(m.Run())
}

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
