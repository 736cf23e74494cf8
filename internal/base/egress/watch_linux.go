//go:build amd64 || arm64

package egress

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"unsafe"

	"golang.org/x/sys/unix"

	"github.com/lockchaos/simrun/internal/base/realfiles"
	"github.com/lockchaos/simrun/internal/base/stack"
)

// Watch is [Start] with a seccomp filter. It needs Linux 5.7, and fails in some sandboxes.
func Watch(exempt *os.File, logs []string, before func(Write)) error {
	runtime.LockOSThread() // callSite and install are each about one thread
	defer runtime.UnlockOSThread()
	site, err := callSite()
	if err != nil {
		return err
	}
	memory, err := os.Open("/proc/self/mem")
	if err != nil {
		return err
	}
	unwatched := append([]int{int(exempt.Fd())}, harmlessOutputs(logs)...)
	unwatched = unwatched[:min(len(unwatched), maxExempt)]
	listener, err := install(filter(site, unwatched))
	if err != nil {
		return errors.Join(fmt.Errorf("seccomp: %w", err), memory.Close())
	}
	w := &watcher{listener: listener, memory: memory, before: before, exempt: unwatched}
	go w.serve()
	return nil
}

// notification and response are the structs of seccomp_unotify(2).
type (
	notification struct {
		id        uint64
		thread, _ uint32
		systemCall
	}
	response struct {
		id, _ uint64
		errno int32
		flags uint32
	}
)

type watcher struct {
	listener    uintptr
	memory      *os.File
	before      func(Write)
	exempt      []int
	connections sync.Map // the socket of each inode, because it takes long to find the listeners
}

func (w *watcher) serve() {
	for {
		var n notification
		switch w.ioctl(unix.SECCOMP_IOCTL_NOTIF_RECV, unsafe.Pointer(&n)) {
		case 0:
		case unix.EINTR, unix.ENOENT: // a signal has interrupted this call or the write
			continue
		default: // somebody has closed the listener, so the writes fail from now on
			return
		}
		switch fd := int(n.args[0]); {
		case n.number != unix.SYS_CLOSE: // another goroutine, because the decision may close a file
			go func() { w.ask(n, w.writesOf(n.systemCall)) }()
		case slices.Contains(w.exempt, fd) && unix.Dup3(int(w.memory.Fd()), fd, unix.O_CLOEXEC) == nil:
			w.answer(response{id: n.id}) // the file is closed, but its number would exempt a later connection
		case endsFork(n.systemCall):
			go w.ask(n, []Write{{StartsProgram: true}})
		default:
			w.ask(n, nil)
		}
	}
}

// endsFork reports whether a close is that of the pipe which Go has made for a new program. It is the first call after
// the failed fork during which the watcher can run.
func endsFork(call systemCall) bool {
	var file unix.Stat_t
	isPipe := unix.Fstat(int(call.args[0]), &file) == nil && file.Mode&unix.S_IFMT == unix.S_IFIFO
	return isPipe && slices.ContainsFunc(callerOf(call).Frames, func(f stack.Frame) bool { return f.Func == "syscall.forkExec" })
}

// ask lets a call go on when all its writes are allowed.
func (w *watcher) ask(n notification, writes []Write) {
	if len(writes) == 0 {
		w.answer(response{id: n.id, flags: unix.SECCOMP_USER_NOTIF_FLAG_CONTINUE})
		return
	}
	first := writes[0]
	first.Writer = sync.OnceValue(func() stack.Goroutine { return callerOf(n.systemCall) })
	first.Resume = func(isAllowed bool) {
		if isAllowed {
			w.ask(n, writes[1:])
		} else {
			w.answer(response{id: n.id, errno: -int32(unix.EPERM)})
		}
	}
	w.before(first)
}

func (w *watcher) answer(r response) {
	for errno := unix.EINTR; errno == unix.EINTR; { // after any other error, the call no longer waits
		errno = w.ioctl(unix.SECCOMP_IOCTL_NOTIF_SEND, unsafe.Pointer(&r))
	}
}

func (w *watcher) ioctl(request uintptr, argument unsafe.Pointer) unix.Errno {
	_, _, errno := unix.Syscall(unix.SYS_IOCTL, w.listener, request, uintptr(argument))
	return errno
}

