//go:build !(linux && (amd64 || arm64))

package egress

import (
	"errors"
	"os"
)

// Watch needs Linux on amd64 or arm64.
func Watch(*os.File, []string, func(Write)) error {
	return errors.New("that needs Linux on amd64 or arm64")
}

// OpenLogs returns none. Here the hooks know how each file was opened.
func OpenLogs() []string { return nil }

// ReopenReadOnly does nothing.
func ReopenReadOnly(func(path string) bool) {}
