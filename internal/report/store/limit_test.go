package store

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"testing"

	"github.com/lockchaos/simrun/internal/base/limits"
)

func TestAFilePastTheLimitIsNotRead(t *testing.T) {
	path := filepath.Join(t.TempDir(), ResultsFile)
	if err := errors.Join(os.WriteFile(path, nil, 0o600), os.Truncate(path, limits.File()+1)); err != nil {
		t.Fatal(err)
	}
	wasRead, err := readWith(os.Open, func(io.Reader) (bool, error) { return true, nil }, path)
	if wasRead || !errors.Is(err, ErrResults) {
		t.Errorf("read: %t, error: %v; want a refusal without reading", wasRead, err)
	}
}
