package store

import (
	"errors"
	"os"
	"path/filepath"

	"golang.org/x/sys/windows"
)

// lockFolder needs a file, because Windows locks no folders.
func lockFolder(dir string, shared bool) (unlock func(), err error) {
	return lockFile(filepath.Join(dir, ".simrun.lock"), shared)
}

func tryLock(f *os.File, shared bool) error {
	how := uint32(windows.LOCKFILE_FAIL_IMMEDIATELY)
	if !shared {
		how |= windows.LOCKFILE_EXCLUSIVE_LOCK
	}
	return windows.LockFileEx(windows.Handle(f.Fd()), how, 0, 1, 0, new(windows.Overlapped))
}

func isTaken(err error) bool { return errors.Is(err, windows.ERROR_LOCK_VIOLATION) }

// unlockNow does not rely on closing, after which Windows may keep the lock for a while.
func unlockNow(f *os.File) {
	_ = windows.UnlockFileEx(windows.Handle(f.Fd()), 0, 1, 0, new(windows.Overlapped))
}
