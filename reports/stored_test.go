package reports

import (
	"bytes"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/reporttest"
)

func TestTerminalOfStoredRuns(t *testing.T) {
	for _, run := range reporttest.StoredRuns {
		t.Run(run.Name, func(t *testing.T) {
			dir := run.Dir()
			r, err := Read(dir)
			if err != nil {
				t.Fatal(err)
			}
			for suffix, details := range map[string]bool{".txt": false, "-v.txt": true} {
				var out bytes.Buffer
				if err := Terminal(&out, r, TerminalOptions{Dir: dir, Exit: true, Details: details}); err != nil {
					t.Fatal(err)
				}
				reporttest.Golden(t, "stored/"+run.Name+suffix, bytes.ReplaceAll(out.Bytes(), []byte(dir), []byte("results")))
			}
		})
	}
}
