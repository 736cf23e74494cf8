package wording

import (
	"github.com/lockchaos/simrun/internal/base/stack"
	"github.com/lockchaos/simrun/internal/judge/cause"
	"github.com/lockchaos/simrun/internal/judge/libraries"
	"github.com/lockchaos/simrun/internal/lockinfo"
	"github.com/lockchaos/simrun/reports/results"
)

// FlawsHeading stands above [Review.Flaws], which must not be empty.
func (v Review) FlawsHeading() string {
	d := v.Flaws()[0]
	return "Flaws of " + d.FlawOf + " " + d.Library.Version + ", which its right use has too"
}

// FlawLine states a library's flaw, and what helps.
func FlawLine(d results.Defect) string {
	return d.OwnLine() + ": " + d.Name + ": " + Mistake(d) + "; " + d.Repair
}

// LibraryText names the library in which a defect shows, with a short path. It returns "" if the user's own code is to blame.
func LibraryText(d results.Defect) string {
	entry, _ := cause.Lookup(d.Name)
	switch {
	case d.Library.Package != "" && entry.Rule(d.RuleName).BlamesCaller:
	case d.Library.Package != "":
		return libraries.Of(d.Library).Name + ", " + d.Library.Line
	case d.CalledFrom != "": // known risks and older results do not name it
		return d.Source
	}
	return ""
}

// SuitsGoForms reports whether the owner of a defect can use the wrong and the right form of examples/forms.
func SuitsGoForms(d results.Defect) bool {
	file, _ := stack.SplitLine(d.Source) // a preset has no path as its name
	return d.Library.Package == "" && d.Worker == "" && !lockinfo.IsPath(d.Strategy) && !lockinfo.IsSpecPath(file)
}
