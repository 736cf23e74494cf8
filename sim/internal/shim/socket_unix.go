//go:build unix

package shim

import (
	"bufio"
	"errors"
	"io"
	"os"
	"os/exec"
	"syscall"

	"golang.org/x/sys/unix"
)

// socketPair returns simrun's end and the interpreter's end of a new connection.
func socketPair() (near *socket, far *os.File, err error) {
	syscall.ForkLock.RLock() // no other child may inherit them
	fds, err := syscall.Socketpair(syscall.AF_UNIX, syscall.SOCK_STREAM, 0)
	if err == nil {
		syscall.CloseOnExec(fds[0])
		syscall.CloseOnExec(fds[1])
	}
	syscall.ForkLock.RUnlock()
	if err != nil {
		return nil, nil, os.NewSyscallError("socketpair", err)
	}
	fd, limit := unixSocket(fds[0]), syscall.NsecToTimeval(int64(patience))
	_ = syscall.SetsockoptTimeval(fds[0], syscall.SOL_SOCKET, syscall.SO_RCVTIMEO, &limit) // every Unix has this option
	return &socket{fd: fd, lines: bufio.NewReader(fd)}, os.NewFile(uintptr(fds[1]), "shim"), nil
}

type unixSocket int

func (s unixSocket) Read(b []byte) (int, error) {
	for read := readSoon; ; read = syscall.Read {
		switch n, err := read(int(s), b); {
		case errors.Is(err, syscall.EINTR):
		case errors.Is(err, syscall.EAGAIN):
			return 0, errSilent
		case err != nil:
			return 0, err
		case n == 0:
			return 0, io.EOF
		default:
			return n, nil
		}
	}
}

func (s unixSocket) write(b []byte, file *os.File) error {
	var rights []byte
	if file != nil {
		rights = syscall.UnixRights(int(file.Fd()))
	} else {
		b = b[writeSoon(int(s), b):]
	}
	for len(b) > 0 {
		n, err := syscall.SendmsgN(int(s), b, rights, nil, 0)
		if errors.Is(err, syscall.EINTR) {
			continue
		}
		if err != nil {
			return err
		}
		b, rights = b[n:], nil
	}
	return nil
}

func (s unixSocket) awaitInput(other descriptor) error {
	for {
		fds := []unix.PollFd{{Fd: int32(s), Events: unix.POLLIN}, {Fd: int32(other.(unixSocket)), Events: unix.POLLIN}}
		switch n, err := unix.Poll(fds, int(patience.Milliseconds())); {
		case errors.Is(err, syscall.EINTR):
		case err == nil && n == 0:
			return errSilent
		case err != nil || fds[0].Revents == 0:
			return errGone
		default:
			return nil
		}
	}
}

func (s unixSocket) inheritable() (int, error) {
	const lowest = 900 // above those that the start of a child moves around
	fd, err := unix.FcntlInt(uintptr(s), unix.F_DUPFD, lowest)
	return fd, os.NewSyscallError("fcntl", err)
}

// inheritedSocket returns the socket with a number from [descriptor.inheritable]. It is only for sending.
func inheritedSocket(number int) *socket { return &socket{fd: unixSocket(number)} }

// leadGroup puts a program and its children into a group of their own, for [killGroup].
func leadGroup(cmd *exec.Cmd) { cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true} }

func killGroup(cmd *exec.Cmd) { _ = syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) }

func (s unixSocket) close() { _ = syscall.Close(int(s)) }
