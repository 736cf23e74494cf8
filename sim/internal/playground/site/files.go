package site

import (
	"bytes"
	"cmp"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

// Files holds the content of each file of the site, by name.
type Files map[string][]byte

// Bundled returns the site that is inside this program. It is empty outside of a release.
func Bundled() Files {
	files := Files{}
	entries, _ := bundle.ReadDir("bundle")
	for _, e := range entries {
		files[e.Name()], _ = bundle.ReadFile("bundle/" + e.Name()) // reading memory cannot fail
	}
	return files
}

const indexFile = "index.html"

// Claimed lists the files that must not be foreign in dir. Only the page shows who has written a site, so if
// there is one, it stands for the scripts and styles beside it.
func (f Files) Claimed(dir string) []string {
	if info, err := os.Stat(filepath.Join(dir, indexFile)); err == nil && info.Size() > 0 {
		return []string{indexFile}
	}
	return slices.Sorted(maps.Keys(f))
}

// Write puts the files into a folder, which it creates if need be.
func (f Files) Write(dir string) error {
	if err := os.MkdirAll(dir, 0o777); err != nil {
		return err
	}
	for name, content := range f {
		if err := os.WriteFile(filepath.Join(dir, name), content, 0o666); err != nil {
			return err
		}
	}
	return nil
}

// ServeHTTP serves the files from memory.
func (f Files) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	name := cmp.Or(strings.TrimPrefix(r.URL.Path, "/"), indexFile)
	content, found := f[name]
	if !found {
		http.NotFound(w, r)
		return
	}
	http.ServeContent(w, r, name, time.Time{}, bytes.NewReader(content))
}
