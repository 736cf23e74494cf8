package libraries

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/cause"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
	"github.com/lockchaos/simrun/internal/judge/check"
)

// SoundLocks has the files of the sound lock in each language but Go, whose parts stand with each defect.
var SoundLocks = map[history.Language][]string{
	history.Python: {"examples/testing/python/sound.py"},
	history.Node:   {"examples/testing/node/sound.mjs"},
	history.Java: {
		"examples/testing/java/SoundJedis.java", "examples/testing/java/src/main/java/example/SoundLock.java",
		"examples/testing/java/src/main/java/example/Hold.java", "examples/testing/java/src/main/java/example/Redis.java",
	},
}

// asyncioExample names the sound lock for asyncio.
var asyncioExample = exampleName("asyncio")

// Examples has the files behind each [rule.Advice].Example that is no defect's name.
func Examples() map[string][]string {
	all := map[string][]string{asyncioExample: {"examples/testing/python/sound_asyncio.py"}}
	for language, files := range SoundLocks {
		all[exampleName(string(language))] = files
	}
	for _, l := range All() {
		all[l.ExampleName()] = l.Example
	}
	return all
}

// Advise returns what the user can do about a cause, as the lock's author or as a library's caller. renews
// says whether the lock renews its lease.
func Advise(why check.Attribution, form rule.Form, renews bool) rule.Advice {
	entry, _ := cause.Lookup(why.Name)
	if r := entry.Rule(why.RuleName); r.Fix != nil && !r.BlamesCaller {
		return r.Fix.For(form)
	}
	l := Of(why.Library)
	a, example := entry.Fix.For(form), ""
	switch {
	case l.files != nil:
		a, example = l.advise(why, entry, form, renews), l.ExampleName()
	case namesLock.MatchString(why.Library.Package + why.Library.Line):
		a = l.adviseCaller(why, entry, form)
	case form.Runs == rule.Asyncio:
		example = asyncioExample
	case SoundLocks[form.Language] != nil:
		example = exampleName(string(form.Language))
	case form == rule.Form{}:
		example = entry.Name
	}
	if form.Runs == rule.Asyncio && l.files != nil { // the library's example has threads
		example = asyncioExample
	}
	if a.IsLong() {
		a.Example = example
	}
	return a
}

// HasChangeForRule reports whether the library of a cause has a change that names its rule. That change replaces
// a fix which the run suggests, because the caller cannot edit the library.
func HasChangeForRule(why check.Attribution) bool {
	return slices.ContainsFunc(Of(why.Library).Changes, func(c Change) bool { return len(c.Rules) > 0 && c.cures(why) })
}

// namesLock distinguishes a lock from a mere wrapper of a Redis client, whose callers write their own commands.
var namesLock = regexp.MustCompile(`(?i)lock|mutex|semaphore|lease`)

// advise is [Advise] for a library that simrun knows.
func (l Library) advise(why check.Attribution, entry cause.Entry, form rule.Form, renews bool) rule.Advice {
	flaw, version := FlawOf(why), why.Library.Version
	helps := cmp.Or(flaw.Helps, l.WaitHelp(renews))
	change := slices.IndexFunc(l.Changes, func(c Change) bool { return c.cures(why) })
	switch isAccepted := Owner(why) != ""; {
	case isAccepted && flaw.Flaw == "":
		return rule.Advice{Summary: "look for a newer version of " + l.Name}
	case isAccepted:
		return rule.Advice{Summary: helps}
	case change >= 0:
		return l.adviceOf(l.Changes[change].For(form), version)
	case flaw.Flaw == "":
		return l.adviseCaller(why, entry, form)
	case l.wasTested(version):
		return rule.Advice{Summary: "in " + l.Name + ", " + flaw.Flaw, Steps: []string{helps, "this is too severe for the word library, so accept the defect by name if it remains"}}
	}
	return rule.Advice{Summary: "this may be the flaw of " + l.Name + " that " + flaw.Flaw, Steps: []string{helps}, Condition: l.untested(version)}
}

// adviseCaller says what must happen, if simrun has no fix in the library's API.
func (l Library) adviseCaller(why check.Attribution, entry cause.Entry, form rule.Form) rule.Advice {
	if own := entry.Rule(why.RuleName).Fix; own != nil {
		return own.For(form)
	}
	a := entry.Fix.For(form)
	if entry.Fix.By == rule.Author {
		a.Steps = []string{"check when your code calls " + l.Name + ", and with which arguments; look for an option, a call or a newer version that does this"}
	}
	return a
}

func (l Library) adviceOf(c Change, version string) rule.Advice {
	a := rule.Advice{Summary: c.Summary, Steps: c.Steps, Condition: c.Condition}
	if isOlder(version, c.Since) {
		a.Steps = append([]string{"upgrade to " + l.Name + " " + c.Since + " or later"}, c.Steps...)
	} else if !l.wasTested(version) {
		a.Condition = strings.TrimPrefix(a.Condition+"; "+l.untested(version), "; ")
	}
	return a
}

func (l Library) untested(version string) string {
	return "simrun has tested " + l.Name + " " + text.List(l.Tested) + ", and your version is " + cmp.Or(version, "not known")
}

// WaitHelp says what helps if others wait for a key to expire. Without renewals, a shorter lease would trade
// that wait for two holders.
func (l Library) WaitHelp(renews bool) string {
	if renews && l.Lease != "" {
		return "the lock renews, so a lower " + l.Lease + " shortens the wait; keep it above your longest pause"
	}
	return "the wait ends with the lease, which must still outlast your longest work"
}

// For returns the change with the steps that fit a lock.
func (c Change) For(form rule.Form) Change {
	if form.Runs == rule.Asyncio && c.AsyncioSteps != nil {
		c.Steps = c.AsyncioSteps
	}
	return c
}
