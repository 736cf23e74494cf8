package shim

import (
	"os/exec"
	"runtime"
	"unsafe"

	"golang.org/x/sys/unix"
)

// startConfined starts a program in which each connect fails, as on a machine without a network, and in which the rule
// for files holds. That also covers what no shim can see: native code and child processes. It reports false if the
// system cannot take the network away; the program then starts with it.
func startConfined(cmd *exec.Cmd, files Files) (offline bool, err error) {
	onTemporaryThread(func() {
		if offline = forbidConnect(); !files.isFirstLoad {
			err = files.guard().ConfineThread()
		}
		if err == nil {
			err = cmd.Start()
		}
	})
	return offline, err
}

// onTemporaryThread runs f on a thread that no other goroutine gets afterwards.
func onTemporaryThread(f func()) {
	done := make(chan struct{})
	go func() {
		defer close(done)
		runtime.LockOSThread() // the thread ends with this goroutine, unless it is the main thread
		if unix.Gettid() == unix.Getpid() {
			defer runtime.UnlockOSThread()
			onTemporaryThread(f) // no other goroutine gets a locked thread
			return
		}
		f()
	}()
	<-done
}

// forbidConnect installs a seccomp filter for this thread and its future children.
func forbidConnect() bool {
	filter := []unix.SockFilter{
		{Code: unix.BPF_LD | unix.BPF_W | unix.BPF_ABS}, // the number of the system call
		{Code: unix.BPF_JMP | unix.BPF_JEQ | unix.BPF_K, K: unix.SYS_CONNECT, Jf: 1},
		{Code: unix.BPF_RET | unix.BPF_K, K: unix.SECCOMP_RET_ERRNO | uint32(unix.ENETUNREACH)},
		{Code: unix.BPF_RET | unix.BPF_K, K: unix.SECCOMP_RET_ALLOW},
	}
	program := unix.SockFprog{Len: uint16(len(filter)), Filter: &filter[0]}
	if unix.Prctl(unix.PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) != nil {
		return false
	}
	_, _, errno := unix.Syscall(unix.SYS_PRCTL, unix.PR_SET_SECCOMP, unix.SECCOMP_MODE_FILTER, uintptr(unsafe.Pointer(&program)))
	return errno == 0
}

// readSoon reads an answer that comes within microseconds. An ordinary system call would make Go's runtime
// wake other threads, which costs more than the step. If the answer takes long, the runtime's attempt to
// preempt the goroutine ends this read with EINTR.
func readSoon(fd int, b []byte) (int, error) {
	n, _, errno := unix.RawSyscall(unix.SYS_READ, uintptr(fd), uintptr(unsafe.Pointer(&b[0])), uintptr(len(b)))
	if errno != 0 {
		return 0, errno
	}
	return int(n), nil
}

// writeSoon is like [readSoon]. It writes as much as it can without waiting.
func writeSoon(fd int, b []byte) (written int) {
	n, _, errno := unix.RawSyscall6(unix.SYS_SENDTO, uintptr(fd), uintptr(unsafe.Pointer(&b[0])), uintptr(len(b)), unix.MSG_DONTWAIT|unix.MSG_NOSIGNAL, 0, 0)
	if errno != 0 {
		return 0
	}
	return int(n)
}
