//go:build ci

package gates

import (
	"fmt"
	"regexp"
)

const (
	lockFile     = "lock.yaml"
	scenarioFile = "gate.yaml"
)

// gate is a test that guards a build, in a passing and a failing variant.
type gate struct {
	name             string
	kind             string // of the check that decides
	lock             string // lockFile or a reference lock
	scenario         string
	passing, failing variant
	idleFlags        []string // without effect on this gate
}

// variant has what may differ between a gate that passes and one that fails.
type variant struct {
	spec, specEnd string // lockFile is a copy of the file spec, followed by specEnd
	lease         string // of scenarioFile
	flag          string
}

// pauseScenario has two holders if its lease is below 15 s.
const pauseScenario = `name: gate
summary: A holder pauses, and nobody else may enter.
clients: 2
sections: 1
lease: %s
work: 8s
faults: [pause: {for: 15s, on: entered}]
expect: {%q: {overlap: none}}
`

// writeFiles writes the files of a variant. name is that of the scenario, and key is the lock's name in expect.
func (g gate) writeFiles(sh *shell, v variant, name, key string) {
	if v.spec != "" {
		sh.write(lockFile, string(sh.read(v.spec))+v.specEnd)
	}
	if v.lease != "" {
		sh.write(scenarioFile, fmt.Sprintf(pauseScenario, v.lease, key))
	}
	if !g.isWhole() {
		sh.rename(g.scenario, name)
	}
}

var nameLine = regexp.MustCompile(`(?m)^name: .*`)

// rename changes the name of the scenario in a file.
func (sh *shell) rename(file, name string) {
	sh.write(file, nameLine.ReplaceAllLiteralString(string(sh.read(file)), "name: "+name))
}

var quickGates = []gate{
	{
		name: "expect", kind: "expectation", lock: "watchdog", scenario: scenarioFile,
		passing:   variant{lease: "30s"},
		failing:   variant{lease: "10s"},
		idleFlags: []string{"-cap 6", "-work 8s", "-renew 2s"},
	},
	{
		name: "expect-with-flag", kind: "expectation", lock: "watchdog", scenario: scenarioFile,
		passing:   variant{lease: "30s", flag: "-lease 40s"},
		failing:   variant{lease: "30s", flag: "-lease 10s"},
		idleFlags: []string{"-cap 6", "-work 8s"},
	},
	{
		name: "expect-of-spec", kind: "expectation", lock: lockFile, scenario: scenarioFile,
		passing:   variant{spec: "renewed.yaml", lease: "30s"},
		failing:   variant{spec: "renewed.yaml", lease: "10s"},
		idleFlags: []string{"-cap 6", "-work 8s", "-accept minor"},
	},
	{
		name: "defect", kind: "defects", lock: lockFile, scenario: "long-work.yaml",
		passing:   variant{spec: "renewed.yaml"},
		failing:   variant{spec: "plain.yaml"},
		idleFlags: []string{"-cap 6", "-lease 10s", "-accept minor"},
	},
}

// wholeGates measure a guarantee, which takes seconds.
var wholeGates = []gate{
	{
		name: "threshold", kind: "threshold", lock: lockFile, scenario: "all",
		passing:   variant{spec: "declared.yaml", specEnd: "thresholds: {pause: 10s}\n"},
		failing:   variant{spec: "declared.yaml", specEnd: "thresholds: {pause: 40s}\n"},
		idleFlags: []string{"-max-work 2s", "-accept minor"},
	},
	{
		name: "threshold-by-flag", kind: "threshold", lock: lockFile, scenario: "all",
		passing:   variant{spec: "declared.yaml", flag: "-thresholds pause=10s"},
		failing:   variant{spec: "declared.yaml", flag: "-thresholds pause=40s"},
		idleFlags: []string{"-max-work 2s", "-accept minor"},
	},
}

func (g gate) isWhole() bool { return g.scenario == "all" }

// sizeFlags keep the gate's test small.
func (g gate) sizeFlags() []string {
	if g.isWhole() {
		return []string{"-seeds 1", "-sweep 0", "-q", "-no-png"}
	}
	return []string{"-seeds 2", "-q", "-no-png"}
}
