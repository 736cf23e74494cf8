//go:build amd64 || arm64

package egress

import (
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"unsafe"

	"golang.org/x/sys/unix"

	"github.com/lockchaos/simrun/internal/base/stack"
)

// Watch calls before for the first write to each connection, for the rest of this process's life. The write waits
// until that returns, so before prevents it by ending the process. before may write only to exempt.
//
// A background client may read, and before sees each of its writes. Its other commands wait for ever: a run may have
// caused them, and an error could make the client end the process.
//
// It needs Linux 5.7, and fails in some sandboxes.
func Watch(exempt *os.File, before func(Write)) error {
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
	listener, err := install(filter(site, append(writableFiles(), int(exempt.Fd()))))
	if err != nil {
		return errors.Join(fmt.Errorf("seccomp: %w", err), memory.Close())
	}
	w := &watcher{listener: listener, memory: memory, before: before, seen: map[uint64]bool{}}
	go w.serve()
	return nil
}

// systemCall, notification and response are the structs of seccomp_unotify(2).
type (
	systemCall struct {
		number, _   uint32
		instruction uint64
		args        [6]uint64
	}
	notification struct {
		id        uint64
		thread, _ uint32
		systemCall
	}
	response struct {
		id, _    uint64
		_, flags uint32
	}
)

// callSite returns the address from which package syscall enters the kernel, as it does to read this file.
func callSite() (uint64, error) {
	call, err := os.ReadFile("/proc/thread-self/syscall")
	if err != nil {
		return 0, err
	}
	line := strings.TrimSpace(string(call))
	return strconv.ParseUint(line[strings.LastIndex(line, " ")+1:], 0, 64)
}

// filter holds back write and writev, but for the exempt descriptors only close. It sees only the writes from site,
// because the runtime and the race detector keep the watcher from running, and an interpreter inherits the filter.
func filter(site uint64, exempt []int) []unix.SockFilter {
	const (
		number      = unsafe.Offsetof(systemCall{}.number)
		instruction = unsafe.Offsetof(systemCall{}.instruction)
		descriptor  = unsafe.Offsetof(systemCall{}.args)
		length      = descriptor + 2*8
		execError   = 8 // the length of the write by which a fork reports a failed exec, while this process stands still
	)
	load := func(offset uintptr) unix.SockFilter {
		return unix.SockFilter{Code: unix.BPF_LD | unix.BPF_W | unix.BPF_ABS, K: uint32(offset)}
	}
	skip := func(test uint16, value uintptr, ifTrue, ifFalse uint8) unix.SockFilter {
		return unix.SockFilter{Code: unix.BPF_JMP | test | unix.BPF_K, K: uint32(value), Jt: ifTrue, Jf: ifFalse}
	}
	allow := unix.SockFilter{Code: unix.BPF_RET | unix.BPF_K, K: unix.SECCOMP_RET_ALLOW}
	hold := unix.SockFilter{Code: unix.BPF_RET | unix.BPF_K, K: unix.SECCOMP_RET_USER_NOTIF}
	program := []unix.SockFilter{
		load(number), skip(unix.BPF_JEQ, unix.SYS_CLOSE, 6, 0), skip(unix.BPF_JEQ, unix.SYS_WRITEV, 5, 0),
		skip(unix.BPF_JEQ, unix.SYS_WRITE, 1, 0), allow,
		load(length), skip(unix.BPF_JEQ, execError, 0, 1), allow,
		load(descriptor), skip(unix.BPF_JGT, uintptr(unix.Stderr), 1, 0), allow,
	}
	ifClose := skip(unix.BPF_JEQ, unix.SYS_CLOSE, 0, 1)
	for _, fd := range exempt {
		program = append(program, skip(unix.BPF_JEQ, uintptr(fd), 0, 4), load(number), ifClose, hold, allow)
	}
	return append(program, load(number), ifClose, allow,
		load(instruction), skip(unix.BPF_JEQ, uintptr(site), 1, 0), allow,
		load(instruction+4), skip(unix.BPF_JEQ, uintptr(site>>32), 1, 0), allow, hold)
}

