package cli

import (
	"fmt"
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/judge/cause"
	"github.com/lockchaos/simrun/internal/judge/cause/defect"
	"github.com/lockchaos/simrun/internal/lockinfo"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/strategy/lockspec"
)

// explainNames describes the names that simrun prints.
func explainNames(e *env) (int, error) {
	if len(e.args) == 0 {
		return 0, usagef("explain needs a scenario's file, a term, or a name from a report or from %s list", program())
	}
	names := e.args
	if phrase := strings.Join(names, " "); len(names) > 1 && isExplained(phrase) { // a term without quotes
		names = []string{phrase}
	}
	var all []string
	entries := glossary()
	for _, name := range names {
		texts, err := explain(e, entries, name)
		if err != nil {
			return 0, err
		}
		all = append(all, texts...)
	}
	_, err := fmt.Fprintln(e.out, text.Lines(strings.Join(all, "\n\n")))
	return ExitPass, err
}

// explain returns one text for each meaning of a name.
func explain(e *env, entries []entry, name string) (texts []string, err error) {
	isName := func(other string) bool { return text.SameName(name, other) }
	for _, t := range entries {
		if isName(t.name) {
			texts = append(texts, t.text)
		}
	}
	if defect.IsRuleName(name) { // the application names its rules, so no list has them
		c, _ := cause.Lookup(name)
		c.Harm = c.Mistake + ". The name has the words of that rule; an assertion counts as the rule that no assertion fails"
		texts = append(texts, describeCause(c))
	}
	texts = distinct(texts)
	scenario := name
	if i := slices.IndexFunc(scenarios.Names(), isName); i >= 0 && !isFile(name) {
		scenario = scenarios.Names()[i]
	}
	in, err := readScenario(e, scenario)
	switch {
	case err == nil:
		at := 0
		if slices.ContainsFunc(cause.Names(cause.Limit), isName) { // reports name the risk, so it comes first
			at = 1
		}
		return slices.Insert(texts, at, describeScenario(in.Scenario)), nil
	case len(texts) > 0:
		return texts, nil
	case isLockSpec(name):
		return explainLockSpec(name)
	case isFile(name), lockinfo.IsPath(name):
		return nil, err
	}
	if near := text.Nearest(name, explainedNames()); near != "" {
		return nil, usagef("unknown name %q; did you mean %q?", name, near)
	}
	return nil, usagef("unknown name %.64q; %s list shows the scenarios, locks, defects and known risks, and docs/glossary.md the terms", name, program())
}

// describeScenario puts the kind before the scenario's name, as the other meanings of that name have it.
func describeScenario(s *scenarios.Scenario) string {
	summary := strings.Join(strings.Fields(s.Summary), " ")
	return paragraph("Scenario "+s.Name+": "+summary) + "\n\n" + strings.TrimRight(scenarios.ExplainDetails(s), "\n")
}

// explainedNames lists the names that explain knows, except for those of a sweep's runs.
// They have hyphens for spaces, so that a shell can complete them.
func explainedNames() []string {
	return slices.Concat(scenarios.Names(), mapped(glossary(), func(t entry) string { return strings.ReplaceAll(t.name, " ", "-") }))
}

func isExplained(name string) bool {
	return slices.ContainsFunc(explainedNames(), func(known string) bool { return text.SameName(name, known) })
}

func explainLockSpec(path string) ([]string, error) {
	src, err := lockspec.Read(path)
	if err == nil {
		_, err = lockspec.Parse(path, src)
	}
	if err != nil {
		return nil, usageError{err}
	}
	return []string{paragraph("Lock spec "+path+": to test it, run "+commandLine(path)) + "\n\n" + indented(string(text.Decode(src)))}, nil
}
