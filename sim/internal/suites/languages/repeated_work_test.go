package languages

import (
	"slices"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
)

// Each handler runs the work again if its release fails. That is a defect only if the work has written, which
// it does if it ends before a renewal reveals the loss.
func TestRepeatedWork(t *testing.T) {
	const evicted = "name: evicted\nsummary: A case.\nclients: 1\nsections: 1\nlease: 30s\nfaults: [delete: {keys: lock, on: read}]\nwork: "
	cases := []struct{ file, body string }{
		{"run.py", "def once():\n  if lock.acquire(timeout):\n    work()  # HERE\n    lock.release()\ntry: once()\nexcept Exception:\n  once()\n  raise"},
		{"run.mjs", "const once = () => lock.run(() => work(), timeout); // HERE\ntry { await once(); } catch (error) { await once(); throw error; }"},
		{"Run.java", "Callable<Boolean> once = () -> { if (!lock.acquire(timeout)) return true; work.run(); return lock.release(); }; // HERE\n" +
			"if (!once.call()) { once.call(); throw new IllegalStateException(\"lost\"); }"},
	}
	for _, c := range testneeds.AllInCI(t, len(cases), cases) {
		t.Run(c.file, func(t *testing.T) {
			t.Parallel()
			handler := writeHandler(t, c.file, c.body)
			o := simrun(t, handler, []string{writeFile(t, "writes.yaml", evicted+"1s\n")}, "-seed", "1")
			if !slices.Equal(o.failing(), []string{"repeated-work"}) || !strings.Contains(blamedLine(o.Defects[0]), "HERE") {
				t.Errorf("want only repeated-work, at the marked line:\n%s", o.printed)
			}
			o = simrun(t, handler, []string{writeFile(t, "rolls-back.yaml", evicted+"25s\n")}, "-seed", "1")
			if o.wantSound(t); o.Scenarios[0].Strategies[0].Aborted != 1 {
				t.Errorf("want one rollback:\n%s", o.printed)
			}
		})
	}
}

func TestWorkThatALibraryRepeatsStandsAtItsCaller(t *testing.T) {
	testneeds.InCI(t)
	edits := [][2]string{{"hasBegun || ", ""}, {"}, routine);", "}, work); // HERE"}}
	o := useOf(t, misuse{Library: "redlock"}.library(), edits, "eviction")
	if !slices.Equal(o.failing(), []string{"repeated-work"}) || !strings.Contains(blamedLine(o.Defects[0]), "HERE") {
		t.Errorf("want only repeated-work, first and at the marked line:\n%s", o.printed)
	}
}
