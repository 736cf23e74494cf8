//go:build !windows && (!unix || aix)

package store

import (
	"errors"
	"os"
)

func lockFolder(string, bool) (unlock func(), err error) { return func() {}, nil }

func tryLock(*os.File, bool) error { return errors.ErrUnsupported }

func isTaken(error) bool { return false }

func unlockNow(*os.File) {}
