package reporttest

import (
	"bytes"
	"encoding/json"
	"errors"
	"flag"
	"os"
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/lockchaos/simrun/internal/history"
)

// Update is the flag -update of each test that imports this package.
var Update = flag.Bool("update", false, "rewrite the golden files and other generated files")

// Golden compares got with the named file in testdata.
func Golden(t *testing.T, name string, got []byte) {
	t.Helper()
	path := filepath.Join("testdata", name)
	if *Update {
		writeFile(t, path, got)
	}
	want, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if d := cmp.Diff(string(want), string(got)); d != "" {
		t.Errorf("%s differs (-want +got); -update rewrites it:\n%s", path, d)
	}
}

// WriteHistory writes a history file, and creates its folder.
func WriteHistory(t testing.TB, path string, h history.Header, events []history.Event) {
	t.Helper()
	var b bytes.Buffer
	enc := json.NewEncoder(&b)
	err := enc.Encode(h)
	for _, e := range events {
		err = errors.Join(err, enc.Encode(e))
	}
	if err != nil {
		t.Fatal(err)
	}
	writeFile(t, path, b.Bytes())
}

func writeFile(t testing.TB, path string, data []byte) {
	t.Helper()
	if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o755), os.WriteFile(path, data, 0o644)); err != nil {
		t.Fatal(err)
	}
}
