package gotest

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/lockchaos/simrun/internal/report/store"
)

func TestPackagesDoNotShareAFolder(t *testing.T) {
	out := t.TempDir()
	for _, c := range []struct{ pkg, test, want string }{
		{"shop/orders", "TestLock", "TestLock"},
		{"shop/jobs", "TestLock", "shop__jobs/TestLock"},
		{"shop/jobs", "TestCron/daily", "TestCron__daily"},
		{"shop/orders", "TestLock", "TestLock"},
	} {
		if got, err := testFolder(out, c.pkg, c.test); err != nil || got != filepath.Join(out, c.want) {
			t.Errorf("%s of %s gets %s, %v; want %s", c.test, c.pkg, got, err, c.want)
		}
	}
}

func TestAResultFolderIsOursAndNeverStale(t *testing.T) {
	t.Parallel()
	out := t.TempDir()
	dir := filepath.Join(out, "TestSubject", "simrun")
	junit := filepath.Join(dir, store.JUnitFile)
	check := func(subject, when string, wantsPass, wantsJUnit bool) {
		t.Helper()
		said, err := exec.Command(os.Args[0], "-test.run=^TestSubject$", "-subject="+subject, "-simrun.seeds=1", "-simrun.out="+out).CombinedOutput()
		if _, missing := os.Stat(junit); (err == nil) != wantsPass || (missing == nil) != wantsJUnit {
			t.Fatalf("%s: the test ends with %v, and junit.xml with %v:\n%s", when, err, missing, said)
		}
	}
	check("passes", "in a new folder", true, true)
	other, err := store.Claim(dir)
	if err != nil {
		t.Fatal(err)
	}
	check("passes", "in a folder that is in use", false, true)
	other.Close()
	check("fails at the second start", "after a test without results", false, false)
	if err := os.WriteFile(junit, []byte("<testsuites/>"), 0o666); err != nil {
		t.Fatal(err)
	}
	check("passes", "with another tool's file", false, true)
}
