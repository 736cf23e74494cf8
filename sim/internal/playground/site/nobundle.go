//go:build !release

package site

import "embed"

// bundle is empty outside of a release.
var bundle embed.FS
