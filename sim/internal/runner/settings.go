package runner

import (
	"slices"

	"github.com/lockchaos/simrun/scenarios"
)

// Setting gives a value to a parameter, which is named as for [scenarios.Parameter].
type Setting struct{ Name, Value string }

func (s Setting) String() string { return s.Name + "=" + s.Value }

// Check fails if the scenario has no such parameter. The error suggests others.
func (s Setting) Check(in Input) error {
	_, err := scenarios.Parameter(in.Scenario.Name, in.text(), s.Name)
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
	if len(set) == 0 {
		return in.Scenario, nil, nil
	}
	src := in.text()
	for _, s := range set {
		if src, err = scenarios.Vary(in.Scenario.Name, src, s.Name, s.Value); err != nil {
			return nil, nil, err
		}
	}
	sc, err := scenarios.Parse(in.Scenario.Name+".yaml", src)
	if err != nil {
		return nil, nil, err
	}
	sc.File, sc.Origin = in.Scenario.File, in.Scenario.Origin
	return sc, set, nil
}
