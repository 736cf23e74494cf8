package text

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"testing"
)

func TestReadFile(t *testing.T) {
	dir := t.TempDir()
	file := filepath.Join(dir, "file")
	if err := os.WriteFile(file, []byte("text"), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, tt := range []struct {
		path string
		want error
	}{
		{file, nil},
		{dir, ErrIrregular},
		{os.DevNull, ErrIrregular},
		{filepath.Join(dir, "none"), fs.ErrNotExist},
	} {
		text, err := ReadFile(tt.path)
		if !errors.Is(err, tt.want) || (string(text) == "text") != (tt.want == nil) {
			t.Errorf("%s: %q, %v; want %v", tt.path, text, err, tt.want)
		}
	}
}
