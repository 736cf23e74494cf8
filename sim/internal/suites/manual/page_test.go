//go:build ci

// Package manual tests the README and the pages under docs: their commands, quoted
// output, links and JSON Schemas.
//
// A block marked sh holds one command per line. In a block marked console, commands begin
// with "$ " and are followed by their output; a line "…" stands for omitted lines. A
// command must exit with 0, unless it ends in a comment such as "# exit 1". The commands
// of a page share a folder. A yaml block that begins with "# NAME.yaml" is saved there.
//
// To refresh the quoted output:
//
//	SIMRUN_NIGHTLY=full go test -tags ci ./sim/internal/suites/manual -update
package manual

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

const root = "../../../.."

// fenced matches a code block. Its groups are the language and the content.
var fenced = regexp.MustCompile("(?ms)^ *```(\\w*)\n(.*?)^ *```$")

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func read(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(root, path))
	must(t, err)
	return string(text)
}

func lines(text string) []string {
	if text == "" {
		return nil
	}
	return strings.Split(strings.TrimSuffix(text, "\n"), "\n")
}

// pages lists the repository's Markdown files.
func pages(t *testing.T) (paths []string) {
	t.Helper()
	must(t, fs.WalkDir(os.DirFS(root), ".", func(path string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		hidden := path != "." && d.Name()[0] == '.'
		if d.IsDir() && (hidden || d.Name() == "node_modules" || d.Name() == "testdata") {
			return fs.SkipDir
		}
		if filepath.Ext(path) == ".md" {
			paths = append(paths, path)
		}
		return nil
	}))
	if !slices.Contains(paths, "README.md") {
		t.Fatalf("no README.md among %q", paths)
	}
	return paths
}

func TestLinks(t *testing.T) {
	link := regexp.MustCompile(`\]\(([^)#:\s]*)(?:#([^)]*))?\)`)
	linked := map[string]bool{}
	for _, page := range pages(t) {
		for _, m := range link.FindAllStringSubmatch(fenced.ReplaceAllString(read(t, page), ""), -1) {
			target, anchor := page, m[2]
			if m[1] != "" {
				target = filepath.ToSlash(filepath.Join(filepath.Dir(page), m[1]))
				linked[target] = true
			}
			if _, err := os.Stat(filepath.Join(root, target)); err != nil {
				t.Errorf("%s: %v", page, err)
			} else if anchor != "" && !slices.Contains(anchors(read(t, target)), anchor) {
				t.Errorf("%s: %s has no heading #%s", page, target, anchor)
			}
		}
	}
	files, err := fs.Glob(os.DirFS(root), "docs/[a-z]*.*")
	must(t, err)
	for _, file := range files {
		if !linked[file] && filepath.Ext(file) != ".go" {
			t.Errorf("no page links to %s", file)
		}
	}
}

// anchors returns the names that GitHub gives to a page's headings.
func anchors(page string) (names []string) {
	punctuation := regexp.MustCompile(`[^\pL\pN _-]`)
	for _, line := range lines(fenced.ReplaceAllString(page, "")) {
		if strings.HasPrefix(line, "#") {
			words := strings.TrimSpace(punctuation.ReplaceAllString(line, ""))
			names = append(names, strings.ToLower(strings.ReplaceAll(words, " ", "-")))
		}
	}
	return names
}
