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
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/check"
)

// Library is the content of one file.
type Library struct {
	Name     string
	Language history.Language // empty for Go
	Files    string           // a regular expression for the package and the file, as in "redis/lock.py"
	Tested   []string         // versions
	Example  []string         // the files of its right use, the adapter first
	// Lease names the setting that shortens the lease and keeps the renewals. It is empty if a shorter lease is never safe.
	Lease   string
	Changes []Change
	Flaws   []Flaw

	files *regexp.Regexp
}

// Calls limits a fix or a flaw to some of a defect's causes.
type Calls struct {
	Rules []string // of the defect, by their names; none means any
	In    []string // the library's functions that the user calls; none means any
}

func (c Calls) include(why check.Attribution) bool {
	sameRule := len(c.Rules) == 0 || slices.Contains(c.Rules, why.RuleName)
	return sameRule && (len(c.In) == 0 || slices.Contains(c.In, why.Library.Func))
}

// Change is a fix in the library's API. The first that matches a cause counts.
type Change struct {
	Defects []string
	Calls   `yaml:",inline"`
	Since   string // the least version that has its calls

	Summary   string
	Steps     []string
	Condition string

	AsyncioSteps []string `yaml:"asyncio-steps"` // replace Steps there
}

func (c Change) cures(why check.Attribution) bool {
	return slices.Contains(c.Defects, why.Name) && c.include(why)
}

// Flaw is a defect that the right use has too. A defect may have several, for other rules or versions.
type Flaw struct {
	Defect string
	Calls  `yaml:",inline"`
	// Since, Before and File say of which versions and which file the texts are true. They change no verdict.
	Since, Before string
	File          string // the beginning of its path in the package

	Flaw     string
	Helps    string // empty if others only wait for the key to expire
	Scenario string // in which the right use shows it
	Optional bool   // the example does not show it there, because it needs another call or shorter work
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
		file, _ := stack.SplitLine(at.Line)
		for _, l := range All() {
			if l.Language == history.LanguageOf(file) && l.files.MatchString(at.Package+"/"+at.Line) {
				return l
			}
		}
	}
	return Library{Name: at.Package}
}

// ExampleName is the name under which "simrun explain" prints the right use.
func (l Library) ExampleName() string { return exampleName(l.Name) }

func exampleName(of string) string {
	return strings.ToLower(strings.ReplaceAll(of, " ", "-")) + "-example"
}

// flawsLike lists the flaws that have the rule and the call of a cause, whatever its version and harm.
func (l Library) flawsLike(why check.Attribution) []Flaw {
	return slices.DeleteFunc(slices.Clone(l.Flaws), func(f Flaw) bool { return f.Defect != check.MatchedName(why) || !f.include(why) })
}

// Owner returns the name of a cause's library if the word "library" accepts that cause. In doubt, it returns "".
func Owner(why check.Attribution) string {
	if l := Of(why.Library); len(l.flawsLike(why)) > 0 && l.wasTested(why.Library.Version) && !why.NeedsName {
		return l.Name
	}
	return ""
}

// FlawOf returns the flaw that describes a cause. It is zero if none is known for that version.
func FlawOf(why check.Attribution) Flaw {
	for _, f := range Of(why.Library).flawsLike(why) {
		version := why.Library.Version
		inRange := !isOlder(version, f.Since) && (f.Before == "" || isOlder(version, f.Before))
		if inRange && strings.HasPrefix(why.Library.Line, f.File) {
			return f
		}
	}
	return Flaw{}
}
