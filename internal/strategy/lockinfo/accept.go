package lockinfo

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/history/cause"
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

// The defects that [Lock].Like accepts: those of the reference lock, and those that cannot
// make a lock worse than it.
var (
	likeWatchdog = []string{"no-deadline", "no-margin", "lease-counted-from-reply", "late-grant-trusted", "own-token-trusted"}
	likeToken    = slices.Concat(likeWatchdog, []string{
		"no-renewal", "renewal-stops", "renewal-under-acquire-context", "gives-up-early",
		"loss-not-reported", "renewal-result-ignored", "renewal-retakes-key",
		"release-not-retried", "acquire-not-idempotent", "lease-rounded-down",
	})
	likeNaive = slices.Concat(likeToken, []string{
		"unchecked-release", "check-then-delete", "shared-token", "reused-token", "unchecked-held",
		"release-hides-loss", "release-under-ended-context", "acquire-leaves-key",
	})
	like = map[string][]string{"naive": likeNaive, "token": likeToken, "watchdog": likeWatchdog, "capped": likeWatchdog}
)

// published lists the defects of the locks that keep an article's mistakes.
var published = map[string][]string{
	"published/capped": slices.Concat(likeWatchdog, []string{
		"acquire-not-idempotent", "early-release", "release-hides-loss", "release-leaves-key", "release-not-retried",
		"renewal-result-ignored", "unchecked-release", "unchecked-renewal",
	}),
	"published/queue": {"check-then-delete", "key-leak", "no-expiry", "release-leaves-key", "release-not-retried", "reused-token"},
	"published/redisson-2.2.12": slices.Concat(likeWatchdog, []string{
		"acquire-not-idempotent", "loss-not-reported", "release-hides-loss", "release-leaves-key", "release-not-retried",
		"renewal-stops", "renews-after-release", "reused-token", "unchecked-renewal",
	}),
}

// InComparison returns a built-in lock that accepts the defects which belong to its design.
func (l Lock) InComparison() Lock {
	l.Inherited = slices.Concat(like[l.Name], published[l.Name])
	return l
}

// DefectsLike lists the defects that a lock accepts if it is like the named built-in lock.
func DefectsLike(name string) []string { return like[name] }

// Accepts reports whether Accept has the cause, for all scenarios or for this one. The workload of a
// sweep stands for each of its runs.
func (l Lock) Accepts(name, scenario string) bool {
	entries := []string{name, name + ":" + scenario, name + ":" + sweep.Family(scenario)}
	listed := slices.ContainsFunc(l.Accept, func(entry string) bool { return slices.Contains(entries, entry) })
	return listed || IsMinor(name) && l.Accepts(Minor, scenario)
}

// ByNameOnly returns the lock as if it did not accept [Minor].
func (l Lock) ByNameOnly() Lock {
	isWord := func(entry string) bool { return entry == Minor || strings.HasPrefix(entry, Minor+":") }
	l.Accept = slices.DeleteFunc(slices.Clone(l.Accept), isWord)
	l.Inherited = slices.DeleteFunc(slices.Clone(l.Inherited), isWord)
	return l
}

// Blames reports whether a cause fails the lock: it is no limit, and the lock does not accept it.
func (l Lock) Blames(name, scenario string) bool {
	acceptedByLike := slices.Contains(like[l.Like], name) || slices.Contains(l.Inherited, name) || IsMinor(name) && slices.Contains(l.Inherited, Minor)
	return cause.KindOf(name) != cause.Limit && !l.Accepts(name, scenario) && !acceptedByLike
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
		if name != l.Name && !has(like[name]...) {
			return name
		}
	}
	return ""
}
