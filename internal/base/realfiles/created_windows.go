package realfiles

import (
	"io/fs"
	"syscall"
	"time"
)

func createdAt(_ string, info fs.FileInfo) time.Time {
	if file, ok := info.Sys().(*syscall.Win32FileAttributeData); ok {
		return time.Unix(0, file.CreationTime.Nanoseconds())
	}
	return time.Time{}
}
