package golang

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"runtime/debug"
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/base/proc"
)

// buildFlags has the values of the flags with which the running test was built. The go command adds GOFLAGS itself.
type buildFlags map[string][]string

// passedOn are the flags that decide what is compiled, and that the build for wasip1 takes as they are.
var passedOn = []string{"-overlay", "-modfile", "-mod", "-asmflags", "-gcflags"}

var ldflagsInGOFLAGS = regexp.MustCompile(`"-ldflags=([^"]*)"|'-ldflags=([^']*)'|-ldflags=(\S*)`)

// ownFlags reads the binary's record of its build. That lacks -overlay, -modfile and -mod, and with -trimpath
// also -ldflags, so the command line of go test completes it.
func ownFlags() buildFlags {
	flags := buildFlags{}
	if info, ok := debug.ReadBuildInfo(); ok {
		for _, s := range info.Settings {
			flags[s.Key] = []string{s.Value}
		}
	}
	// The -ldflags of the build for wasip1 would override these.
	if given := ldflagsInGOFLAGS.FindStringSubmatch(os.Getenv("GOFLAGS")); given != nil && flags["-ldflags"] == nil {
		flags["-ldflags"] = []string{strings.Join(given[1:], "")}
	}
	if args, dir := proc.Parent(); filepath.Base(args[0]) == "go" {
		flags.read(args, dir)
	}
	return flags
}

// read adds the flags of a go command that runs in dir.
func (flags buildFlags) read(args []string, dir string) {
	for i := 0; i < len(args) && args[i] != "-args" && args[i] != "--"; i++ {
		name, value, hasValue := strings.Cut(args[i], "=")
		name = strings.Replace(name, "--", "-", 1)
		if !slices.Contains(passedOn, name) && name != "-ldflags" {
			continue
		}
		if !hasValue && i+1 < len(args) {
			i++
			value = args[i]
		}
		flags[name] = append(flags[name], value)
	}
	flags["-C"] = []string{dir} // paths are relative to it, also those inside an overlay
}

// last returns the value that counts, or "".
func (flags buildFlags) last(name string) string {
	if values := flags[name]; len(values) > 0 {
		return values[len(values)-1]
	}
	return ""
}

// with returns the flags for go list and go test, with further build tags.
func (flags buildFlags) with(tags ...string) (args []string) {
	for _, name := range passedOn {
		for _, value := range flags[name] {
			args = append(args, name+"="+value)
		}
	}
	return append(args, "-tags="+strings.Join(append(slices.Clip(tags), flags.last("-tags")), ","), fmt.Sprint("-trimpath=", flags.last("-trimpath") == "true"))
}
