package text

import (
	"errors"
	"io"
	"io/fs"
	"os"
)

// ErrIrregular means that a path names a pipe, a device, a socket or a folder.
var ErrIrregular = errors.New("not a regular file, as simrun writes it")

// Open opens a file that simrun found in a folder. It accepts only a regular file or a link
// to one, because a pipe or a device could block for ever.
func Open(path string) (*os.File, error) {
	info, err := os.Stat(path)
	if err != nil {
		return nil, err
	}
	if !info.Mode().IsRegular() {
		return nil, &fs.PathError{Op: "open", Path: path, Err: ErrIrregular}
	}
	return os.Open(path)
}

// ReadFile reads such a file as text, decoded by [NewReader].
func ReadFile(path string) ([]byte, error) {
	f, err := Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	return io.ReadAll(NewReader(f))
}