// install gives all threads the filter, and returns the descriptor of its notifications.
func install(filter []unix.SockFilter) (uintptr, error) {
	if err := unix.Prctl(unix.PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0); err != nil {
		return 0, err
	}
	const flags = unix.SECCOMP_FILTER_FLAG_NEW_LISTENER | unix.SECCOMP_FILTER_FLAG_TSYNC | unix.SECCOMP_FILTER_FLAG_TSYNC_ESRCH |
		unix.SECCOMP_FILTER_FLAG_SPEC_ALLOW // or older kernels slow the process down with a mitigation
	program := unix.SockFprog{Len: uint16(len(filter)), Filter: &filter[0]}
	listener, _, errno := unix.Syscall(unix.SYS_SECCOMP, unix.SECCOMP_SET_MODE_FILTER, flags, uintptr(unsafe.Pointer(&program)))
	if errno != 0 {
		return 0, errno
	}
	return listener, nil
}

type watcher struct {
	listener uintptr
	memory   *os.File
	before   func(Write)
	seen     map[uint64]bool // by a socket's inode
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
		answer := response{id: n.id, flags: unix.SECCOMP_USER_NOTIF_FLAG_CONTINUE}
		switch isOwnThread := unix.Tgkill(os.Getpid(), int(n.thread), 0) == nil; {
		case !isOwnThread:
		case n.number == unix.SYS_CLOSE: // close the file but keep its number, which would exempt a later connection
			if unix.Dup3(int(w.memory.Fd()), int(n.args[0]), unix.O_CLOEXEC) == nil {
				answer.flags = 0
			}
		case !w.allows(n.systemCall):
			continue
		}
		for errno := unix.EINTR; errno == unix.EINTR; { // after any other error, the write no longer waits
			errno = w.ioctl(unix.SECCOMP_IOCTL_NOTIF_SEND, unsafe.Pointer(&answer))
		}
	}
}

func (w *watcher) ioctl(request uintptr, argument unsafe.Pointer) unix.Errno {
	_, _, errno := unix.Syscall(unix.SYS_IOCTL, w.listener, request, uintptr(argument))
	return errno
}

func (w *watcher) allows(call systemCall) bool {
	fd := int(call.args[0])
	var file unix.Stat_t
	if !isStream(fd) || unix.Fstat(fd, &file) != nil || w.seen[file.Ino] {
		return true
	}
	write, isOfClient := describe(fd)
	if write.head = w.head(call); len(write.head) == 0 {
		return true
	}
	write.isWhole = call.number == unix.SYS_WRITE && uint64(len(write.head)) == call.args[2]
	if isOfClient {
		if write.IsForRedis() || tlsRecord.Match(write.head) {
			write.Writer = callerOf(call)
		}
		w.before(write)
	}
	if write.IsOfBackgroundClient() { // a run may use this connection next
		return write.OnlyReads()
	}
	w.seen[file.Ino] = true
	return true
}

// callerOf returns the goroutine that waits in a call, or the zero value.
func callerOf(call systemCall) stack.Goroutine {
	args := fmt.Sprintf("%#x, %#x, ", call.number, call.args[0])
	isCall := func(f stack.Frame) bool { return f.Func == "syscall.Syscall" && strings.HasPrefix(f.Args, args) }
	for _, g := range stack.Parse(stack.All()) {
		if slices.ContainsFunc(g.Frames, isCall) {
			return g
		}
	}
	return stack.Goroutine{}
}

// head returns the first bytes of a write.
func (w *watcher) head(call systemCall) []byte {
	const enough = 1 << 10
	address, length := call.args[1], call.args[2]
	if call.number == unix.SYS_WRITEV {
		var first [unix.SizeofIovec]byte
		_, _ = w.memory.ReadAt(first[:], int64(address)) // with a bad address, the write fails too
		address, length = binary.NativeEndian.Uint64(first[:]), binary.NativeEndian.Uint64(first[8:])
	}
	head := make([]byte, min(length, enough))
	n, _ := w.memory.ReadAt(head, int64(address))
	return head[:n]
}
