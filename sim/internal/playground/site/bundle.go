//go:build release

package site

import "embed"

// bundle is the site that .goreleaser.yaml builds before the program.
//
//go:embed bundle
var bundle embed.FS
