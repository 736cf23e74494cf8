package store

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"
)

// ErrInUse means that another command holds a folder, or runs the same shard in it.
var ErrInUse = errors.New("another test is writing there; wait for it, or choose another folder")

// Conclusions are the files from which people and CI read a test's verdict.
var Conclusions = []string{ResultsFile, JUnitFile, SARIFFile, ReportFile, AgreementFile, AgreementPage}

// Folder is a result folder that this process holds. The system releases it if the process dies.
type Folder struct {
	Dir string

	isNew   bool
	unlocks []func()
	removed []removedFile
	moved   [2]string // from and to; see [Folder.SaveBaseline]
	copied  string    // the path of a baseline from elsewhere
}

type removedFile struct {
	path     string
	content  []byte
	modified time.Time
}

// Claim makes a folder if need be, and holds it alone. It fails if one of the files is in the way. They are
// slash-separated paths within the folder, and may be patterns of [path.Match].
func Claim(dir string, files ...string) (*Folder, error) { return claim(dir, false, files) }

// ClaimShard is [Claim] for one file, in a folder that other shards may hold too.
func ClaimShard(dir, file string) (*Folder, error) {
	f, err := claim(dir, true, []string{file})
	if err != nil {
		return nil, err
	}
	unlock, err := lockFile(filepath.Join(dir, "."+file+".lock"), false) // each rewrite replaces the shard's own file
	if err != nil {
		f.Close()
		return nil, fmt.Errorf("%s: %w", filepath.Join(dir, file), err)
	}
	f.unlocks = append(f.unlocks, unlock)
	return f, nil
}

func claim(dir string, shared bool, files []string) (*Folder, error) {
	_, err := os.Stat(dir)
	f := &Folder{Dir: dir, isNew: err != nil && !shared}
	if err := os.MkdirAll(dir, 0o777); err != nil {
		return nil, fmt.Errorf("cannot make the folder: %w", err)
	}
	unlock, err := lockFolder(dir, shared)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", dir, err)
	}
	f.unlocks = []func(){unlock}
	for _, file := range files {
		if err := f.checkRoom(file); err != nil {
			f.Close()
			return nil, err
		}
	}
	return f, nil
}

// checkRoom fails if a foreign file is in the way, or a folder where a file must go, or the reverse.
func (f *Folder) checkRoom(pattern string) error {
	for up := filepath.Dir(filepath.FromSlash(pattern)); up != "."; up = filepath.Dir(up) {
		if info, err := os.Stat(f.path(up)); err == nil && !info.IsDir() {
			return fmt.Errorf("%s is a file, but a folder of that name must be made", f.path(up))
		}
	}
	for _, name := range f.Glob(pattern) {
		if info, err := os.Stat(f.path(name)); err == nil && info.IsDir() {
			return fmt.Errorf("%s is a folder, but a file of that name must be written", f.path(name))
		}
		if err := CheckReplaceable(f.path(name)); err != nil {
			return err
		}
	}
	return nil
}

// Glob returns the folder's files that match a valid pattern of [path.Match].
func (f *Folder) Glob(pattern string) []string {
	names, _ := fs.Glob(os.DirFS(f.Dir), pattern)
	return names
}

func (f *Folder) path(name string) string { return filepath.Join(f.Dir, filepath.FromSlash(name)) }

// SaveBaseline renames the folder's results, which works on a full disk too.
func (f *Folder) SaveBaseline(name string) error {
	if err := f.Clear(name); err != nil {
		return err
	}
	f.moved = [2]string{f.path(ResultsFile), f.path(name)}
	return os.Rename(f.moved[0], f.moved[1])
}

// CopyBaseline copies a file of results into the folder.
func (f *Folder) CopyBaseline(from, name string) error {
	content, err := os.ReadFile(from)
	if err == nil {
		err = f.Clear(name)
	}
	if err != nil {
		return err
	}
	f.copied = f.path(name)
	return WriteBytes(f.copied, content)
}

// Clear removes files of an earlier command, which would pass for those of this one if it is killed or
// cannot write. It leaves foreign files.
func (f *Folder) Clear(names ...string) error {
	for _, name := range names {
		path := f.path(name)
		info, err := os.Stat(path)
		if err != nil || CheckReplaceable(path) != nil {
			continue
		}
		content, err := os.ReadFile(path)
		if err != nil {
			return err
		}
		if err := os.Remove(path); err != nil {
			return err
		}
		f.removed = append(f.removed, removedFile{path, content, info.ModTime()})
	}
	return nil
}

// Restore leaves the folder as [Claim] has found it, for a command that is refused afterwards. It does nothing
// if that command has written results. It closes the folder.
func (f *Folder) Restore() (err error) {
	if f.isNew {
		defer func() { _ = os.Remove(f.Dir) }() // fails unless it is empty
	}
	defer f.Close()
	isRewritten := func(r removedFile) bool { return r.path != f.moved[1] && r.path != f.copied && exists(r.path) }
	if exists(f.moved[0]) || slices.ContainsFunc(f.removed, isRewritten) {
		return nil
	}
	if f.moved[0] != "" {
		err = os.Rename(f.moved[1], f.moved[0])
	} else if f.copied != "" && !exists(f.path(ResultsFile)) {
		err = os.Remove(f.copied)
	}
	for _, r := range f.removed {
		err = errors.Join(err, WriteBytes(r.path, r.content), os.Chtimes(r.path, r.modified, r.modified))
	}
	return err
}

func exists(path string) bool {
	_, err := os.Lstat(path)
	return err == nil
}

// Close lets other commands have the folder.
func (f *Folder) Close() {
	for _, unlock := range slices.Backward(f.unlocks) {
		unlock()
	}
	f.unlocks = nil
}

// lockFile locks a file that exists only for that purpose. One that a killed process has left does no harm.
func lockFile(path string, shared bool) (unlock func(), err error) {
	release, err := lockPath(path, os.O_RDWR|os.O_CREATE, shared)
	if err != nil {
		return nil, err
	}
	return func() {
		release()
		_ = os.Remove(path) // Windows refuses while another shard has it open
	}, nil
}

func lockPath(path string, flag int, shared bool) (unlock func(), err error) {
	f, err := os.OpenFile(path, flag, 0o666)
	if err != nil {
		return nil, err
	}
	// Any other error means that the file system has no locks, which must not stop a test.
	if isTaken(tryLock(f, shared)) {
		_ = f.Close()
		return nil, ErrInUse
	}
	return func() {
		unlockNow(f)
		_ = f.Close()
	}, nil
}
