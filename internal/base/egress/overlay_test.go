package egress

import (
	"bytes"
	"go/build"
	"go/format"
	"os"
	"path/filepath"
	"testing"
)

// The suite of processes runs the hooks on Linux.
func TestEachSystemHasTheHookedFunctions(t *testing.T) {
	for _, system := range []string{"linux", "darwin", "windows", "freebsd"} {
		for _, name := range HookedPackages() {
			target := build.Default
			target.GOOS = system
			pkg, err := target.Import(name, "", 0)
			if err != nil {
				t.Fatal(err)
			}
			var files []string
			for _, file := range pkg.GoFiles {
				files = append(files, filepath.Join(pkg.Dir, file))
			}
			sources, err := Hooks(name, files)
			if err != nil {
				t.Errorf("%s: %v", system, err)
			}
			for path, source := range sources {
				original, isNew := os.ReadFile(path)
				if _, err := format.Source(source); err != nil || isNew == nil && bytes.Count(original, []byte("\n")) != bytes.Count(source, []byte("\n")) {
					t.Errorf("%s has other lines, or is no Go: %v", path, err)
				}
			}
		}
	}
}
