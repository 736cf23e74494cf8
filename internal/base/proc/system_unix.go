//go:build unix

package proc

import (
	"os"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// HasGroups reports whether the system has process groups.
const HasGroups = true

const (
	sigStop = syscall.SIGSTOP
	sigCont = syscall.SIGCONT
)

// attributes ties a child to the life of this program, and may give it a new group.
func attributes(sharesGroup bool) (*syscall.SysProcAttr, error) {
	a := &syscall.SysProcAttr{Setpgid: !sharesGroup}
	dieWithParent(a)
	return a, nil
}

// ownSession shields a child from signals to this program's group or terminal.
func ownSession() *syscall.SysProcAttr { return &syscall.SysProcAttr{Setsid: true} }

// signalGroup signals all processes of a group. Its leader may be reaped already:
// the system does not reuse a group's number while it has members.
func signalGroup(group int, s syscall.Signal) error { return syscall.Kill(-group, s) }

// CPUTime returns the CPU time of this process.
func CPUTime() time.Duration {
	var u syscall.Rusage
	_ = syscall.Getrusage(syscall.RUSAGE_SELF, &u) // fails only for bad arguments
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}

// socketPair returns two connected sockets. Reads of ours end when it is closed.
func socketPair() (ours, theirs *os.File, err error) {
	syscall.ForkLock.RLock() // no other child may inherit them
	defer syscall.ForkLock.RUnlock()
	fds, err := syscall.Socketpair(syscall.AF_UNIX, syscall.SOCK_STREAM, 0)
	if err != nil {
		return nil, nil, os.NewSyscallError("socketpair", err)
	}
	return socketFile(fds[0]), socketFile(fds[1]), nil
}

// socketFile takes over a socket. Its reads block no thread, and children do not inherit it.
func socketFile(fd int) *os.File {
	syscall.CloseOnExec(fd)
	_ = syscall.SetNonblock(fd, true) // fails only for a closed descriptor
	return os.NewFile(uintptr(fd), "socket")
}

// TakeStreams reserves stdin and stdout for a protocol. Descriptor 0 then reads nothing and
// descriptor 1 writes to stderr, so other code cannot disturb the protocol.
func TakeStreams() (in, out *os.File) {
	defer func() { os.Stdout = os.Stderr }()
	nothing, err := os.Open(os.DevNull)
	if err != nil {
		return os.Stdin, os.Stdout
	}
	defer nothing.Close()
	return move(os.Stdin, nothing), move(os.Stdout, os.Stderr)
}

// move moves f to a private descriptor and points the old one at other. On failure it returns f.
func move(f, other *os.File) *os.File {
	const private = 900 // above the descriptors that a program opens, and within the range of select
	fd := int(f.Fd())
	info, err := f.Stat()
	inputPipe := f == os.Stdin && err == nil && info.Mode()&os.ModeNamedPipe != 0
	for _, least := range []int{private, 10} {
		moved, err := unix.FcntlInt(uintptr(fd), unix.F_DUPFD_CLOEXEC, least)
		if err != nil {
			continue // the limit of open files is lower
		}
		if unix.Dup2(int(other.Fd()), fd) != nil {
			_ = unix.Close(moved)
			return f
		}
		if inputPipe { // with GOMAXPROCS=1, a blocking read holds up all goroutines until the runtime notices
			_ = unix.SetNonblock(moved, true)
		}
		return os.NewFile(uintptr(moved), "protocol")
	}
	return f
}
