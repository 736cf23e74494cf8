package contract

import (
	"runtime"
	"testing"
	"unsafe"

	"golang.org/x/sys/unix"
)

// WithoutLandlock lets the programs that the calling goroutine starts see a kernel without Landlock.
func WithoutLandlock(t *testing.T) {
	t.Helper()
	WithoutSystemCall(t, unix.SYS_LANDLOCK_CREATE_RULESET)
}

// WithoutSystemCall lets them see one that lacks a system call.
func WithoutSystemCall(t *testing.T, number uint32) {
	t.Helper()
	runtime.LockOSThread() // the filter stays with the thread, which ends with the test
	filter := []unix.SockFilter{
		{Code: unix.BPF_LD | unix.BPF_W | unix.BPF_ABS},
		{Code: unix.BPF_JMP | unix.BPF_JEQ | unix.BPF_K, K: number, Jf: 1},
		{Code: unix.BPF_RET | unix.BPF_K, K: unix.SECCOMP_RET_ERRNO | uint32(unix.ENOSYS)},
		{Code: unix.BPF_RET | unix.BPF_K, K: unix.SECCOMP_RET_ALLOW},
	}
	program := unix.SockFprog{Len: uint16(len(filter)), Filter: &filter[0]}
	_ = unix.Prctl(unix.PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) // the next call needs it
	if _, _, errno := unix.Syscall(unix.SYS_PRCTL, unix.PR_SET_SECCOMP, unix.SECCOMP_MODE_FILTER, uintptr(unsafe.Pointer(&program))); errno != 0 {
		t.Fatal(errno)
	}
}

// HasLandlock reports whether this kernel enforces the rule for files.
func HasLandlock() bool {
	const withTruncate = 3
	version, _, errno := unix.Syscall(unix.SYS_LANDLOCK_CREATE_RULESET, 0, 0, unix.LANDLOCK_CREATE_RULESET_VERSION)
	return errno == 0 && version >= withTruncate
}
