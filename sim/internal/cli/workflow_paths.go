package cli

import (
	"context"
	"fmt"
	"io"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/sim/internal/shim"
)

// This file finds the files that a test loads, for the paths filter that a new workflow suggests.

const exampleTrigger = "on: [push, pull_request]\n"

// withPathsComment adds a filter for some absolute paths. A folder stands for all files in it and below it.
func (r repository) withPathsComment(workflow string, loaded []string) string {
	if slices.Contains(loaded, r.root) { // nothing could be skipped
		return workflow
	}
	patterns := []string{workflowFile}
	for _, file := range loaded {
		if !r.contains(file) {
			continue
		}
		pattern := globCharacter.ReplaceAllString(relativePath(r.root, file), `\$0`)
		if isDir(file) {
			pattern = path.Join(pattern, "**")
		}
		patterns = append(patterns, pattern)
	}
	comment := "# This filter skips the test unless a file changes that it loads today. If you use it, add each new one.\n# on:\n#   push:\n#     paths: &loaded\n"
	for _, pattern := range slices.Compact(slices.Sorted(slices.Values(patterns))) {
		comment += fmt.Sprintf("#       - %q\n", pattern)
	}
	return strings.Replace(workflow, exampleTrigger, exampleTrigger+comment+"#   pull_request:\n#     paths: *loaded\n", 1)
}

var globCharacter = regexp.MustCompile(`[*?+\[\]!\\]`)

// loadedBy returns the files that an adapter loads in one trial, or else the whole repository. Java builds its whole project.
func (r repository) loadedBy(lock string) []string {
	switch history.LanguageOf(lock) {
	case "":
		return nil
	case history.Java:
		return []string{r.root}
	}
	described, err := shim.Describe(lock, io.Discard)
	if err != nil { // the test will report it
		return []string{r.root}
	}
	defer shim.Close(described)
	return shim.Sources(described)
}

// loadedByGoTest returns the folders of the packages that a test imports and their modules' files, or else the whole repository.
func (r repository) loadedByGoTest(dir string) []string {
	list := exec.CommandContext(context.Background(), "go", "list", "-deps", "-test", "-f", "{{with .Module}}{{$.Dir}}\n{{.GoMod}}{{end}}")
	list.Dir = dir
	out, err := list.Output()
	if err != nil {
		return []string{r.root}
	}
	return slices.DeleteFunc(strings.Split(string(out), "\n"), func(line string) bool { return !filepath.IsAbs(line) })
}
