package store

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/judge/required"
	"github.com/lockchaos/simrun/reports/results"
)

// version4 is a result folder of that version. Never record it again.
var version4 = filepath.Join("testdata", "version4")

func TestVersion4OpensWhole(t *testing.T) {
	path := filepath.Join(version4, ResultsFile)
	stored, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	r, err := ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	var written bytes.Buffer
	if err := Encode(&written, r); err != nil {
		t.Fatal(err)
	}
	var want, got any
	if err := json.Unmarshal(stored, &want); err != nil {
		t.Fatal(err)
	}
	if err := json.Unmarshal(written.Bytes(), &got); err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("-stored +read:\n%s", diff)
	}
}

func TestVersion4TakesTheProbeFromItsHistories(t *testing.T) {
	r, err := Read(version4)
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(&results.Traits{Keyed: true, Waits: true}, r.Scenarios[0].Strategies[0].Probed); diff != "" {
		t.Errorf("-want +got:\n%s", diff)
	}
}

func TestOnlyOldSentencesBecomeCodes(t *testing.T) {
	const file = `{"version": %d, "made": {"command": "simrun -check-determinism 5"}, "determinism": {"percent": 5},
		"scenarios": [{"name": "expiry", "strategies": [{
			"name": "own", "guarantee": "broken", "expectation": "changed",
			"inherent": "no lock on this Redis holds",
			"does_not_apply": "the lock chooses a lease of 60 s, and the scenario is timed for 30 s",
			"findings": [
				{"class": "panic", "detail": "panic in Acquire: nil map"},
				{"class": "stuck-time", "detail": "virtual time is stuck: a mutex is held across I/O"}]}]}]}`
	for version, want := range map[int][]any{
		4: {true, results.NothingHelps, required.LongLease, history.InAcquire, check.MutexHeld},
		5: {false, results.InherentCode(""), required.Other, "", check.FindingCode("")},
	} {
		r, err := Decode(strings.NewReader(fmt.Sprintf(file, version)))
		if err != nil {
			t.Fatal(err)
		}
		s := r.Scenarios[0].Strategies[0]
		got := []any{r.Determinism.Requested, s.InherentCode, s.Missed(), s.Findings[0].Call, s.Findings[1].Code}
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("version %d (-want +got):\n%s", version, diff)
		}
	}
}

func TestVersion7GetsTheNamesOfItsRules(t *testing.T) {
	const file = `{"version": 7, "scenarios": [{"name": "late-grant", "strategies": [{"name": "lock.py", "explained": [{"causes": [
		{"name": "release-not-retried", "evidence": "A's release failed, and was not repeated in time", "severe": true, "library": {"package": "redis"}},
		{"name": "release-not-retried", "evidence": "A's release failed, and was not repeated in time", "severe": true}]}]}]}]}`
	path := filepath.Join(t.TempDir(), ResultsFile)
	if err := os.WriteFile(path, []byte(file), 0o600); err != nil {
		t.Fatal(err)
	}
	r, err := ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	causes := r.Scenarios[0].Strategies[0].Explained[0].Causes
	if inLibrary, own := causes[0], causes[1]; inLibrary.RuleName != "failed-release" || !inLibrary.NeedsName || own.NeedsName {
		t.Errorf("got %+v, want the rule failed-release, and a needed name only in the library", causes)
	}
}
