package recorded

import (
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/lockchaos/simrun/internal/history"
)

// Each version of the format has its own folder. A new version adds one, and the old histories stay,
// because users keep theirs too.
const extension = ".jsonl.gz"

// File returns the path of the case's history in the current version of the format. One of version 5 will do,
// because version 6 only adds events and a cap, which those runs do not have.
func (c Case) File() string {
	older := filepath.Join(dir, "histories", "v5", c.Name+extension)
	if _, err := os.Stat(older); err == nil {
		return older
	}
	return filepath.Join(dir, "histories", fmt.Sprint("v", history.FormatVersion), c.Name+extension)
}

// Files lists the case's histories in all versions.
func (c Case) Files() []string {
	files, _ := filepath.Glob(filepath.Join(dir, "histories", "v*", c.Name+extension)) // the pattern is valid
	return files
}

// AllFiles lists all stored histories.
func AllFiles() []string {
	files, _ := filepath.Glob(filepath.Join(dir, "histories", "*", "*", "*")) // the pattern is valid
	return files
}

// Read reads a stored history.
func Read(file string) (history.Header, []history.Event, error) {
	data, err := os.ReadFile(file)
	if errors.Is(err, fs.ErrNotExist) {
		err = fmt.Errorf("%w; record it with make generate ARGS=histories", err)
	}
	if err != nil {
		return history.Header{}, nil, err
	}
	plain, err := gzip.NewReader(bytes.NewReader(data))
	if err != nil {
		return history.Header{}, nil, fmt.Errorf("%s: %w", file, err)
	}
	return history.ReadAll(plain, file)
}

// Store stores the text of a history as that of the case.
func (c Case) Store(text []byte) error {
	var packed bytes.Buffer
	w, err := gzip.NewWriterLevel(&packed, gzip.BestCompression)
	if err != nil {
		return err
	}
	_, err = w.Write(text)
	if err := errors.Join(err, w.Close(), os.MkdirAll(filepath.Dir(c.File()), 0o777)); err != nil {
		return err
	}
	return os.WriteFile(c.File(), packed.Bytes(), 0o666)
}
