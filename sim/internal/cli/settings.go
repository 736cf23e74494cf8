package cli

import (
	"errors"
	"math"
	"regexp"
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/runner"
)

// This file reads the flags -set and -cap.

// assignment matches NAME=VALUE. The value goes into YAML, so it can only be a number, a time, a range or any.
var assignment = regexp.MustCompile(`^([^= ]+) *= *([-+.0-9][-+.0-9a-zµ% ]*|any)$`)

// ownFlags are the parameters with a flag of their own, which also adapts what depends on them.
var ownFlags = []string{"lease", "work", "renew", "cap"}

func (f *flags) addSettings(list string) error {
	for item := range strings.SplitSeq(list, ",") {
		parts := assignment.FindStringSubmatch(strings.TrimSpace(item))
		if parts == nil {
			return errors.New("want a name and a number, such as pause.for=5s")
		}
		s := runner.Setting{Name: parts[1], Value: parts[2]}
		if !slices.Contains(ownFlags, s.Name) {
			f.set = append(slices.DeleteFunc(f.set, func(earlier runner.Setting) bool { return earlier.Name == s.Name }), s)
			continue
		}
		defs := f.defs()
		f.values[s.Name] = s.Value
		if err := defs[slices.IndexFunc(defs, func(d flagDef) bool { return d.name == s.Name })].set(s.Value); err != nil {
			return err
		}
	}
	return nil
}

// checkSettings rejects a setting that none of the scenarios has a parameter for.
func checkSettings(settings []runner.Setting, all []runner.Input) error {
	for _, s := range settings {
		if slices.ContainsFunc(all, func(in runner.Input) bool { return s.Check(in) == nil }) {
			continue
		}
		for _, in := range all {
			if err := s.Check(in); !errors.Is(err, scenarios.ErrUnknown) {
				return invalidNumbers(in, err)
			}
		}
		if mistake, ok := errors.AsType[*scenarios.Error](s.Check(all[0])); ok && len(all) == 1 {
			return usagef("-set: %s has no number %q; %s", all[0].Scenario.Name, s.Name, mistake.Hint)
		}
		return usagef("-set: none of these scenarios has the number %q; run one alone to see the names of its numbers", s.Name)
	}
	return nil
}

// settingOf returns the parameter for the size of the named fault, or "".
func settingOf(fault string) string {
	for _, name := range []string{fault + ".for", fault + ".by"} {
		if scenarios.Meaning(name) != "" {
			return name
		}
	}
	return ""
}

func (f *flags) setCap(value string) (err error) {
	if f.capTime = 0; whole(&f.cap, 1, math.MaxInt32)(value) == nil {
		return nil
	}
	if f.capTime, err = text.ParseDuration(value); err != nil || f.capTime <= 0 {
		return errors.New("want a time such as 60s, or a number of renewals from 1")
	}
	return nil
}
