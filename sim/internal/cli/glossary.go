package cli

import (
	"cmp"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/examples"
	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/cause"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/judge/libraries"
	"github.com/lockchaos/simrun/internal/report/quote"
	"github.com/lockchaos/simrun/internal/report/sarif"
	"github.com/lockchaos/simrun/internal/report/wording"
	"github.com/lockchaos/simrun/internal/sweep"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/sim/internal/strategy"
	"github.com/lockchaos/simrun/sim/internal/strategy/lockspec"
)

// entry is one meaning of a name.
type entry struct{ name, text string }

// glossary describes each name that simrun prints, except for those of scenarios, and each term of the manual.
func glossary() []entry {
	return slices.Concat(causeEntries(), lockEntries(), propertyEntries(), findingEntries(), resultEntries(), checkEntries(), faultEntries(), sweepEntries(),
		termEntries(), exampleEntries(), setEntries(), commandEntries())
}

// define makes an entry with a paragraph for the meaning, and one for each note that is not empty.
func define(kind, name, meaning string, notes ...string) entry {
	parts := []string{paragraph(kind + " " + name + ": " + strings.TrimSuffix(meaning, ".") + ".")}
	for _, note := range notes {
		if note != "" {
			parts = append(parts, paragraph(note))
		}
	}
	return entry{name, strings.Join(parts, "\n\n")}
}

func paragraph(s string) string { return text.Wrap(s, columns, 2) }

func indented(lines string) string {
	return "  " + strings.NewReplacer("\n\n", "\n\n  ", "\n", "\n  ").Replace(strings.TrimRight(lines, "\n"))
}

func checkEntries() (all []entry) {
	for _, id := range slices.Sorted(maps.Keys(sarif.CheckRules)) {
		r := sarif.CheckRules[id]
		all = append(all, define("Rule", id, r.Short+". "+text.Capital(r.Full), text.Capital(r.Help)+". The manual has more in docs/ci.md."))
	}
	return all
}

func setEntries() (all []entry) {
	for _, name := range slices.Sorted(maps.Keys(scenarioSets)) {
		members, pointer := scenarioSets[name](), ""
		if name == core {
			pointer = "Each is a scripted example with its own work and fault, and by default runs " + text.List(strings.Split(coreLocks, ",")) +
				". To compare locks with the same work, and a fault at any moment, run " + commandLine("curves", core)
		}
		all = append(all, define("Scenario set", name, text.Count(len(members), "built-in scenario")+", namely "+text.Some(members),
			pointer, "Run the set with -scenario "+name))
	}
	return all
}

func commandEntries() (all []entry) {
	for _, v := range verbs() {
		all = append(all, define("Command", v.name, v.summary, "For its flags, run "+commandLine("help", v.name)))
	}
	return all
}

func causeEntries() (all []entry) {
	for _, c := range cause.Catalogue {
		all = append(all, entry{c.Name, describeCause(*c)})
	}
	for _, name := range append(cause.Names(cause.Unexplained), string(cause.Unexplained)) {
		observed, _ := cause.Lookup(name)
		all = append(all, entry{name, describeCause(observed)})
	}
	return all
}

func describeCause(c cause.Entry) string {
	title, repair, verdict := "Defect "+c.Name, "Fix", "It fails a lock, unless you accept it: -accept "+c.Name
	switch c.Kind {
	case cause.Limit:
		title, repair, verdict = "Known risk "+c.Name, "What helps", "It fails a lock only if the scenario's expect forbids the violation."
		if c.ByCaller {
			title = "Caller's mistake " + c.Name
		}
	case cause.Unexplained:
		if title, repair = "Observation "+c.Name, "Rule"; c.Name == string(cause.Unexplained) {
			title, repair, verdict = "Unexplained", "Fix", verdict+":SCENARIO"
		}
	}
	parts := []string{paragraph(title + ": " + c.Harm + ".")}
	if c.Evidence != "" {
		parts = append(parts, paragraph("Evidence: "+c.Evidence+"."))
	}
	inGo := c.Fix.For(rule.Form{})
	parts = append(parts, paragraph(repair+": "+inGo.Summary+".")+describeSteps(inGo.Steps))
	if inGo.Condition != "" {
		parts = append(parts, paragraph("Caveat: "+inGo.Condition+"."))
	}
	for _, language := range []history.Language{history.Python, history.Node, history.Java} {
		if steps := c.Fix.For(rule.Form{Language: language}).Steps; !slices.Equal(steps, inGo.Steps) {
			parts = append(parts, "In "+string(language)+":"+describeSteps(steps))
		}
	}
	inPython := rule.Form{Language: history.Python}
	if steps := c.Fix.For(rule.Form{Language: history.Python, Runs: rule.Asyncio}).Steps; !slices.Equal(steps, c.Fix.For(inPython).Steps) {
		parts = append(parts, "With asyncio:"+describeSteps(steps))
	}
	if c.Fix.SpecStep != "" {
		parts = append(parts, paragraph("In a lock spec: "+c.Fix.SpecStep+"."))
	}
	if forms := quote.Of(c.Name); forms.Wrong != "" {
		parts = append(parts, "Wrong, in Go:\n"+indented(forms.Wrong), "Right, from the lock in examples/forms:\n"+indented(forms.Right))
	}
	return strings.Join(append(parts, text.Wrap(verdict, columns, 2)), "\n\n")
}

func describeSteps(steps []string) (lines string) {
	for _, step := range steps {
		lines += "\n" + text.Wrap("  - "+step, columns, 4)
	}
	return lines
}

