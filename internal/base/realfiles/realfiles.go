// Package realfiles has the rule for files. They are not simulated, and a test calls the user's code thousands of
// times. So once its set-up is over, that code creates and changes files only in the temporary folder and in listed
// paths. A log that the set-up has opened still takes lines.
//
// On Linux the kernel enforces the rule. Hooks in each language ask [Guard.Refuses], to name the line, and because
// other systems have nothing else. The rule guards against accidents, not against hostile code.
package realfiles

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
)

// Action is a way to change a file.
type Action string

// The actions. The last four follow a symbolic link.
const (
	Create    Action = "create"    // a file, a folder or a link; it fails if the path exists
	Remove    Action = "remove"    // a file or a folder
	Rename    Action = "rename"    // the path is the old name
	Replace   Action = "replace"   // the path is the new name of another file
	Append    Action = "append"    // open it for that
	Overwrite Action = "overwrite" // truncate it, or write in place
	Update    Action = "update"    // open it for reads and writes, as a database does
	Modify    Action = "modify"    // its permissions, owner or times
)

// Change is an action that has not happened yet.
type Change struct {
	Action Action
	Path   string // absolute
}

// Opening returns what the flags of [os.OpenFile] do to a file, or "" if they only read it.
func Opening(flags int) Action {
	switch {
	case flags&os.O_TRUNC != 0:
		return Overwrite
	case flags&(os.O_WRONLY|os.O_RDWR|os.O_CREATE) == 0:
		return ""
	case flags&(os.O_WRONLY|os.O_RDWR) == 0:
		return Create
	case flags&os.O_APPEND != 0:
		return Append
	case flags&os.O_RDWR != 0:
		return Update
	}
	return Overwrite
}

// Effect completes "tries to".
func (c Change) Effect() string {
	verb := string(c.Action)
	if _, err := os.Lstat(c.Path); err != nil {
		verb = string(Create)
	} else if c.Action == Append {
		verb += " to"
	}
	return fmt.Sprintf("%s the real file %q", verb, inProject(c.Path))
}

// Remedy says what to list in a setting. That is a folder, because a log that rotates and a database need several files.
func (c Change) Remedy(setting string) string {
	folder := filepath.Dir(resolved(c))
	if c.Action == Create { // it may become a folder
		folder = resolved(c)
	}
	list := fmt.Sprintf("list %q in %s", inProject(folder), setting)
	if _, err := os.Stat(c.Path); err == nil && c.Action == Update {
		return "if it only reads, open it read-only, as with mode=ro for SQLite; if it may write, " + list
	}
	return "if it may, " + list
}

// inProject returns a path from the working folder on, if it lies there. A setting with it then works on any machine.
func inProject(path string) string {
	here, _ := os.Getwd() // without it, no path is relative to it
	for _, folder := range []string{here, withoutLinks(here)} {
		if way, err := filepath.Rel(folder, path); err == nil && filepath.IsLocal(way) {
			return filepath.ToSlash(way)
		}
	}
	return path
}

// Guard knows which files the user's code may change.
type Guard struct {
	Allowed []string          // absolute paths of files and folders, with the temporary folder
	Logs    map[string]Action // how the set-up has opened each: Append or Overwrite
}

// NoteLog notes a change by the set-up, if that opens a log.
func (g *Guard) NoteLog(c Change) {
	if path := resolved(c); (c.Action == Append || c.Action == Overwrite) && g.Logs[path] != Overwrite && g.Refuses(c) {
		if g.Logs == nil {
			g.Logs = map[string]Action{}
		}
		g.Logs[path] = c.Action
	}
}

// byProduct matches the bytecode caches and coverage files of the four languages. The kernel may refuse one, but
// that is no reason to stop a test.
var byProduct = regexp.MustCompile(`/__pycache__(/|$)|(\.pyc|/\.coverage(\.[^/]*)?|/cov(meta|counters)\.[0-9a-f]{32}[^/]*|/coverage-[-0-9]+\.json|/jacoco[^/]*\.exec)$`)

// output matches the names of a process's own output. They lead elsewhere in the process that asks the guard.
var output = regexp.MustCompile(`^/(dev/std(out|err)|(dev|proc/self)/fd/[12])$`)

// Writable returns the paths within which anything may change, without symbolic links.
func (g Guard) Writable() (paths []string) {
	for _, variable := range []string{"GOCOVERDIR", "NODE_V8_COVERAGE", "NODE_COMPILE_CACHE", "PYTHONPYCACHEPREFIX"} {
		if folder := os.Getenv(variable); filepath.IsAbs(folder) {
			paths = append(paths, withoutLinks(folder))
		}
	}
	for _, path := range append(slices.Clip(g.Allowed), "/dev/shm") { // Python's semaphores are files
		paths = append(paths, withoutLinks(path), resolved(Change{Remove, path}))
	}
	return slices.Compact(paths)
}

// Refuses reports whether a change breaks the rule.
func (g Guard) Refuses(c Change) bool {
	path := resolved(c)
	info, err := os.Lstat(path)
	needsFile := c.Action == Remove || c.Action == Rename || c.Action == Modify
	switch asLog, isLog := g.Logs[path]; {
	case c.Action == "", err != nil && needsFile, err == nil && c.Action == Create: // it changes nothing
		return false
	case isLog && (c.Action == Append || c.Action == asLog), byProduct.MatchString(filepath.ToSlash(path)):
		return false
	case c.followsLink() && (output.MatchString(c.Path) || c.Path == os.DevNull || err == nil && info.Mode()&fs.ModeCharDevice != 0):
		return false
	}
	// The kernel's rule for a listed folder would go with that folder.
	removesFolder := (c.Action == Remove || c.Action == Rename) && info.IsDir()
	return !slices.ContainsFunc(g.Writable(), func(allowed string) bool { return contains(allowed, path) && (path != allowed || !removesFolder) })
}

func (c Change) followsLink() bool {
	return slices.Contains([]Action{Append, Overwrite, Update, Modify}, c.Action)
}

// resolved returns the path of a change without the symbolic links that it follows.
func resolved(c Change) string {
	folder, name := filepath.Split(c.Path)
	if c.followsLink() || name == "" || name == ".." {
		return withoutLinks(c.Path)
	}
	return filepath.Join(withoutLinks(folder), name)
}

// withoutLinks also takes a path whose end does not exist yet.
func withoutLinks(path string) string {
	if found, err := filepath.EvalSymlinks(path); err == nil {
		return found
	}
	folder, name := filepath.Split(path)
	if name == "" {
		folder, name = filepath.Split(filepath.Clean(path))
	}
	if folder == "" || name == "" {
		return path
	}
	return filepath.Join(withoutLinks(folder), name)
}

func contains(folder, path string) bool {
	way, err := filepath.Rel(folder, path)
	return err == nil && filepath.IsLocal(way)
}
