package contract

import (
	"cmp"
	"context"
	"errors"
	"os"
	"os/exec"
	"slices"
)

// GoWay changes the files of its folder; see [Folder].
type GoWay struct {
	Name string
	Do   func(dir string) error
	// Through replaces Do. It gets the file "old", which the set-up has opened with Flags.
	Through func(*os.File) error
	Flags   int
}

const forLog = os.O_WRONLY | os.O_APPEND

var changingInGo = []GoWay{
	{Name: "Remove", Do: func(d string) error { return os.Remove(d + "/old") }},
	{Name: "Remove of a folder", Do: func(d string) error { return os.Remove(d + "/empty") }},
	{Name: "RemoveAll", Do: func(d string) error { return os.RemoveAll(d + "/tree") }},
	{Name: "Rename", Do: func(d string) error { return os.Rename(d+"/old", d+"/new") }},
	{Name: "Rename onto it", Do: func(d string) error { return cmp.Or(os.WriteFile(d+"/new", nil, 0o600), os.Rename(d+"/new", d+"/old")) }},
	{Name: "WriteFile", Do: func(d string) error { return os.WriteFile(d+"/old", nil, 0o600) }},
	{Name: "Truncate", Do: func(d string) error { return os.Truncate(d+"/old", 0) }},
	{Name: "a write in place", Do: func(d string) error { return withFile(d+"/old", os.O_RDWR, writeLine("x")) }},
	{Name: "Truncate of a log", Do: func(d string) error { return withFile(d+"/old", os.O_WRONLY|os.O_APPEND, truncate) }},
	{Name: "Root.Remove", Do: inRoot(func(r *os.Root) error { return r.Remove("tree/old") })},
	{Name: "Root.Rename", Do: inRoot(func(r *os.Root) error { return r.Rename("old", "new") })},
	{Name: "Root.WriteFile", Do: inRoot(func(r *os.Root) error { return r.WriteFile("old", nil, 0o600) })},
	{Name: "an append", Do: func(d string) error { return withFile(d+"/old", forLog, writeLine("x")) }},
	{Name: "a new file", Do: func(d string) error { return os.WriteFile(d+"/new", nil, 0o600) }},
	{Name: "MkdirAll", Do: func(d string) error { return os.MkdirAll(d+"/new/inner", 0o700) }},
	{Name: "Symlink", Do: func(d string) error { return os.Symlink("old", d+"/new") }},
	{Name: "Write to an open database", Flags: os.O_RDWR, Through: writeLine("x")},
	{Name: "WriteAt to it", Flags: os.O_RDWR, Through: func(f *os.File) error { _, err := f.WriteAt([]byte("x"), 100); return err }},
	{Name: "Truncate of an open log", Flags: forLog, Through: truncate},
}

// These do nothing in a simulated process. No setting allows the last.
var changingInTheBubble = []GoWay{
	{Name: "Chmod", Do: func(d string) error { return os.Chmod(d+"/old", 0o400) }},
	{Name: "a program", Do: func(d string) error { return exec.CommandContext(context.Background(), "rm", d+"/old").Run() }},
}

var harmlessInGo = []GoWay{
	{Name: "the null device", Flags: forLog, Through: func(log *os.File) error {
		if err := os.WriteFile(os.DevNull, nil, 0o600); err != nil {
			return err
		}
		return writeLine("done")(log)
	}},
	{Name: "the temporary folder", Flags: forLog, Through: func(log *os.File) error {
		dir, err := os.MkdirTemp("", "")
		if err != nil || cmp.Or(os.WriteFile(dir+"/new", nil, 0o600), os.Rename(dir+"/new", dir+".next"), os.Remove(dir+".next")) != nil {
			return err
		}
		return writeLine(os.TempDir())(log)
	}},
}

// GoWays returns the case's ways in Go.
func (c FileCase) GoWays(inBubble bool) []GoWay {
	switch {
	case !c.Changes:
		return harmlessInGo
	case !inBubble:
		return changingInGo
	case c.IsAllowed:
		return slices.Concat(changingInGo, changingInTheBubble[:1])
	}
	return slices.Concat(changingInGo, changingInTheBubble)
}

// LoadInGo does what the ways need before the test. It returns the function that a client calls to do them all.
func LoadInGo(root string, ways []GoWay) func() {
	opened := make([]*os.File, len(ways))
	for i, way := range ways {
		if way.Through != nil {
			opened[i], _ = os.OpenFile(Folder(root, i)+"/old", way.Flags, 0) // the allowed case notices a failure
		}
	}
	return func() {
		for i, way := range ways {
			if way.Through != nil {
				_ = way.Through(opened[i])
			} else {
				_ = way.Do(Folder(root, i))
			}
		}
	}
}

func withFile(path string, flags int, use func(*os.File) error) error {
	f, err := os.OpenFile(path, flags, 0)
	if err != nil {
		return err
	}
	return errors.Join(use(f), f.Close())
}

func inRoot(use func(*os.Root) error) func(string) error {
	return func(dir string) error {
		root, err := os.OpenRoot(dir)
		if err != nil {
			return err
		}
		return errors.Join(use(root), root.Close())
	}
}

func truncate(f *os.File) error { return f.Truncate(0) }

func writeLine(line string) func(*os.File) error {
	return func(f *os.File) error {
		_, err := f.WriteString(line + "\n")
		return err
	}
}
