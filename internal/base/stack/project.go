package stack

import (
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
)

// hasFiles is false in the playground, where opening a file inside a bubble panics.
const hasFiles = runtime.GOOS != "js"

// enclosing returns the working directory and its parents, the innermost first.
func enclosing() (dirs []string) {
	if !hasFiles {
		return nil
	}
	dir, err := os.Getwd()
	for err == nil && !slices.Contains(dirs, dir) {
		dirs, dir = append(dirs, dir), filepath.Dir(dir)
	}
	return dirs
}

// Repository returns the root of the Git repository around the working directory, and the path from
// there to the working directory, with slashes. Both are empty outside a repository. The path is also
// empty at the root.
func Repository() (root, folder string) {
	dirs := enclosing()
	for _, dir := range dirs {
		if _, err := os.Stat(filepath.Join(dir, ".git")); err == nil {
			return dir, strings.TrimPrefix(filepath.ToSlash(strings.TrimPrefix(dirs[0], dir)), "/")
		}
	}
	return "", ""
}

// localModules has the folder of each Go module of the user's project, by module path: the modules around
// the working directory, and those that they replace or use with a folder.
var localModules = sync.OnceValue(func() map[string]string {
	folders := map[string]string{}
	add := func(dir string) {
		words := wordsOf(filepath.Join(dir, "go.mod"))
		if i := slices.Index(words, "module"); i >= 0 && i+1 < len(words) && folders[words[i+1]] == "" {
			folders[words[i+1]] = dir
		}
	}
	for _, dir := range enclosing() {
		add(dir)
		for _, word := range slices.Concat(wordsOf(filepath.Join(dir, "go.mod")), wordsOf(filepath.Join(dir, "go.work"))) {
			if filepath.IsAbs(word) {
				add(word)
			} else if strings.HasPrefix(word, ".") {
				add(filepath.Join(dir, word))
			}
		}
	}
	return folders
})

// wordsOf returns the words of a go.mod or go.work file, or none if it cannot be read.
func wordsOf(file string) (words []string) {
	content, _ := os.ReadFile(file)
	for line := range strings.Lines(string(content)) {
		code, _, _ := strings.Cut(line, "//")
		words = append(words, strings.Fields(strings.ReplaceAll(code, `"`, ""))...)
	}
	return words
}

// fullPlace undoes go build's -trimpath for the user's own modules. That flag replaces a module's folder
// by its path, and adds the version if the module is a dependency.
func (f Frame) fullPlace() string {
	if filepath.IsAbs(f.Place) || f.isForeign() {
		return f.Place
	}
	for end := strings.LastIndexByte(f.Place, '/'); end > 0; end = strings.LastIndexByte(f.Place[:end], '/') {
		path, version, _ := strings.Cut(f.Place[:end], "@")
		if dir := localModules()[path]; dir != "" && !strings.Contains(version, "/") {
			return filepath.Join(dir, f.Place[end:])
		}
	}
	return f.Place
}
