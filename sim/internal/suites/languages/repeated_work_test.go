//go:build ci

package languages

import (
	"slices"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/reports/results"
)

// Each handler runs the work again if its release fails. That is a defect only if the work has written, which
// it does if it ends before a renewal reveals the loss.
func TestRepeatedWork(t *testing.T) {
	t.Parallel()
	const evicted = "summary: A case.\nclients: 1\nsections: 1\nlease: 30s\nfaults: [delete: {keys: lock, on: read}]\nwork: "
	cases := []struct{ file, body string }{
		{"run.py", "def once():\n  if lock.acquire(timeout):\n    work()  # HERE\n    lock.release()\ntry: once()\nexcept Exception:\n  once()\n  raise"},
		{"run.mjs", "const once = () => lock.run(() => work(), timeout); // HERE\ntry { await once(); } catch (error) { await once(); throw error; }"},
		{"Run.java", "Callable<Boolean> once = () -> { if (!lock.acquire(timeout)) return true; work.run(); return lock.release(); }; // HERE\n" +
			"if (!once.call()) { once.call(); throw new IllegalStateException(\"lost\"); }"},
	}
	for _, c := range cases {
		t.Run(c.file, func(t *testing.T) {
			javaOnlyAtNight(t, c.file)
			t.Parallel()
			writes := writeFile(t, "writes.yaml", evicted+"1s\nname: writes\n")
			rollsBack := writeFile(t, "rolls-back.yaml", evicted+"25s\nname: rolls-back\n")
			o := simrun(t, writeHandler(t, c.file, c.body), []string{writes, rollsBack}, "-seed", "1")
			if !slices.Equal(o.failing(), []string{"repeated-work"}) || !strings.Contains(blamedLine(o.Defects[0]), "HERE") {
				t.Errorf("want only repeated-work, at the marked line:\n%s", o.printed)
			}
			cell := o.Scenarios[1].Strategies[0]
			isBlamed := slices.ContainsFunc(o.Defects, func(d results.Defect) bool { return slices.Contains(d.Scenarios, "rolls-back") })
			if isSound := cell.Verdict != results.Fail && cell.UnknownRuns == 0 && !isBlamed; !isSound || cell.Aborted != 1 {
				t.Errorf("want one rollback without a defect:\n%s", o.printed)
			}
		})
	}
}

func TestWorkThatALibraryRepeatsStandsAtItsCaller(t *testing.T) {
	testneeds.OnlyAtNight(t)
	t.Parallel()
	edits := [][2]string{{"hasBegun || ", ""}, {"settings, routine);", "settings, work); // HERE"}}
	o := useOf(t, misuse{Library: "redlock"}.library(), edits, "eviction")
	if !slices.Equal(o.failing(), []string{"repeated-work"}) || !strings.Contains(blamedLine(o.Defects[0]), "HERE") {
		t.Errorf("want only repeated-work, first and at the marked line:\n%s", o.printed)
	}
}
