//go:build amd64 || arm64

package egress

import (
	"fmt"
	"io"
	"os"
	"slices"
	"strconv"

	"golang.org/x/sys/unix"
)

// This file looks at the files that the set-up has left open.

// output is a descriptor that is open for writing, and is no socket.
type output struct {
	fd      int
	path    string // empty unless it is a regular file with a name
	isAtEnd bool
}

func outputs() (all []output) {
	for _, fd := range descriptors() {
		var file unix.Stat_t
		flags, err := unix.FcntlInt(uintptr(fd), unix.F_GETFL, 0)
		if err != nil || unix.Fstat(fd, &file) != nil || fd <= unix.Stderr || flags&unix.O_ACCMODE == unix.O_RDONLY || file.Mode&unix.S_IFMT == unix.S_IFSOCK {
			continue
		}
		o := output{fd: fd}
		if hasName(file) {
			offset, _ := unix.Seek(fd, 0, io.SeekCurrent) // a regular file has one
			o.path, o.isAtEnd = pathOf(fd), flags&unix.O_APPEND != 0 || offset >= file.Size
		}
		all = append(all, o)
	}
	return all
}

func hasName(file unix.Stat_t) bool { return file.Mode&unix.S_IFMT == unix.S_IFREG && file.Nlink > 0 }

// OpenLogs returns the paths of the open files whose next write would only add to their end.
func OpenLogs() (paths []string) {
	for _, o := range outputs() {
		if o.isAtEnd {
			paths = append(paths, o.path)
		}
	}
	return paths
}

// ReopenReadOnly takes the right to write from some open files. No later guard would see native code use it.
func ReopenReadOnly(chosen func(path string) bool) {
	for _, o := range outputs() {
		if o.path == "" || !chosen(o.path) {
			continue
		}
		reader, err := unix.Open(o.path, unix.O_RDONLY|unix.O_CLOEXEC, 0)
		if err != nil { // the writes of Go code are still held
			continue
		}
		offset, _ := unix.Seek(o.fd, 0, io.SeekCurrent) // these calls get valid descriptors of regular files
		_, _ = unix.Seek(reader, offset, io.SeekStart)
		_ = unix.Dup3(reader, o.fd, unix.O_CLOEXEC)
		_ = unix.Close(reader)
	}
}

// harmlessOutputs returns the descriptors to which a write destroys nothing: those of some logs, of pipes and of devices.
func harmlessOutputs(logs []string) (all []int) {
	for _, o := range outputs() {
		if o.path == "" || slices.Contains(logs, o.path) {
			all = append(all, o.fd)
		}
	}
	return all
}

func descriptors() (all []int) {
	entries, _ := os.ReadDir("/proc/self/fd") // without it, no server or file is exempt
	for _, entry := range entries {
		fd, _ := strconv.Atoi(entry.Name())
		all = append(all, fd)
	}
	return all
}

func pathOf(fd int) string {
	path, _ := os.Readlink(fmt.Sprint("/proc/self/fd/", fd)) // with a bad descriptor, the call fails too
	return path
}
