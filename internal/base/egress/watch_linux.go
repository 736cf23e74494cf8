//go:build amd64 || arm64

package egress

import (
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"reflect"
	"runtime"
	"syscall"
	"unsafe"

	"golang.org/x/sys/unix"
)

// Watch calls before for the first write to each connection, for the rest of this process's life. The write waits
// until that returns, so before prevents it by ending the process. before may write only to exempt.
//
// It needs Linux 5.7, and fails in some sandboxes.
func Watch(exempt *os.File, before func(Write)) error {
	memory, err := os.Open("/proc/self/mem")
	if err != nil {
		return err
	}
	listener, err := install(filter(exempt.Fd()))
	if err != nil {
		return errors.Join(fmt.Errorf("seccomp: %v", err.Error()), memory.Close()) // ENOSYS must not read as ErrUnsupported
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

// filter holds back write and writev. It lets those pass whose caller may keep the watcher from running: the
// runtime's output and its wake-ups. It lets shared libraries pass, because an interpreter inherits the filter.
func filter(exempt uintptr) []unix.SockFilter {
	const (
		number      = unsafe.Offsetof(systemCall{}.number)
		instruction = unsafe.Offsetof(systemCall{}.instruction) + 4 // its upper half
		descriptor  = unsafe.Offsetof(systemCall{}.args)
		length      = descriptor + 2*8
		wakeUp      = 8 // the length of a write to an eventfd
	)
	load := func(offset uintptr) unix.SockFilter {
		return unix.SockFilter{Code: unix.BPF_LD | unix.BPF_W | unix.BPF_ABS, K: uint32(offset)}
	}
	skip := func(test uint16, value uintptr, ifTrue, ifFalse uint8) unix.SockFilter {
		return unix.SockFilter{Code: unix.BPF_JMP | test | unix.BPF_K, K: uint32(value), Jt: ifTrue, Jf: ifFalse}
	}
	allow := unix.SockFilter{Code: unix.BPF_RET | unix.BPF_K, K: unix.SECCOMP_RET_ALLOW}
	goCode := reflect.ValueOf(syscall.RawSyscall6).Pointer() >> 32
	return []unix.SockFilter{
		load(number), skip(unix.BPF_JEQ, unix.SYS_WRITEV, 5, 0),
		skip(unix.BPF_JEQ, unix.SYS_WRITE, 1, 0), allow,
		load(length), skip(unix.BPF_JEQ, wakeUp, 0, 1), allow,
		load(descriptor), skip(unix.BPF_JGT, uintptr(unix.Stderr), 1, 0), allow,
		skip(unix.BPF_JEQ, exempt, 0, 1), allow,
		load(instruction), skip(unix.BPF_JGT, goCode, 0, 1), allow,
		{Code: unix.BPF_RET | unix.BPF_K, K: unix.SECCOMP_RET_USER_NOTIF},
	}
}

// install gives all threads the filter, and returns the descriptor of its notifications.
func install(filter []unix.SockFilter) (uintptr, error) {
	runtime.LockOSThread() // both calls are about one thread
	defer runtime.UnlockOSThread()
	if err := unix.Prctl(unix.PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0); err != nil {
		return 0, err
	}
	const flags = unix.SECCOMP_FILTER_FLAG_NEW_LISTENER | unix.SECCOMP_FILTER_FLAG_TSYNC | unix.SECCOMP_FILTER_FLAG_TSYNC_ESRCH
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
		if isOwnThread := unix.Tgkill(os.Getpid(), int(n.thread), 0) == nil; isOwnThread {
			w.inspect(n.systemCall)
		}
		goOn := response{id: n.id, flags: unix.SECCOMP_USER_NOTIF_FLAG_CONTINUE}
		for errno := unix.EINTR; errno == unix.EINTR; { // after any other error, the write no longer waits
			errno = w.ioctl(unix.SECCOMP_IOCTL_NOTIF_SEND, unsafe.Pointer(&goOn))
		}
	}
}

func (w *watcher) ioctl(request uintptr, argument unsafe.Pointer) unix.Errno {
	_, _, errno := unix.Syscall(unix.SYS_IOCTL, w.listener, request, uintptr(argument))
	return errno
}

func (w *watcher) inspect(call systemCall) {
	fd := int(call.args[0])
	var file unix.Stat_t
	if !isStream(fd) || unix.Fstat(fd, &file) != nil || w.seen[file.Ino] {
		return
	}
	write, isOfClient := describe(fd)
	if write.head = w.head(call); len(write.head) == 0 {
		return
	}
	if w.seen[file.Ino] = true; isOfClient {
		w.before(write)
	}
}

// head returns the first bytes of a write.
func (w *watcher) head(call systemCall) []byte {
	const enough = 16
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
