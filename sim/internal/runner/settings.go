package runner

import (
	"slices"
	"strings"

	"github.com/lockchaos/simrun/scenarios"
)

// Setting gives a value to a parameter, which is named as for [scenarios.Parameter].
type Setting struct{ Name, Value string }

func (s Setting) String() string { return s.Name + "=" + s.Value }

// Check fails if the scenario has no such parameter, and the error then suggests others. It also fails if the scenario
// leaves out an inner key and cannot have it, as a fault with at cannot have after.
func (s Setting) Check(in Input) error {
	value, err := scenarios.Parameter(in.Scenario.Name, in.text(), s.Name)
	if err == nil && value == "" && strings.Contains(s.Name, ".") {
		_, err = vary(in, s)
	}
	return err
}

// text returns the scenario as it was written, with the values that equal their defaults.
func (in Input) text() []byte {
	if in.Source != nil {
		return in.Source
	}
	if in.Scenario.IsBuiltin() {
		return scenarios.Text(in.Scenario.Name)
	}
	return []byte(scenarios.Format(in.Scenario))
}

// withSettings returns the scenario with the settings that it has a parameter for, and those settings.
func withSettings(in Input, all []Setting) (_ *scenarios.Scenario, set []Setting, err error) {
	set = slices.DeleteFunc(slices.Clone(all), func(s Setting) bool { return s.Check(in) != nil })
	in, err = vary(in, set...)
	return in.Scenario, set, err
}

// vary changes the text of a scenario, and nothing that depends on the changed numbers.
func vary(in Input, all ...Setting) (_ Input, err error) {
	if len(all) == 0 {
		return in, nil
	}
	src := in.text()
	for _, s := range all {
		if src, err = scenarios.Vary(in.Scenario.Name, src, s.Name, s.Value); err != nil {
			return in, err
		}
	}
	sc, err := scenarios.Parse(in.Scenario.Name+".yaml", src)
	if err != nil {
		return in, err
	}
	sc.File, sc.Origin = in.Scenario.File, in.Scenario.Origin
	return Input{Scenario: sc, Source: src, Flags: in.Flags}, nil
}
