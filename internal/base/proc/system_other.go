//go:build !unix

package proc

import (
	"os"
	"syscall"
	"time"
)

// HasGroups reports whether the system has process groups.
const HasGroups = false

// These signals do not exist here; signalGroup rejects them.
const (
	sigStop syscall.Signal = 255
	sigCont syscall.Signal = 255
)

func attributes(sharesGroup bool) (*syscall.SysProcAttr, error) {
	if !sharesGroup {
		return nil, ErrUnsupported
	}
	return nil, nil
}

func ownSession() *syscall.SysProcAttr { return nil }

func signalGroup(int, syscall.Signal) error { return ErrUnsupported }

func socketPair() (ours, theirs *os.File, err error) { return nil, nil, ErrUnsupported }

func socketFile(fd int) *os.File { return os.NewFile(uintptr(fd), "socket") }

func statOf(int) (stat, error) { return stat{}, ErrUnsupported }

func threadsOf(int) ([]stat, error) { return nil, ErrUnsupported }

var launched = time.Now()

// CPUTime approximates the CPU time of this process by the real time.
func CPUTime() time.Duration { return time.Since(launched) }

// TakeStreams reserves stdin and stdout for a protocol. [os.Stdout] then writes to stderr.
func TakeStreams() (in, out *os.File) {
	in, out = os.Stdin, os.Stdout
	os.Stdout = os.Stderr
	return in, out
}
