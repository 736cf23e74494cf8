package picture

import (
	"strings"

	"github.com/lockchaos/simrun/internal/report/wording"
	"github.com/lockchaos/simrun/reports/results"
)

// Beside draws a lock beside the reference locks, in the chart of [Counts]. It returns nil if the guarantee has no comparison.
func Beside(g results.LockGuarantee) *Picture {
	if g.Comparison == nil {
		return nil
	}
	r := results.Results{Scenarios: wording.ComparedScenarios(*g.Comparison), Interrupted: g.Comparison.Interrupted}
	p := &Picture{
		Title:    wording.ComparisonTitle(g),
		Subtitle: strings.TrimSpace(wording.ComparedWork(g) + " Shorter bars are better. " + Basis(r) + " They do not count for the verdict."),
		Notes:    append([]string{footnote(r)}, safeguardNotes(r.Scenarios)...),
		draw:     comparison{scenarios: r.Scenarios, explained: true, lesson: wording.ComparedLesson}.draw,
	}
	var untimed, unknown, capStopsWork bool
	for sc, s := range wording.Cells(r) {
		untimed = untimed || s.Price == nil
		unknown = unknown || s.UnknownRuns > 0
		capStopsWork = capStopsWork || sc.LongestWorkMS > wording.CapMillis(sc.Cap, sc.RenewMS)
	}
	add := func(so bool, note string) {
		if so {
			p.Notes = append(p.Notes, note)
		}
	}
	add(untimed, "– means not measured: the second client asks just when the key expires, which is the worst moment for two holders.")
	add(unknown, "? means too little evidence.")
	add(capStopsWork, "The cap of capped is shorter than this work. In a service, set the cap above the longest work.")
	return p
}
