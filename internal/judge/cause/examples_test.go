package cause_test

import (
	"cmp"
	"reflect"
	"slices"
	"strings"
	"sync"

	"github.com/lockchaos/simrun/internal/dev/recorded"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/cause"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
	"github.com/lockchaos/simrun/internal/judge/check"
)

// This file chooses a hit and a near miss for each rule. example_files_test.go writes them.

// source is the run of an example. It is zero for a finding that no history has.
type source struct {
	recorded.Case
	edit   string // the function that has changed the case's history
	misses string // the rule whose proof that edit removes
}

// example is one violation of a run. A rule has a name such as zero-lease/acquire.
type example struct {
	source
	check.Violation
	// answers has the causes, and then the answers to the single questions. The judge merges or replaces some of those.
	answers   []check.Attribution
	declined  []string // the rules that would change an answer if they were widened
	withdrawn []string // those of them that match, but lack their proof or are refuted
}

// examples collects the violations that TestRecorded judges.
type examples struct {
	covered *coverage

	mu  sync.Mutex
	all []*example
}

// judge returns a [cause.Of] that also collects the violations of a run.
func (x *examples) judge(from source) judgeFunc {
	return func(h history.Header, events []history.Event) check.Report {
		report, violations := cause.OfWithQuestions(h, events)
		for _, v := range violations {
			x.add(from, v)
		}
		return report
	}
}

func (x *examples) add(from source, v cause.Asked) {
	e := &example{source: from, Violation: v.Violation, answers: slices.Clone(v.Causes)}
	for _, q := range slices.Concat(v.Questions, v.Replaced) {
		e.answers = append(e.answers, cause.Attribute(x.covered.catalogue, q))
	}
	for _, q := range v.Questions {
		_, declined := x.covered.ask(q)
		e.declined = append(e.declined, declined...)
		for _, name := range declined {
			if r := ruleNamed(name); r.About == reflect.TypeOf(q).Elem() && r.Match(q) != nil {
				e.withdrawn = append(e.withdrawn, name)
			}
		}
	}
	x.mu.Lock()
	defer x.mu.Unlock()
	x.all = append(x.all, e)
}

func ruleNamed(name string) rule.Rule {
	entryName, ruleName, _ := strings.Cut(name, "/")
	entry, _ := cause.Lookup(entryName)
	return entry.Rule(ruleName)
}

// indexOf returns the index of the answer that a rule has given, or -1.
func indexOf(answers []check.Attribution, name string) int {
	return slices.IndexFunc(answers, func(why check.Attribution) bool { return why.Name+"/"+why.RuleName == name })
}

// rulesOf lists the rules of an entry, and then the other reasons for which the judge has given its name.
func (x *examples) rulesOf(entry *cause.Entry) (names []string) {
	for _, r := range entry.Rules {
		names = append(names, r.Name)
	}
	for _, e := range x.all {
		for _, why := range e.Causes {
			if why.Name == entry.Name && !slices.Contains(names, why.RuleName) {
				names = append(names, why.RuleName)
			}
		}
	}
	slices.Sort(names[len(entry.Rules):])
	return names
}

// hit returns a violation that a rule explains, or nil. A case that was written for the rule or its defect comes first.
func (x *examples) hit(name string) *example {
	entry, _, _ := strings.Cut(name, "/")
	inCases := nameInCases(name)
	return x.best(func(e *example) bool { return indexOf(e.answers, name) >= 0 },
		func(e *example) bool { return indexOf(e.Causes, name) >= 0 },
		isUnedited,
		func(e *example) bool {
			return e.Name == "forms/"+entry || slices.Contains(strings.Fields(e.Needs), inCases)
		},
		showsKey,
	)
}

// nearMiss returns a violation that a rule declines, or nil. Most are far from the rule, so closeness counts before
// length. hit may be nil.
func (x *examples) nearMiss(name string, hit *example) *example {
	entry, _, _ := strings.Cut(name, "/")
	inCases := nameInCases(name)
	hit = cmp.Or(hit, &example{})
	declines := func(e *example) bool {
		return indexOf(e.answers, name) < 0 && (e.misses == name || slices.Contains(e.declined, name))
	}
	return x.best(declines,
		func(e *example) bool { return e.misses == name || slices.Contains(strings.Fields(e.NearMiss), inCases) },
		isUnedited,
		func(e *example) bool {
			return !slices.ContainsFunc(e.Causes, func(why check.Attribution) bool { return why.Name == entry })
		},
		func(e *example) bool { return slices.Contains(e.withdrawn, name) },
		func(e *example) bool { return e.Property == hit.Property },
		func(e *example) bool { return e.Scenario == hit.Scenario },
		showsKey,
		func(e *example) bool { return strings.HasPrefix(e.Name, "forms/") }, // only a new defect adds one
	)
}

func isUnedited(e *example) bool { return e.edit == "" }

// showsKey is false for wrong data. Its proof is short, because it may have only reads and writes.
func showsKey(e *example) bool { return check.HarmOf(e.Property) != check.WrongData }

// nameInCases returns the name that a limit's rule has in [recorded.Case].Needs and NearMiss, or "".
func nameInCases(name string) string {
	for key, r := range cause.LimitRules() {
		if entry, _, _ := strings.Cut(key, "/"); entry+"/"+r.Name == name {
			return key
		}
	}
	return ""
}

// best returns an example that fits, or nil. Each preference narrows the choice unless it would leave none. Then the
// fewest steps decide, and then the names, so the order of the tests does not.
func (x *examples) best(fits func(*example) bool, preferences ...func(*example) bool) *example {
	left := only(x.all, fits)
	if len(left) == 0 {
		return nil
	}
	for _, prefer := range preferences {
		if some := only(left, prefer); len(some) > 0 {
			left = some
		}
	}
	return slices.MinFunc(left, func(a, b *example) int {
		return cmp.Or(len(a.Outline)-len(b.Outline), cmp.Compare(a.Name, b.Name), cmp.Compare(a.edit, b.edit),
			cmp.Compare(a.Property, b.Property), cmp.Compare(a.At, b.At))
	})
}

func only(all []*example, keep func(*example) bool) (some []*example) {
	for _, e := range all {
		if keep(e) {
			some = append(some, e)
		}
	}
	return some
}
