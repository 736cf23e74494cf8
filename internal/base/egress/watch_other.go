//go:build !(linux && (amd64 || arm64))

package egress

import (
	"errors"
	"os"
)

// Watch needs Linux on amd64 or arm64.
func Watch(*os.File, func(Write)) error { return errors.New("that needs Linux on amd64 or arm64") }
