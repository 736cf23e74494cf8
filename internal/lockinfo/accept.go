package lockinfo

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/judge/cause"
	"github.com/lockchaos/simrun/internal/sweep"
	"github.com/lockchaos/simrun/scenarios"
)

// Unknown is the name by which a user accepts too little evidence in one scenario.
const Unknown = "unknown"

// Minor is the word by which a user accepts all minor defects.
const Minor = "minor"

// Library is the word by which a user accepts the known flaws of a lock library.
const Library = "library"

// IsMinor reports whether a cause is a minor defect; see [cause.Entry].
func IsMinor(name string) bool {
	entry, _ := cause.Lookup(name)
	return entry.Minor
}

// Accepts reports whether Accept has the cause, for all scenarios or for one of these.
func (l Lock) Accepts(name string, scenarios ...string) bool {
	listed := slices.ContainsFunc(l.Accept, func(entry string) bool {
		accepted, scenario, isForOne := strings.Cut(entry, ":")
		return accepted == name && (!isForOne || scenario != "" && slices.Contains(scenarios, scenario))
	})
	entry, hasName := cause.Lookup(name)
	isNamedObservation := hasName && entry.Kind == cause.Unexplained
	return listed || entry.Minor && l.Accepts(Minor, scenarios...) || isNamedObservation && l.Accepts(string(cause.Unexplained), scenarios...)
}

// ByNameOnly returns the lock as if it did not accept [Minor].
func (l Lock) ByNameOnly() Lock {
	isWord := func(entry string) bool { return entry == Minor || strings.HasPrefix(entry, Minor+":") }
	l.Accept = slices.DeleteFunc(slices.Clone(l.Accept), isWord)
	l.Inherited = slices.DeleteFunc(slices.Clone(l.Inherited), isWord)
	return l
}

// Blames reports whether a cause fails the lock: it is no limit, and the lock does not accept it.
func (l Lock) Blames(name string, scenarios ...string) bool {
	acceptedByLike := slices.Contains(DefectsLike(l.Like), name) || slices.Contains(l.Inherited, name) || IsMinor(name) && slices.Contains(l.Inherited, Minor)
	return cause.KindOf(name) != cause.Limit && !l.Accepts(name, scenarios...) && !acceptedByLike
}

// CheckAccept returns an error for the first entry that is not valid in [Lock].Accept.
func CheckAccept(entries []string) error {
	for _, entry := range entries {
		name, scenario, _ := strings.Cut(entry, ":")
		_, known := cause.Lookup(name)
		vague := name == Unknown || name == string(cause.Unexplained)
		switch {
		case vague && scenario == "":
			return fmt.Errorf("%q would hide any defect; accept it for one scenario, as %q", name, name+":SCENARIO")
		case !vague && !known && name != Minor && name != Library:
			return fmt.Errorf("%.40q is no defect; %s", name, text.Suggest(name, append(cause.Names(cause.Defect), Minor, Library)))
		}
	}
	return nil
}

// AcceptWarnings returns a warning for each entry whose scenario is neither built in nor among inRun.
// That is no error, because another run may have a user's scenario of that name.
func AcceptWarnings(entries, inRun []string) (warnings []string) {
	for _, entry := range entries {
		name, scenario, hasScenario := strings.Cut(entry, ":")
		if !hasScenario || slices.Contains(inRun, scenario) || scenarios.Text(scenario) != nil {
			continue
		}
		if scenario == "" {
			warnings = append(warnings, fmt.Sprintf("%q has no effect; write %q, or %q with no space", entry, name, name+":SCENARIO"))
			continue
		}
		w := fmt.Sprintf("%.120q has no effect: its scenario is neither built in nor part of this run", entry)
		if near := nearestScenario(scenario, inRun); near != "" {
			w += fmt.Sprintf("; did you mean %q?", name+":"+near)
		}
		warnings = append(warnings, w)
	}
	return warnings
}

func nearestScenario(name string, inRun []string) string {
	if sweep.Lookup(name) != nil {
		return sweep.Prefix + name
	}
	known := slices.Concat(inRun, scenarios.Names())
	for _, w := range sweep.Workloads {
		known = append(known, sweep.Prefix+w.Name)
	}
	return text.Nearest(strings.TrimSuffix(filepath.Base(name), filepath.Ext(name)), known)
}

// Reference names the lock whose expectations l inherits in a scenario that does not
// name it: Like, or else the best reference lock of its kind.
func (l Lock) Reference(in *scenarios.Scenario, fences bool) string {
	_, spans := in.Expect["redlock"]
	switch {
	case l.Like != "":
		return l.Like
	case l.Quorum && in.Servers > 1 && spans:
		return "redlock"
	case fences:
		return "fenced"
	}
	return "guarded"
}

// Without names the simplest reference lock that could replace l, and has none of these causes'
// defects. It returns "" if there is none.
func (l Lock) Without(causes []string) string {
	has := func(names ...string) bool {
		return slices.ContainsFunc(names, func(name string) bool { return slices.Contains(causes, name) })
	}
	candidates := Ladder()[1:]
	switch {
	case l.Permits > 1, has("reader-forgotten", "writer-not-alone", "readers-take-turns", "dead-reader-blocks"):
		return ""
	case l.Quorum:
		candidates = []string{"redlock"}
	case has("late-fence", "fence-repeats"):
		candidates = []string{"fenced"}
	case has("loss-not-reported") && has("cut-off"): // a watchdog hears of a loss only from Redis
		candidates = []string{"guarded"}
	}
	for _, name := range candidates {
		if name != l.Name && !has(DefectsLike(name)...) {
			return name
		}
	}
	return ""
}
