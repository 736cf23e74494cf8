package store

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"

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
