//go:build darwin || freebsd || netbsd

package realfiles

import (
	"io/fs"
	"syscall"
	"time"
)

func createdAt(_ string, info fs.FileInfo) time.Time {
	if file, ok := info.Sys().(*syscall.Stat_t); ok {
		return time.Unix(file.Birthtimespec.Unix())
	}
	return time.Time{}
}
