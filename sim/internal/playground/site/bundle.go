//go:build release

package site

import "embed"

// bundle is the site that "make archive-files" builds before the program.
//
//go:embed bundle
var bundle embed.FS
