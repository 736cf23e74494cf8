package store

import (
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/base/text"
)

// A file is recognized by how it begins. A list of the written files would be missing from old folders and
// from copies, and would not show that another tool has replaced one of them since.

// ErrForeign means that a file is in the way.
var ErrForeign = errors.New("simrun has not written this file, and does not replace it; move it, or choose another folder")

// headSize covers the part of a file that identifies it. A shrunk scenario has its proof before its name.
const headSize = 64 << 10

// GateHead is the first line of each scenario file in [GateFolder].
const GateHead = "# Written by simrun choose."

// textHeads has each kind of text file that any release has written.
var textHeads = compileAll(
	`^\{\s*("version":\s*\d+,\s*)?"made":\s*\{\s*"simrun":`,                                // results, margins, agreements
	`^\{\s*"version":\s*\d+,\s*"mode":\s*"(sim|live|)"`,                                    // histories, and results without "made"
	`^\{\s*("version":\s*\d+,\s*)?("interrupted":\s*true,\s*)?"(scenario|cells|setup)":\s`, // margins and agreements without "made"
	`^\{\s*("version":\s*\d+,\s*)?"strategy":\s*".*",\s*"seed":`,                           // found.json
	`^\{\s*"displayTimeUnit":\s*"ms",\s*"otherData":\s*\{\s*"mode":`,                       // traces
	`^\["[0-9a-f]{8}",\{"simrun_shard":`,
	`"driver":\s*\{\s*"name":\s*"simrun"`,
	`^<\?xml[^>]*>\s*<testsuites name="simrun"`,
	`^(?is:<!DOCTYPE html>.{0,1000})<title>(simrun: |[^<]* · simrun<)`,
	`^<svg xmlns="[^"]*" (class="spacetime"|viewBox="[^>]* role="img" font-family="Liberation Sans, Arial,)`,
	`^summary: never renews, and polls as redsync does`, // the lock spec of risk
	"^"+regexp.QuoteMeta(GateHead),
	`^==> client \S+, seed \d+ <==`,
	`(?m)^(# seed \d+|name: "?\S+-shrunk"?|name: lease-\d+-pause-\d+)\r?$`, // the scenarios of explore, shrink and risk
)

// The pictures have no metadata, so they are known by their encoder's settings. These patterns are in hexadecimal.
var (
	pngHead = regexp.MustCompile(`^89504e470d0a1a0a.{32}0803.{22}504c5445(..)*?494441547801`) // a palette, and the fastest compression
	// The first release used Go's default settings, as other programs do. So its pictures also need one of firstWitnesses.
	firstPNGHead   = regexp.MustCompile(`^89504e470d0a1a0a.{32}0802.{22}49444154789c`)
	firstWitnesses = []string{ResultsFile, MarginFile, "history.jsonl", "*/history.jsonl", "*/*/history.jsonl"}
)

func compileAll(patterns ...string) (all []*regexp.Regexp) {
	for _, p := range patterns {
		all = append(all, regexp.MustCompile(p))
	}
	return all
}

// CheckReplaceable fails with [ErrForeign] if path has content that simrun has not written.
func CheckReplaceable(path string) error {
	f, err := text.Open(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	} else if err != nil {
		return err
	}
	defer f.Close()
	head, err := io.ReadAll(io.LimitReader(f, headSize))
	if err != nil || len(head) == 0 || isOwn(path, head) {
		return err
	}
	return fmt.Errorf("%s: %w", path, ErrForeign)
}

func isOwn(path string, head []byte) bool {
	dir, name := filepath.Dir(path), filepath.Base(path)
	switch ext := filepath.Ext(name); {
	case ext == ".png":
		const throughPalette = 1200
		head = hex.AppendEncode(nil, head[:min(len(head), throughPalette)])
		return pngHead.Match(head) || firstPNGHead.Match(head) && hasOwn(dir, firstWitnesses...)
	case ext == ".yaml" && strings.Contains(name, "="): // margin's copy of a scenario, such as work=12s.yaml
		return true
	}
	head = text.Decode(head)
	return slices.ContainsFunc(textHeads, func(re *regexp.Regexp) bool { return re.Match(head) })
}

// hasOwn reports whether one of simrun's files in dir matches one of the patterns.
func hasOwn(dir string, patterns ...string) bool {
	return slices.ContainsFunc(patterns, func(pattern string) bool {
		names, _ := fs.Glob(os.DirFS(dir), pattern) // the patterns are valid
		return slices.ContainsFunc(names, func(name string) bool { return CheckReplaceable(filepath.Join(dir, name)) == nil })
	})
}

// Remove removes a file, unless it is missing or simrun has not written it.
func Remove(path string) error {
	if CheckReplaceable(path) != nil {
		return nil
	}
	if err := os.Remove(path); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}
