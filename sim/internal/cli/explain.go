package cli

import (
	"fmt"
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/history/cause"
	"github.com/lockchaos/simrun/scenarios"
)

// explainNames describes scenarios, defects and limits in words.
func explainNames(e *env) (int, error) {
	if len(e.args) == 0 {
		return 0, usagef("explain needs the name or the file of a scenario, or the name of a defect or limit; %s list shows the names", program())
	}
	var all []string
	for _, name := range e.args {
		texts, err := explain(e, name)
		if err != nil {
			return 0, err
		}
		all = append(all, texts...)
	}
	_, err := fmt.Fprintln(e.out, strings.Join(all, "\n\n"))
	return ExitPass, err
}

// explain returns two texts if a scenario has the name of the cause that it shows.
func explain(e *env, name string) (texts []string, err error) {
	in, err := readScenario(e, name)
	if err == nil {
		texts = append(texts, strings.TrimRight(scenarios.Explain(in.Scenario), "\n"))
	}
	if entry, _ := cause.Lookup(name); entry.Name == name {
		return append(texts, describeCause(entry)), nil
	}
	if err == nil || isFile(name) {
		return texts, err
	}
	near := text.Nearest(name, slices.Concat(scenarios.Names(), cause.Names(cause.Defect), cause.Names(cause.Limit)))
	if _, isCause := cause.Lookup(near); isCause {
		return nil, usagef("unknown scenario, defect or limit %q; did you mean %q?", name, near)
	}
	return nil, err
}

func describeCause(entry cause.Entry) string {
	title, repair, verdict := "Defect "+entry.Name, "Repair", "It fails a lock, unless you accept it: -accept "+entry.Name
	switch entry.Kind {
	case cause.Limit:
		title, repair, verdict = "Limit "+entry.Name, "What helps", "It fails a lock only if the scenario's expect forbids the violation."
	case cause.Unexplained:
		title, verdict = "Unexplained", verdict+":SCENARIO"
	}
	var parts []string
	for _, p := range [][2]string{{title, entry.Harm}, {"Evidence", entry.Evidence}, {repair, entry.Repair}} {
		if p[1] != "" {
			parts = append(parts, text.Wrap(p[0]+": "+p[1]+".", columns, 2, ""))
		}
	}
	if entry.Wrong != "" {
		indent := strings.NewReplacer("\n", "\n  ").Replace
		parts = append(parts, indent("Wrong:\n"+entry.Wrong), indent("Right:\n"+entry.Right))
	}
	return strings.Join(append(parts, text.Wrap(verdict, columns, 2, "")), "\n\n")
}
