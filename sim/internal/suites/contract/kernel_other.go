//go:build !linux

package contract

import "testing"

// WithoutLandlock does nothing, because only Linux has it.
func WithoutLandlock(*testing.T) {}

// HasLandlock reports whether this kernel enforces the rule for files.
func HasLandlock() bool { return false }
