package reports

import (
	"io"
	"path/filepath"
	"testing"

	"github.com/lockchaos/simrun/internal/report/store"
)

func writeReport(t *testing.T, dir string, r Results) string {
	t.Helper()
	path := filepath.Join(dir, ReportFile)
	if err := store.WriteFile(path, func(w io.Writer) error { return HTML(w, dir, r) }); err != nil {
		t.Fatal(err)
	}
	return path
}
