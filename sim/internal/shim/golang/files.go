package golang

import (
	"context"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/tetratelabs/wazero/experimental/sys"

	"github.com/lockchaos/simrun/internal/base/realfiles"
	"github.com/lockchaos/simrun/sim/internal/shim/wire"
)

// guardedFS is the real file system, but asks before each change. All of WASI's functions
// for files end here, with a path from the root.
type guardedFS struct {
	sys.FS
	root    string
	program *Program
}

// allows reports whether the running process may do an operation.
func (g guardedFS) allows(do, path string, flags int) bool {
	p := g.program.running
	return !p.isLoaded || p.allowsFile(wire.FileOperation{Do: do, Path: []byte(g.root + filepath.FromSlash(path)), Flags: flags}, p.runningStack)
}

// runningStack returns the stack of the goroutine that has called the host.
func (p *Process) runningStack() string {
	if _, err := p.module.ExportedFunction("nameCaller").Call(context.Background()); err != nil {
		return ""
	}
	return p.sender.Stack
}

func (g guardedFS) Unlink(path string) sys.Errno {
	if !g.allows(string(realfiles.Remove), path, 0) {
		return sys.EPERM
	}
	return g.FS.Unlink(path)
}

func (g guardedFS) Rmdir(path string) sys.Errno {
	if !g.allows(string(realfiles.Remove), path, 0) {
		return sys.EPERM
	}
	return g.FS.Rmdir(path)
}

func (g guardedFS) Rename(from, to string) sys.Errno {
	if !g.allows(string(realfiles.Rename), from, 0) || !g.allows(string(realfiles.Replace), to, 0) {
		return sys.EPERM
	}
	return g.FS.Rename(from, to)
}

func (g guardedFS) Mkdir(path string, permissions fs.FileMode) sys.Errno {
	if !g.allows(string(realfiles.Create), path, 0) {
		return sys.EPERM
	}
	return g.FS.Mkdir(path, permissions)
}

func (g guardedFS) Link(from, to string) sys.Errno {
	if !g.allows(string(realfiles.Create), to, 0) {
		return sys.EPERM
	}
	return g.FS.Link(from, to)
}

func (g guardedFS) Symlink(target, link string) sys.Errno {
	if !g.allows(string(realfiles.Create), link, 0) {
		return sys.EPERM
	}
	return g.FS.Symlink(target, link)
}

func (g guardedFS) Utimens(path string, accessed, modified int64) sys.Errno {
	if !g.allows(string(realfiles.Modify), path, 0) {
		return sys.EPERM
	}
	return g.FS.Utimens(path, accessed, modified)
}

var systemFlags = map[sys.Oflag]int{
	sys.O_RDWR: os.O_RDWR, sys.O_WRONLY: os.O_WRONLY, sys.O_APPEND: os.O_APPEND, sys.O_CREAT: os.O_CREATE, sys.O_EXCL: os.O_EXCL, sys.O_TRUNC: os.O_TRUNC,
}

func (g guardedFS) OpenFile(path string, flag sys.Oflag, permissions fs.FileMode) (sys.File, sys.Errno) {
	if flag&(sys.O_RDWR|sys.O_WRONLY|sys.O_TRUNC|sys.O_CREAT) == 0 {
		return g.FS.OpenFile(path, flag, permissions)
	}
	flags := 0
	for own, system := range systemFlags {
		if flag&own != 0 {
			flags |= system
		}
	}
	if !g.allows(wire.FileOpen, path, flags) {
		return nil, sys.EPERM
	}
	f, errno := g.FS.OpenFile(path, flag, permissions)
	if pollable, ok := f.(sys.PollableFile); ok { // as each file of the system is
		f = guardedFile{pollable, g, path, flag&(sys.O_APPEND|sys.O_TRUNC) != 0}
	}
	return f, errno
}

// guardedFile is open for writing. The set-up may have opened it.
type guardedFile struct {
	sys.PollableFile
	fs    guardedFS
	path  string
	isLog bool
}

func (f guardedFile) Truncate(size int64) sys.Errno {
	if !f.fs.allows(string(realfiles.Overwrite), f.path, 0) {
		return sys.EPERM
	}
	return f.PollableFile.Truncate(size)
}

func (f guardedFile) Write(b []byte) (int, sys.Errno) {
	if !f.isLog && !f.fs.allows(string(realfiles.Overwrite), f.path, 0) {
		return 0, sys.EPERM
	}
	return f.PollableFile.Write(b)
}

func (f guardedFile) Pwrite(b []byte, offset int64) (int, sys.Errno) {
	if !f.fs.allows(string(realfiles.Overwrite), f.path, 0) {
		return 0, sys.EPERM
	}
	return f.PollableFile.Pwrite(b, offset)
}
