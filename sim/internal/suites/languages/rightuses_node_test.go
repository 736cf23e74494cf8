//go:build ci

package languages

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/reports/results"
)

func TestRedlockWithOwnRenewalsPasses(t *testing.T) {
	testneeds.OnlyAtNight(t)
	t.Parallel()
	const name = "redlock_extend.cjs"
	need(t, name)
	text, err := os.ReadFile(filepath.Join(testdata, "rightuses", "node", name))
	if err != nil {
		t.Fatal(err)
	}
	args := []string{"eviction,late-grant,refused-release", "-seeds", "1"}
	if defaultTest := testneeds.Rotation(t, 1, []string{"all"}); defaultTest != nil {
		args = defaultTest
	}
	if o := simrun(t, writeFile(t, name, string(text)), args[:1], args[1:]...); o.Verdict != results.Pass {
		t.Errorf("the verdict is %s:\n%s", o.Verdict, o.printed)
	}
}
