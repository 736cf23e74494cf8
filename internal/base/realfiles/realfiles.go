// Package realfiles decides which changes of files a run may make. Files are not simulated, and a test calls the
// user's code thousands of times, so a run must destroy no file that existed before the test.
//
// It guards against accidents, not against hostile code.
package realfiles

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"time"
)

// Action is a way to destroy a file. Creating a file and appending to one are none.
type Action string

// The actions. Only Overwrite follows a symbolic link.
const (
	Remove    Action = "remove"    // a file or a folder
	Rename    Action = "rename"    // the path is the old name
	Replace   Action = "replace"   // the path is the new name of another file
	Overwrite Action = "overwrite" // truncate it, or open it for other writes than appends
)

// Change is an action that has not happened yet.
type Change struct {
	Action Action
	Path   string // absolute
}

// Reason says why a run with this change is unknown. line may be empty.
func (c Change) Reason(line, setting string) string {
	if line != "" {
		line = " (" + line + ")"
	}
	return fmt.Sprintf("a run tries to %s the real file %q%s, which existed before the test; "+
		"use a temporary folder, or list the file or its folder in %s", c.Action, c.Path, line, setting)
}

// Destroys reports whether opening an existing file with the flags of [os.OpenFile] can lose its content.
func Destroys(flags int) bool {
	failsIfItExists := flags&(os.O_CREATE|os.O_EXCL) == os.O_CREATE|os.O_EXCL
	writesInPlace := flags&(os.O_WRONLY|os.O_RDWR) != 0 && flags&os.O_APPEND == 0
	return !failsIfItExists && (writesInPlace || flags&os.O_TRUNC != 0)
}

// Guard knows which files a test may change. It keeps no state, so all processes of a test agree.
type Guard struct {
	Began   time.Time // the start of the test
	Allowed []string  // absolute paths of files and folders
}

// byProduct matches the bytecode caches and coverage files of the four languages.
var byProduct = regexp.MustCompile(`(/__pycache__|\.pyc|/\.coverage(\.[^/]*)?|/cov(meta|counters)\.[0-9a-f]{32}[^/]*|/coverage-[-0-9]+\.json|/jacoco[^/]*\.exec)$`)

// output matches the names of a process's own output. They lead elsewhere in the process that asks the guard.
var output = regexp.MustCompile(`^/(dev/std(out|err)|(dev|proc/self)/fd/[12])$`)

// Refuses reports whether a change would destroy a file that existed before the test.
func (g Guard) Refuses(c Change) bool {
	if c.Action == Overwrite && output.MatchString(c.Path) {
		return false
	}
	path := resolved(c.Path, c.Action == Overwrite)
	info, err := os.Lstat(path)
	if err != nil { // nothing is there, or the change fails in the same way
		return false
	}
	hasNoContent := c.Action == Overwrite && !info.Mode().IsRegular() // as a device or a pipe
	if hasNoContent || byProduct.MatchString(filepath.ToSlash(path)) {
		return false
	}
	isAllowed := slices.ContainsFunc(g.Allowed, func(allowed string) bool {
		return contains(resolved(allowed, true), path) || resolved(allowed, false) == path
	})
	return !isAllowed && !createdAt(path, info).After(g.Began)
}

// resolved returns a path without the symbolic links of its folders, and without its own if followsLink.
func resolved(path string, followsLink bool) string {
	folder, name := filepath.Split(path)
	if followsLink || name == "" || name == ".." {
		folder, name = path, ""
	}
	if found, err := filepath.EvalSymlinks(folder); err == nil {
		return filepath.Join(found, name)
	}
	return path
}

func contains(folder, path string) bool {
	way, err := filepath.Rel(folder, path)
	return err == nil && filepath.IsLocal(way)
}
