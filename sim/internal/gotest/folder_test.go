package gotest

import (
	"path/filepath"
	"testing"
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
