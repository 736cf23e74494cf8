//go:build ci

package languages

import (
	"bytes"
	"os"
	"path/filepath"
	"strconv"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/reports/results"
)

var soundLocks = []string{
	filepath.Join(examples, "python/sound.py"),
	filepath.Join(examples, "python/sound_asyncio.py"),
	filepath.Join(examples, "node/sound.mjs"),
	filepath.Join(examples, "node/sound-node-redis.cjs"),
	filepath.Join(examples, "java/SoundJedis.java"),
	filepath.Join(examples, "java/SoundSpring.java"),
	filepath.Join(examples, "java/SoundRedisson.java"),
}

// mixed has a scenario for each way in which a hold can begin or end.
var mixed = []string{
	"reply-lost", "renewal-fails-once", "eviction", "last-moment", "refused-release",
	"cancelled-acquire", "late-grant", "crash", "failover", "skewed-clocks",
}

// forEach runs a parallel subtest for each adapter whose interpreter is at hand.
func forEach(t *testing.T, adapters []string, test func(t *testing.T, adapter string)) {
	for _, adapter := range adapters {
		t.Run(filepath.Base(adapter), func(t *testing.T) {
			t.Parallel()
			need(t, adapter)
			test(t, adapter)
		})
	}
}

// The example locks pass the default test: all scenarios, and the sweep.
func TestSoundLocks(t *testing.T) {
	testneeds.TakesMinutes(t)
	t.Parallel()
	forEach(t, testneeds.Sample(t, len(soundLocks), soundLocks), func(t *testing.T, adapter string) {
		got := simrun(t, adapter, []string{"all"})
		got.wantSound(t)
		if len(got.Sweeps) != 1 {
			t.Fatalf("%d sweeps ran, want 1", len(got.Sweeps))
		}
		runs := got.Sweeps[0].Singles()
		if runs[results.SweptHolds] == 0 || runs[results.SweptUnknown] > 0 {
			t.Errorf("the runs of the sweep are %v, want some that pass and none that is unknown", runs)
		}
	})
}

// TestRunsRepeat has a sound lock in Python and one in Node.
func TestASoundJavaLockPasses(t *testing.T) {
	t.Parallel()
	need(t, ".java")
	got := simrun(t, filepath.Join(examples, "java/SoundJedis.java"), mixed[:1], "-seeds", "1")
	got.wantSound(t)
	got.wantApplied(t)
}

// The same locks pass as context managers and with callbacks.
func TestStyles(t *testing.T) {
	t.Parallel()
	var adapters []string
	for _, name := range []string{"hold.py", "hold_asyncio.py", "run.py", "run_asyncio.py", "run.mjs"} {
		adapters = append(adapters, filepath.Join(testdata, name))
	}
	forEach(t, testneeds.Size(adapters[1:2], adapters), func(t *testing.T, adapter string) {
		got := simrun(t, adapter, testneeds.Size(mixed[2:3], mixed), "-seeds", "1")
		got.wantSound(t)
		got.wantApplied(t)
	})
}

// A seed gives the same history twice in one interpreter, and in a new one.
func TestRunsRepeat(t *testing.T) {
	t.Parallel()
	scenarios, seeds := testneeds.Size(mixed[:1], mixed), len(testneeds.Seeds(1, 20))
	forEach(t, testneeds.Size([]string{soundLocks[0], soundLocks[2]}, testneeds.Sample(t, 3, soundLocks)), func(t *testing.T, adapter string) {
		got := simrun(t, adapter, scenarios, "-seeds", strconv.Itoa(seeds), "-procs", "2", "-check-determinism", "100")
		got.wantSound(t)
		got.wantApplied(t)
		if d, want := got.Determinism, len(scenarios)*seeds; d == nil || d.Runs != want || d.Differ > 0 {
			t.Errorf("the repeats are %+v, want %d runs and no difference:\n%s", d, want, got.printed)
		}
		for i, s := range got.Scenarios {
			seed := strconv.FormatUint(s.Strategies[0].HistorySeed, 10)
			if fresh := simrun(t, adapter, []string{s.Name}, "-seed", seed, newInterpreter); !bytes.Equal(fresh.history(t, 0), got.history(t, i)) {
				t.Errorf("%s with seed %s has another history in a new process", s.Name, seed)
			}
		}
	})
}

func TestAProbeLeavesNothingInItsInterpreter(t *testing.T) {
	testneeds.OnlyAtNight(t)
	t.Parallel()
	inEachLanguage(t, func(t *testing.T, language string) {
		adapter, scenarios := inDialect(t, language, "client.ping()"), []string{"sweep-tiny"}
		kept, fresh := simrun(t, adapter, scenarios, "-seed", "1"), simrun(t, adapter, scenarios, "-seed", "1", newInterpreter)
		if kept.wantSound(t); !bytes.Equal(kept.history(t, 0), fresh.history(t, 0)) {
			t.Error("the history after a probe is not that of a new interpreter")
		}
	})
}

// history returns the recorded run of the nth scenario.
func (o outcome) history(t *testing.T, n int) []byte {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(o.dir, o.Scenarios[n].Strategies[0].History))
	if err != nil {
		t.Fatal(err)
	}
	return text
}
