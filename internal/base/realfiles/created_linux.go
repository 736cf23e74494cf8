package realfiles

import (
	"io/fs"
	"time"

	"golang.org/x/sys/unix"
)

// createdAt returns the zero time if the file system does not know.
func createdAt(path string, _ fs.FileInfo) time.Time {
	var file unix.Statx_t
	if unix.Statx(unix.AT_FDCWD, path, unix.AT_SYMLINK_NOFOLLOW, unix.STATX_BTIME, &file) != nil || file.Mask&unix.STATX_BTIME == 0 {
		return time.Time{}
	}
	return time.Unix(file.Btime.Sec, int64(file.Btime.Nsec))
}
