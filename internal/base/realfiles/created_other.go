//go:build !(linux || darwin || freebsd || netbsd || windows)

package realfiles

import (
	"io/fs"
	"time"
)

// createdAt lets each file count as older than the test.
func createdAt(string, fs.FileInfo) time.Time { return time.Time{} }
