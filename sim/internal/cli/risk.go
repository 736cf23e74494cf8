package cli

import (
	"cmp"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/report/picture"
	"github.com/lockchaos/simrun/internal/report/raster"
	"github.com/lockchaos/simrun/internal/report/store"
	"github.com/lockchaos/simrun/internal/strategy"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/sim/internal/search/risk"
)

const riskPicture = "risk.png"

// estimateRisk estimates how often pauses let a second client in.
func estimateRisk(e *env) (int, error) {
	q, err := riskQuestion(e)
	if err != nil {
		return 0, usageError{err}
	}
	dir, err := openDir(e, verbRisk, riskPicture)
	if err != nil {
		return 0, err
	}
	ctx := e.interruptible()
	r, err := risk.Estimate(ctx, q, dir, e.runOptions())
	if err != nil {
		return 0, err
	}
	file := filepath.Join(dir, riskPicture)
	lost := store.WriteFile(file, func(w io.Writer) error { return raster.WritePNG(w, picture.Risk(r, e.made(verbRisk)).File()) })
	notes, code := riskNotes(r)
	if lost == nil {
		notes += "picture  " + file + "\n"
		linkLatest(e, dir)
	}
	_, err = io.WriteString(e.out, riskTable(r)+"\n"+notes)
	return code, cmp.Or(err, lost)
}

func riskQuestion(e *env) (q risk.Question, err error) {
	f := e.flags
	if len(e.args) > 0 {
		return q, fmt.Errorf("risk takes only flags, but got %q", e.args[0])
	}
	if !f.given("work") {
		return q, fmt.Errorf("risk needs the length of a section, such as %s risk -work 5s -every 720h", program())
	}
	if _, ok := strategy.Lookup(f.strategy); !ok && f.given("strategy") {
		return q, fmt.Errorf("risk takes one known strategy, not %q; %s", f.strategy, text.Suggest(f.strategy, strategyNames()))
	}
	q.Work, q.Runs = f.work, f.seeds
	if q.Leases, err = risk.Leases(splitList(f.lease), f.strategy); err != nil {
		return q, err
	}
	if q.Pauses, err = risk.Pauses(splitList(f.pause), f.every); err != nil {
		return q, err
	}
	return q, q.Check()
}

func riskTable(r results.Risk) string {
	var b strings.Builder
	fmt.Fprintf(&b, "Two inside, per million sections of %s (95 %% interval)\n\n", text.Duration(r.Work))
	w := tabwriter.NewWriter(&b, 0, 0, 2, ' ', 0)
	names, details := "\t", "pause\t"
	for _, l := range r.Leases {
		names, details = names+"\t"+l.Name, details+"\t"+text.OneLine(l.Detail)
	}
	fmt.Fprintf(w, "%s\n%s\n", names, details)
	for j, row := range r.Cells {
		fmt.Fprintf(w, "%s\t%s", r.Pauses[j].Name, r.Pauses[j].Detail)
		for _, c := range row {
			fmt.Fprintf(w, "\t%v", c)
		}
		fmt.Fprintln(w)
	}
	_ = w.Flush() // a Builder cannot fail
	return b.String()
}

// riskNotes explains the unknown cells and gives one replay for each broken lease.
func riskNotes(r results.Risk) (notes string, code int) {
	var lines []string
	for i, l := range r.Leases {
		replay := ""
		for _, row := range r.Cells {
			replay = cmp.Or(replay, row[i].Replay)
			if why := row[i].Unknown; why != "" {
				lines, code = append(lines, "unknown  "+l.Name+": "+text.OneLine(why)+"\n"), ExitUnknown
			}
		}
		if replay != "" {
			lines = append(lines, "replay   "+replay+"\n")
		}
	}
	return strings.Join(slices.Compact(lines), ""), code
}
