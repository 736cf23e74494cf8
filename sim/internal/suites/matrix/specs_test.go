//go:build ci

package main

import (
	"fmt"
	"hash/crc32"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/recorded"
	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/internal/judge/cause"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/sim/internal/strategy"
	"github.com/lockchaos/simrun/sim/internal/strategy/lockspec"
	"github.com/lockchaos/simrun/sim/internal/suites/kit"
)

var quotedLine = regexp.MustCompile("`([a-z-]+): ([^`]+)`")

// fixedSpec writes the lines that the printed fix quotes into the wrong spec, and does nothing else.
func fixedSpec(entry *cause.Entry) []byte {
	s := kit.WrongSpec(entry.Name)
	for _, line := range quotedLine.FindAllStringSubmatch(entry.Fix.SpecStep, -1) {
		s[line[1]] = line[2]
	}
	return s.Text()
}

// specName is the same for equal specs, so that they share one probe.
func specName(text []byte) string { return fmt.Sprintf("spec-%x", crc32.ChecksumIEEE(text)) }

func entriesWithSpecs() []*cause.Entry {
	return slices.DeleteFunc(slices.Clone(cause.Catalogue), func(e *cause.Entry) bool { return kit.WrongSpec(e.Name) == nil })
}

func registerSpecs() {
	for _, entry := range entriesWithSpecs() {
		text := fixedSpec(entry)
		if _, known := strategy.Lookup(specName(text)); !known {
			kit.RegisterSpec(specName(text), text)
		}
	}
}

func registerLockOrSpecs(name string) {
	if strings.HasPrefix(name, "spec-") {
		registerSpecs()
	}
	kit.Register(name)
}

func TestEachSpecFixHasAWrongSpec(t *testing.T) {
	for _, entry := range cause.Catalogue {
		if (kit.WrongSpec(entry.Name) != nil) != (entry.Fix.SpecStep != "") {
			t.Errorf("%s needs both a SpecStep and an entry in the kit's specMistakes, or neither", entry.Name)
		}
	}
}

func TestSpecFixes(t *testing.T) {
	children := newPool(t)
	for _, entry := range testneeds.AllAtNight(t, 10, entriesWithSpecs()) {
		t.Run(entry.Name, func(t *testing.T) {
			t.Parallel()
			c := caseNamed(t, "specs/"+entry.Name)
			h, events, err := recorded.Read(c.File())
			if err != nil {
				t.Fatal(err)
			}
			wrong := resultsOf(t, children, c, verdict.NewRun(h.Seed, cause.Of(h, events)))
			told := func(d results.Defect) bool {
				return d.Name == entry.Name && slices.Contains(d.Advice.Steps, entry.Fix.SpecStep)
			}
			if !slices.ContainsFunc(wrong.Defects, told) {
				t.Errorf("the spec has the defects %v, and is not told: %s", failing(wrong), entry.Fix.SpecStep)
			}

			text := fixedSpec(entry)
			if _, err := lockspec.DryRun(text); err != nil {
				t.Errorf("the fixed spec is refused: %v", err)
			}
			c.Lock = specName(text)
			fixed := resultsOf(t, children, c, simulate(t, children, c, h.Seed, ""))
			wantPass(t, "the fixed spec", fixed)
			if why := fixed.Scenarios[0].Strategies[0].NotApplicable; why != "" {
				t.Errorf("the scenario does not apply to the fixed spec: %s", why)
			}
		})
	}
}
