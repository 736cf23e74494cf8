//go:build unix && !aix

package store

import (
	"errors"
	"os"

	"golang.org/x/sys/unix"
)

// lockFolder locks the folder itself, which needs no room on the disk and leaves no file.
func lockFolder(dir string, shared bool) (unlock func(), err error) {
	return lockPath(dir, os.O_RDONLY, shared)
}

func tryLock(f *os.File, shared bool) error {
	how := unix.LOCK_EX
	if shared {
		how = unix.LOCK_SH
	}
	return unix.Flock(int(f.Fd()), how|unix.LOCK_NB)
}

func isTaken(err error) bool { return errors.Is(err, unix.EWOULDBLOCK) }

// unlockNow does not rely on closing, because a child has a copy of the descriptor between its fork and its exec.
func unlockNow(f *os.File) { _ = unix.Flock(int(f.Fd()), unix.LOCK_UN) }
