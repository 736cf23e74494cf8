// Package libraries knows the common lock libraries: what their callers should change, and which flaws
// they cannot. Each library is one YAML file beside this one; README.md says how to add one.
package libraries

import (
	"embed"
	"fmt"
	"io/fs"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/goccy/go-yaml"

	"github.com/lockchaos/simrun/internal/base/stack"
	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/history/check"
)

// Library is the content of one file.
type Library struct {
	Name    string
	Files   string   // a regular expression for the package and the file, as in "redis/lock.py"
	Tested  []string // versions
	Example string   // the path of its right use
	Changes []Change
	Flaws   []Flaw

	files *regexp.Regexp
}

// Change is a fix in the library's API.
type Change struct {
	Defects []string
	Fix     string
}

// Flaw is a defect that the right use has too.
type Flaw struct {
	Defect   string
	In       []string // the library's functions that the user calls; none means any
	Rules    []string // of the defect, by their names
	Flaw     string
	Helps    string
	Scenario string // in which the right use shows it
}

//go:embed *.yaml
var files embed.FS

// All lists the libraries. It panics if a file is not valid.
var All = sync.OnceValue(func() (all []Library) {
	names, _ := fs.Glob(files, "*") // the pattern is valid
	for _, name := range names {
		content, _ := files.ReadFile(name) // it is embedded
		var l Library
		if err := yaml.UnmarshalWithOptions(content, &l, yaml.Strict()); err != nil {
			panic(fmt.Sprintf("libraries: %s: %v", name, err))
		}
		l.files = regexp.MustCompile("^(?:" + l.Files + ")")
		all = append(all, l)
	}
	return all
})

// Of returns the library of a line. If simrun does not know it, it has only the package's name.
func Of(at stack.Library) Library {
	if at.Package != "" {
		for _, l := range All() {
			if l.files.MatchString(at.Package + "/" + at.Line) {
				return l
			}
		}
	}
	return Library{Name: at.Package}
}

// wasTested reports whether one of the tested versions has the same major version.
func (l Library) wasTested(version string) bool {
	major, _, _ := strings.Cut(version, ".")
	return slices.ContainsFunc(l.Tested, func(tested string) bool { return strings.HasPrefix(tested, major+".") })
}

// FlawNamed returns the flaw that shows as a defect, or the zero Flaw.
func (l Library) FlawNamed(defect string) Flaw {
	if i := slices.IndexFunc(l.Flaws, func(f Flaw) bool { return f.Defect == defect }); i >= 0 {
		return l.Flaws[i]
	}
	return Flaw{}
}

// lists reports whether a cause is one of the library's flaws, whatever its harm.
func (l Library) lists(why check.Attribution) bool {
	flaw := l.FlawNamed(why.Name)
	sameReason := slices.Contains(flaw.Rules, why.RuleName)
	sameCall := len(flaw.In) == 0 || slices.Contains(flaw.In, why.Library.Func)
	return sameReason && sameCall && l.wasTested(why.Library.Version)
}

// Owner returns the name of a cause's library if the word "library" accepts that cause. In doubt, it returns "".
func Owner(why check.Attribution) string {
	if l := Of(why.Library); l.lists(why) && !why.NeedsName {
		return l.Name
	}
	return ""
}

var (
	// namesLock distinguishes a lock from a mere wrapper of a Redis client, whose callers write their own commands.
	namesLock = regexp.MustCompile(`(?i)lock|mutex|semaphore|lease`)
	// editsCommands matches the fixes that only a lock's author can apply.
	editsCommands = regexp.MustCompile(`script|token|PX|subscri`)
)

// Fix returns what a caller can do about a defect. usual is the fix for a lock's author.
func Fix(why check.Attribution, usual string) string {
	l := Of(why.Library)
	flaw, caveat := l.FlawNamed(why.Name), l.caveat(why.Library.Version)
	change := slices.IndexFunc(l.Changes, func(c Change) bool { return slices.Contains(c.Defects, why.Name) })
	isLock := l.files != nil || namesLock.MatchString(why.Library.Package+why.Library.Line)
	switch {
	case Owner(why) != "":
		return flaw.Helps
	case change >= 0:
		return l.Changes[change].Fix + caveat
	case l.lists(why):
		return fmt.Sprintf("in %s, %s; %s. The word library does not accept this much harm, so accept the defect by name if it remains", l.Name, flaw.Flaw, flaw.Helps)
	case flaw.Flaw != "":
		return fmt.Sprintf("check your own code at this line. If it only calls %s, this may be the flaw that %s; %s", l.Name, flaw.Flaw, flaw.Helps) + caveat
	case isLock && editsCommands.MatchString(usual):
		// A call that the user's code has skipped gets the library's line too.
		return "check when your code makes this call, and with which arguments. Then look for an option or a newer version of " + l.Name + "; if none helps, accept the defect"
	}
	return usual
}

// caveat warns that the advice is for other versions, or returns "".
func (l Library) caveat(version string) string {
	if l.wasTested(version) {
		return ""
	}
	return ". This advice is for " + l.Name + " " + text.List(l.Tested) + ", so you may have to upgrade"
}
