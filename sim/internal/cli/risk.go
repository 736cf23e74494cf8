package cli

import (
	"cmp"
	"errors"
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
	"github.com/lockchaos/simrun/internal/report/wording"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/sim/internal/search/risk"
	"github.com/lockchaos/simrun/sim/internal/strategy"
	"github.com/lockchaos/simrun/sim/internal/strategy/lockspec"
)

const riskPicture = "risk.png"

// estimateRisk estimates how often pauses let a second client in.
func estimateRisk(e *env) (int, error) {
	q, err := riskQuestion(e)
	if err != nil {
		return 0, usageError{err}
	}
	files := []string{riskPicture, "lease-*-pause-*.yaml"}
	for _, l := range q.Leases {
		if l.File != "" {
			files = append(files, l.Strategy)
		}
	}
	dir, err := openDir(e, verbRisk, files...)
	if err != nil {
		return 0, err
	}
	if err := cmp.Or(e.folder.Clear(riskPicture), saveLockFiles(e, dir, q.Leases)); err != nil {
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
	_, err = io.WriteString(e.out, riskText(r)+"\n"+notes)
	return code, cmp.Or(err, lost)
}

func riskQuestion(e *env) (q risk.Question, err error) {
	f := e.flags
	if len(e.args) > 0 {
		return q, fmt.Errorf("risk takes only flags, but got %q", e.args[0])
	}
	work := f.defaultWork()
	if work.Max == 0 {
		return q, fmt.Errorf("risk needs the length of a section, such as %s risk -work 5s -every 30d", program())
	}
	if work.Min != work.Max {
		return q, errors.New("risk takes one length of -work, not a range; give the longest")
	}
	locks := splitPaths(f.strategy)
	if err := checkKnown("strategy", strategyNames(), locks...); err != nil {
		return q, err
	}
	if _, err := prepareLocks(e, locks, nil, nil); err != nil {
		return q, err
	}
	var chosen []risk.Lock
	for i, traits := range e.probe(locks) {
		lock, _ := strategy.LookupInfo(locks[i])
		chosen = append(chosen, risk.Lock{Name: locks[i], Declared: lock.Lease, Fixed: traits.FixedLease()})
	}
	q.Work, q.Runs = work.Max, f.seeds
	if q.Leases, err = risk.Leases(splitList(f.lease), chosen...); err != nil {
		return q, err
	}
	for i, l := range q.Leases {
		if l.Renew == 0 || !lockspec.SetsRenewal([]byte(e.locks[l.Strategy])) {
			continue
		}
		if !l.Library {
			return q, fmt.Errorf("both -lease %s and renew-every in %s set the time between renewals; use -lease %v, or remove that line", l.Name, l.Strategy, l.Length)
		}
		q.Leases[i].Name, q.Leases[i].Library = l.Length.String(), false // only the lease is the library's
	}
	if q.Pauses, err = risk.Pauses(splitList(f.pause), f.every); err != nil {
		return q, err
	}
	return q, q.Check()
}

// saveLockFiles registers the lock files that the leases bring, and writes them into dir for replays.
func saveLockFiles(e *env, dir string, leases []risk.Lease) error {
	for i, l := range leases {
		if l.File == "" {
			continue
		}
		path := filepath.Join(dir, l.Strategy)
		leases[i].Strategy = path
		if e.locks[path] != "" { // -lease names it twice
			continue
		}
		if err := store.WriteBytes(path, []byte(l.File)); err != nil {
			return err
		}
		if err := e.locks.register(path, l.File); err != nil {
			return err
		}
	}
	return nil
}

func riskText(r results.Risk) string {
	paragraph := func(s string) string { return text.Wrap(text.OneLine(s), columns, 0) + "\n" }
	return strings.Join([]string{
		paragraph(wording.RiskHeadline(r) + "."),
		"Two holders, times a year:\n" + riskTable(r, wording.RiskText),
		paragraph(wording.RiskBasis(r)),
		"The same, per million sections:\n" + riskTable(r, wording.PerMillionText),
	}, "\n")
}

func riskTable(r results.Risk, entry func(results.RiskCell) string) string {
	var b strings.Builder
	w := tabwriter.NewWriter(&b, 0, 0, 2, ' ', 0)
	names, details := "\t", "pause\t"
	for _, l := range r.Leases {
		names, details = names+"\t"+l.Name, details+"\t"+text.OneLine(l.Detail)
	}
	fmt.Fprintf(w, "%s\n%s\n", names, details)
	for j, row := range r.Cells {
		fmt.Fprintf(w, "%s\t%s", r.Pauses[j].Name, r.Pauses[j].Detail)
		for _, c := range row {
			fmt.Fprintf(w, "\t%s", entry(c))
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
				lines, code = append(lines, "unknown  "+l.Name+" ("+text.OneLine(l.Detail)+"): "+text.OneLine(why)+"\n"), ExitUnknown
			}
		}
		if replay != "" {
			lines = append(lines, "replay   "+replay+"\n")
		}
	}
	return strings.Join(slices.Compact(lines), ""), code
}
