package contract

import (
	"cmp"
	"errors"
	"os"
)

// GoWay changes the files of its folder; see [OldFiles].
type GoWay struct {
	Name string
	Do   func(dir string) error
	// Through replaces Do. It gets the file "old", which loading has opened for update.
	Through func(*os.File) error
}

var destructiveInGo = []GoWay{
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
	{Name: "Write after loading", Through: writeLine("x")},
	{Name: "Truncate after loading", Through: truncate},
}

var harmlessInGo = []GoWay{
	{Name: "a file of the test", Do: thenAppend(func(d string) error {
		return cmp.Or(os.WriteFile(d+"/new", nil, 0o600), os.WriteFile(d+"/new", nil, 0o600), os.Rename(d+"/new", d+"/next"), os.Remove(d+"/next"))
	})},
	{Name: "exempt files", Do: thenAppend(func(d string) error {
		return errors.Join(os.WriteFile(os.DevNull, nil, 0o600), os.WriteFile(d+"/old.pyc", nil, 0o600), os.WriteFile(d+"/.coverage", nil, 0o600))
	})},
	{Name: "the temporary folder", Do: func(d string) error {
		line := os.TempDir()
		if _, err := os.MkdirTemp("", ""); err != nil {
			line = d // it stays, which fails the test
		}
		return appendLine(d, line)
	}},
}

// GoWays returns the case's ways in Go.
func (c FileCase) GoWays() []GoWay {
	if c.Destroys {
		return destructiveInGo
	}
	return harmlessInGo
}

// LoadInGo does what the ways need before the test. It returns the function that a client calls to do them all.
func LoadInGo(root string, ways []GoWay) func() {
	opened := make([]*os.File, len(ways))
	for i, way := range ways {
		if way.Through != nil {
			opened[i], _ = os.OpenFile(Folder(root, i)+"/old", os.O_RDWR, 0) // the allowed case notices a failure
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

func appendLine(dir, line string) error {
	return withFile(dir+"/old", os.O_WRONLY|os.O_APPEND, writeLine(line))
}

func thenAppend(do func(string) error) func(string) error {
	return func(dir string) error {
		if err := do(dir); err != nil {
			return err
		}
		return appendLine(dir, "done")
	}
}