// writesOf says what a call would do outside of this process.
func (w *watcher) writesOf(call systemCall) []Write {
	switch a := call.args; call.number {
	case unix.SYS_OPENAT:
		return change(realfiles.Opening(int(a[2])), w.path(int32(a[0]), a[1]))
	case unix.SYS_MKDIRAT, unix.SYS_MKNODAT:
		return change(realfiles.Create, w.path(int32(a[0]), a[1]))
	case unix.SYS_LINKAT:
		return change(realfiles.Create, w.path(int32(a[2]), a[3]))
	case unix.SYS_SYMLINKAT:
		return change(realfiles.Create, w.path(int32(a[1]), a[2]))
	case unix.SYS_FCHMODAT, unix.SYS_FCHMODAT2, unix.SYS_FCHOWNAT, unix.SYS_UTIMENSAT:
		return change(realfiles.Modify, w.path(int32(a[0]), a[1]))
	case unix.SYS_FCHMOD, unix.SYS_FCHOWN:
		return change(realfiles.Modify, pathOf(int(a[0])))
	case unix.SYS_TRUNCATE:
		return change(realfiles.Overwrite, w.path(unix.AT_FDCWD, a[0]))
	case unix.SYS_UNLINKAT:
		return change(realfiles.Remove, w.path(int32(a[0]), a[1]))
	case unix.SYS_RENAMEAT, unix.SYS_RENAMEAT2:
		return append(change(realfiles.Rename, w.path(int32(a[0]), a[1])), change(realfiles.Replace, w.path(int32(a[2]), a[3]))...)
	case unix.SYS_SENDTO:
		return w.output(int(a[0]), w.read(a[4], a[5]), realfiles.Append)
	case unix.SYS_SENDMSG, unix.SYS_SENDMMSG:
		header := append(w.read(a[1], 12), make([]byte, 12)...) // it begins with the address and its length
		return w.output(int(a[0]), w.read(binary.NativeEndian.Uint64(header), uint64(binary.NativeEndian.Uint32(header[8:]))), realfiles.Append)
	case unix.SYS_SPLICE, unix.SYS_COPY_FILE_RANGE:
		return w.output(int(a[2]), nil, realfiles.Append)
	case unix.SYS_PWRITE64, unix.SYS_FTRUNCATE:
		return w.output(int(a[0]), nil, realfiles.Overwrite)
	default:
		return w.output(int(a[0]), nil, realfiles.Append)
	}
}

func change(action realfiles.Action, path string) []Write {
	return []Write{{File: realfiles.Change{Action: action, Path: path}}}
}

// output describes a write to a descriptor. to is the address of a datagram, or empty. A file gets the action.
func (w *watcher) output(fd int, to []byte, action realfiles.Action) []Write {
	var file unix.Stat_t
	if unix.Fstat(fd, &file) != nil {
		return nil
	}
	switch {
	case hasName(file):
		return change(action, pathOf(fd))
	case file.Mode&unix.S_IFMT == unix.S_IFSOCK:
		known, _ := w.connections.Load(file.Ino)
		s, isKnown := known.(socket)
		if !isKnown {
			s = socketOf(fd)
		}
		if len(to) > 0 {
			s.peer = parseAddress(to)
		} else if s.peer != (Address{}) {
			w.connections.Store(file.Ino, s)
		}
		if write, isToServer := s.write(); isToServer {
			return []Write{write}
		}
	}
	return nil
}

// read returns a part of this process's memory. With a bad address it is short, and the call fails too.
func (w *watcher) read(address, length uint64) []byte {
	part := make([]byte, min(length, unix.PathMax))
	n, _ := w.memory.ReadAt(part, int64(address))
	return part[:n]
}

// path returns the absolute path of a name in the folder with a descriptor.
func (w *watcher) path(folder int32, address uint64) string {
	name, _, _ := bytes.Cut(w.read(address, unix.PathMax), []byte{0})
	if folder == unix.AT_FDCWD || filepath.IsAbs(string(name)) {
		return absolute(string(name))
	}
	return strings.TrimSuffix(pathOf(int(folder))+"/"+string(name), "/") // without a name, the descriptor is the file
}

// callerOf returns the goroutine that waits in a call, or the zero value.
func callerOf(call systemCall) stack.Goroutine {
	args := fmt.Sprintf("%#x, %#x, %#x, ", call.number, call.args[0], call.args[1])
	isCall := func(f stack.Frame) bool {
		return strings.HasPrefix(f.Func, "syscall.Syscall") && strings.HasPrefix(f.Args, args)
	}
	for _, g := range stack.Parse(stack.All()) {
		if slices.ContainsFunc(g.Frames, isCall) {
			return g
		}
	}
	return stack.Goroutine{}
}
