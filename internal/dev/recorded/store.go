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

// Each version of the format has its own folder. Users keep old histories, so a version that is no longer
// usable keeps a sample, and each history that gets another diagnosis or alone covers a relation.
const extension = ".jsonl.gz"

// usableVersions are the versions in which a case needs no new history, the newest first.
var usableVersions = []int{history.FormatVersion, 9, 8, 7}

// File returns the path of the case's newest usable history. If it has none, that is the path in the current version.
func (c Case) File() string {
	for _, version := range usableVersions {
		if _, err := os.Stat(c.fileIn(version)); err == nil {
			return c.fileIn(version)
		}
	}
	return c.fileIn(history.FormatVersion)
}

func (c Case) fileIn(version int) string {
	return filepath.Join(dir, "histories", fmt.Sprint("v", version), c.Name+extension)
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