// exampleEntries has the code that long fixes refer to. A single file stays as it is, so that it can be saved.
func exampleEntries() (all []entry) {
	files := libraries.Examples()
	for _, name := range slices.Sorted(maps.Keys(files)) {
		var parts []string
		for _, file := range files[name] {
			code := examples.Source(file)
			if len(files[name]) > 1 {
				code = "// " + path.Base(file) + "\n\n" + code
			}
			parts = append(parts, strings.TrimRight(code, "\n"))
		}
		all = append(all, entry{name, strings.Join(parts, "\n\n")})
	}
	return all
}

func lockEntries() (all []entry) {
	for _, s := range strategy.All() {
		all = append(all, define("Lock", s.Name, cmp.Or(s.Summary, "a lock of this program"), "Run it with -strategy "+s.Name))
	}
	for _, p := range lockspec.Presets() {
		e := define("Preset", p.Name, p.Title, program()+" new "+p.Name+" writes this lock spec:")
		e.text += "\n" + indented(p.Text)
		all = append(all, e)
	}
	return all
}

func propertyEntries() (all []entry) {
	for _, p := range check.Properties {
		bound := ""
		if p.Bound > 0 {
			bound = "The default bound is " + text.Duration(p.Bound) + "."
		} else if p.BoundLeases > 0 {
			bound = "The default bound is " + text.Count(int(p.BoundLeases), "lease") + " plus the longest work."
		}
		all = append(all, define("Property", p.Name, "it is violated if "+p.Broken, bound, "Its occurrence in a run depends on "+p.DependsOn+"."))
	}
	for _, o := range check.Observations {
		all = append(all, define("Observation", o.Name, o.Means, "It is not a violation. Its occurrence in a run depends on "+o.DependsOn+"."))
	}
	return all
}

func findingEntries() (all []entry) {
	for _, class := range check.FindingClasses() {
		if doubt := check.Doubt(class); doubt != "" {
			all = append(all, define("Finding", class, doubt, "It makes the run unknown, and does not blame the lock."))
			continue
		}
		if class == check.FalseAlarm { // reports have no phrase for it
			all = append(all, define("Finding", class, "the evidence for the defect of this name"))
			continue
		}
		did := wording.FindingVerb(class)
		defect := ""
		if why, known := cause.OfFinding(check.Finding{Class: class}); known {
			c, _ := cause.Lookup(why.Name)
			defect = fmt.Sprintf("It points to the defect %s: %s.", c.Name, c.Harm)
		}
		all = append(all, define("Finding", class, "the lock "+did, defect))
	}
	return all
}

func resultEntries() []entry {
	const verdict, result, expectation, outcome = "Verdict", "Result", "Expectation", "Sweep outcome"
	return []entry{
		define(verdict, results.Pass.String(), "each violation is a known risk, an accepted defect, or what the scenario expects", "The exit code is 0."),
		define(verdict, results.Fail.String(), "a lock has a defect, or did better or worse than the scenario expects", "The exit code is 1."),
		define(result, string(results.Unclear), "the runs give too little evidence, or lack the events that the scenario requires",
			"It does not pass: the exit code is 2, unless something fails. To accept it for one scenario: -accept unknown:SCENARIO"),
		define(result, string(results.Holds), "no run violated a property", "Reports show this result as ok, or say that the lock passes."),
		define(result, string(results.Broken), "a run violated a property, or the lock misbehaved as a program", "The cause and the scenario's expect decide whether that fails the lock."),
		define(result, string(results.NotApplicable), "the events that the scenario requires cannot happen to this lock"),
		define(result, check.OK.String(), "the events that the scenario requires occurred, and no property was violated"),
		define(result, wording.NothingDone.String(), "no property was violated, but no client finished a section"),
		define(result, check.OtherFlaw.String(), "there was no wrong data, second holder or lock-out, but another property was violated, or the lock misbehaved as a program"),
		define(expectation, string(results.AsExpected), "the lock did what the scenario expects, even if that is to break"),
		define(expectation, string(results.Changed), "the lock did better or worse than the scenario expects"),
		define(expectation, string(results.NotAsked), "the scenario expects nothing of the lock, or there is too little evidence"),
		define(result, string(results.SweptDefect), "a mistake in the lock caused a violation", "It fails the lock, unless you accept it."),
		define(result, string(results.SweptAccepted), "the lock has a defect that its accept list or -accept names"),
		define(result, string(results.SweptLimit), "the lock fails as any lease would"),
		define(outcome, string(results.SweptNotReached), "the run did not take place, or its fault did not fire"),
	}
}

func faultEntries() (all []entry) {
	for _, s := range chaos.Specs() {
		e := define("Fault", s.Name, s.Doc)
		for _, p := range s.Params {
			e.text += "\n" + text.Wrap("  "+p.Name+": "+p.Doc, columns, 4)
		}
		all = append(all, e)
	}
	return all
}

func sweepEntries() (all []entry) {
	for _, f := range sweep.Faults {
		all = append(all, define("Sweep fault", f.Name, "at one message, "+f.Text, "A scenario writes it with the fault "+f.Kind+"."))
	}
	for _, w := range sweep.Workloads {
		run := sweep.Prefix + w.Name
		e := define("Sweep workload", w.Name, w.Summary, "The names of its runs begin with "+run+". In an accept list, that name stands for all of them.")
		all = append(all, e, entry{run, e.text})
	}
	return all
}
