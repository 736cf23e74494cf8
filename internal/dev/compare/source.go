package main

import (
	"archive/zip"
	"bytes"
	"context"
	"crypto/sha256"
	"embed"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
)

// subject has the programs that run the cases. Both versions get this copy, so it uses only the public API and the kit.
// Each version has its own kit, which may import packages that the other keeps elsewhere.
//
//go:embed testdata/subject
var subject embed.FS

// subjectDir is its place in a version's source, from where it may import the kit.
const subjectDir = "sim/internal/suites/subject"

// source has the files of a version by their paths.
type source map[string][]byte

// readSource reads a folder or a commit, and adds the subject.
func readSource(ctx context.Context, version string) (source, error) {
	files, err := openVersion(ctx, version)
	if err != nil {
		return nil, err
	}
	if _, err := fs.Stat(files, "cmd/simrun"); err != nil {
		return nil, fmt.Errorf("it is not the root of simrun's source: %w", err)
	}
	s := source{}
	if err := s.add(files, ".", isUnneeded); err != nil {
		return nil, err
	}
	if files, err = fs.Sub(subject, "testdata/subject"); err != nil {
		return nil, err
	}
	return s, s.add(files, subjectDir, func(string) bool { return false })
}

func openVersion(ctx context.Context, version string) (fs.FS, error) {
	if info, err := os.Stat(version); err == nil && info.IsDir() {
		return os.DirFS(version), nil
	}
	git := exec.CommandContext(ctx, "git", "archive", "--format=zip", "-0", version)
	git.Stderr = os.Stderr
	archive, err := git.Output()
	if err != nil {
		return nil, fmt.Errorf("it is neither a folder nor a commit: %w", err)
	}
	return zip.NewReader(bytes.NewReader(archive), int64(len(archive)))
}

// isUnneeded reports whether no case depends on a file or folder. A change to it keeps the cached output valid.
func isUnneeded(name string) bool {
	switch base := path.Base(name); {
	case strings.HasPrefix(base, "."):
		return name != "."
	case strings.HasSuffix(base, "_test.go"):
		return !strings.Contains(name, "/starters/") && !strings.HasPrefix(name, "examples/") // the program embeds those
	case strings.HasSuffix(base, ".md"):
		return base == name
	case slices.Contains([]string{"testdata", "node_modules", "__pycache__", "target"}, base):
		return true
	case path.Dir(name) == "sim/internal/suites":
		return base != "kit"
	}
	return slices.Contains([]string{"Makefile", "bin", "dist", "results", "internal/dev"}, name)
}

func (s source) add(files fs.FS, under string, skips func(name string) bool) error {
	return fs.WalkDir(files, ".", func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
		case skips(name) && entry.IsDir():
			return fs.SkipDir
		case !skips(name) && entry.Type().IsRegular():
			s[path.Join(under, name)], err = fs.ReadFile(files, name)
		}
		return err
	})
}

// digest names the version's cached output.
func (s source) digest() string {
	sum := sha256.New()
	fmt.Fprintln(sum, runtime.Version(), os.Getenv("SIMRUN_PYTHON"))
	for _, name := range slices.Sorted(maps.Keys(s)) {
		fmt.Fprintf(sum, "%s %d %s", name, len(s[name]), s[name])
	}
	return fmt.Sprintf("%.6x", sum.Sum(nil))
}

// write replaces a folder with the source.
func (s source) write(dir string) error {
	if err := os.RemoveAll(dir); err != nil {
		return err
	}
	for name, data := range s {
		file := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(file), 0o777); err != nil {
			return err
		}
		if err := os.WriteFile(file, data, 0o666); err != nil {
			return err
		}
	}
	return nil
}
