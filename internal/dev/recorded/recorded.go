// Package recorded has runs that were simulated once, with the diagnosis that each must get. The judge's
// tests read their histories, and so need no Redis, probe or child process.
//
// The files in cases are written by hand. "make generate" records the histories that are missing.
package recorded

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"

	"github.com/goccy/go-yaml"

	"github.com/lockchaos/simrun/internal/judge/cause"
)

// Case is one run, and its diagnosis.
type Case struct {
	Name     string // by default "LOCK in SCENARIO"; it begins with the name of the case's file
	Lock     string // a built-in lock, or one of sim/internal/suites/kit
	Scenario string // a built-in name, or the keys of a scenario file
	// Seed is 1 by default. Further seeds of a case without one must show no other defect. A case with
	// a seed and a built-in lock is only judged, and not simulated again.
	Seed uint64
	// WithoutLinks judges the history as a live run records it, where no request names its sender.
	WithoutLinks bool `yaml:"without-links"`

	Diagnosis `yaml:",inline"`
	// InVersion4 is the diagnosis of the history of that version, if that differs. It may lack a fact.
	InVersion4 *Diagnosis `yaml:"in-version-4"`
	// Fails is a property or a limit that fails the lock, if that is the point of the case. A scenario may forbid
	// a property although a limit explains it.
	Fails string

	// Needs lists the rules of limits without which the run gets another diagnosis, such as cut-off/orphan.
	// NearMiss lists those that almost match, and would excuse the run's defect.
	Needs    string
	NearMiss string `yaml:"near-miss"`

	Dies bool // the run ends its process, so it has no history
}

// dir is the folder of this package.
var dir = func() string {
	_, file, _, _ := runtime.Caller(0)
	return filepath.Dir(file)
}()

// Cases returns all cases. It panics if a file is not valid.
func Cases() (all []Case) {
	files, err := filepath.Glob(filepath.Join(dir, "cases", "*.yaml"))
	if err != nil || len(files) == 0 {
		panic(fmt.Sprintf("recorded: no cases in %s: %v", dir, err))
	}
	for _, file := range files {
		some, err := read(file)
		if err != nil {
			panic(fmt.Sprintf("recorded: %s: %v", file, err))
		}
		all = append(all, some...)
	}
	return all
}

func read(file string) (cases []Case, err error) {
	text, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	if err := yaml.UnmarshalWithOptions(text, &cases, yaml.Strict()); err != nil {
		return nil, err
	}
	group, taken := strings.TrimSuffix(filepath.Base(file), ".yaml"), map[string]bool{}
	for i := range cases {
		c := &cases[i]
		if c.Lock == "" {
			c.takeExample()
		}
		if c.Name == "" && c.Source() != nil {
			return nil, fmt.Errorf("a case of %s has its own scenario, so it needs a name", c.Lock)
		}
		c.Name = group + "/" + notInName.ReplaceAllString(cmp.Or(c.Name, c.Lock+" in "+c.Scenario), "_")
		if taken[c.Name] {
			return nil, fmt.Errorf("two cases have the name %s", c.Name)
		}
		taken[c.Name] = true
	}
	return cases, nil
}

// takeExample gives the case DEFECT, or "DEFECT fixed", the lock and the scenario of that defect's example.
func (c *Case) takeExample() {
	form, isFixed := strings.CutSuffix(c.Name, " fixed")
	entry, _ := cause.Lookup(form)
	if isFixed {
		form = "right"
	}
	c.Lock, c.Scenario = "forms/"+cmp.Or(entry.Example.Style, "plain")+"/"+form, entry.Example.Scenario
}

// notInName matches what would need quoting in a file's name, or in the flag -run.
var notInName = regexp.MustCompile(`[^A-Za-z0-9-]+`)

// Source returns the case's scenario file, or nil if the scenario is built in.
func (c Case) Source() []byte {
	if !strings.Contains(c.Scenario, ":") {
		return nil
	}
	return []byte("name: case\nsummary: A case.\n" + c.Scenario)
}
