package playground

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/cause"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/report/evidence"
	"github.com/lockchaos/simrun/internal/report/picture"
	"github.com/lockchaos/simrun/internal/report/timeline"
	"github.com/lockchaos/simrun/internal/report/wording"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/sim/internal/runner/pool"
	"github.com/lockchaos/simrun/sim/internal/world/bubble"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
)

// run is one seed, played and judged.
type run struct {
	engine.Outcome
	profile
	scenario results.Scenario
	cell     results.Strategy
}

func play(h bubble.Host, job engine.Job, p profile) run {
	got, out := (&pool.Player{Host: h}).Decide(job, pool.Order{Traits: p.traits})
	sc := judge(job, got)
	return run{out, p, sc, sc.Strategies[0]}
}

func judge(job engine.Job, got *pool.Outcome) results.Scenario {
	cell := &verdict.Cell{
		Scenario: job.Scenario, Strategy: job.Strategy.Info(), Planned: 1, FewSeeds: true,
		Sum: verdict.NewSum(), Replay: func(string, uint64) string { return "" },
	}
	cell.Add(&got.Run)
	return verdict.Scenario(job.Scenario, cell)
}

// Verdict is the result of one run.
type Verdict struct {
	Guarantee results.Guarantee `json:"guarantee"`
	Harm      check.Harm        `json:"harm"`
	Rank      int               `json:"rank"`   // 0 for the worst harm
	Causes    []Cause           `json:"causes"` // the defects first, as they occur; then the limits, the worst first
}

// Cause is a defect or a limit, with the worst harm that it did in a run.
type Cause struct {
	Name   string         `json:"name"`
	Kind   verdict.Ruling `json:"kind"`
	Text   string         `json:"text"`
	Repair string         `json:"repair"`
	Harm   check.Harm     `json:"harm"`
	Rank   int            `json:"rank"`

	property string // that was violated
}

func causesOf(cell results.Strategy) []Cause {
	all := []Cause{}
	for _, x := range verdict.Explanations(cell) {
		for _, why := range x.Causes {
			ruling := verdict.RulingOf(x, why)
			listed := slices.ContainsFunc(all, func(c Cause) bool { return c.Name == why.Name })
			if ruling != verdict.Harmless && !listed {
				entry, _ := cause.Lookup(why.Name)
				harm := x.Harm()
				all = append(all, Cause{why.Name, ruling, cmp.Or(entry.Mistake, entry.Harm), wording.RepairText(cell, why.Name), harm, wording.Rank(harm), x.Property})
			}
		}
	}
	order := []verdict.Ruling{verdict.Defect, verdict.Accepted, verdict.Limit}
	slices.SortStableFunc(all, func(a, b Cause) int { return slices.Index(order, a.Kind) - slices.Index(order, b.Kind) })
	return all
}

func (r run) verdict() Verdict {
	harm := wording.HarmOf(r.cell)
	causes := causesOf(r.cell)
	slices.SortStableFunc(causes, func(a, b Cause) int { return cmp.Compare(r.onsetOf(a), r.onsetOf(b)) })
	return Verdict{r.cell.Guarantee, harm, wording.Rank(harm), causes}
}

// onsetOf returns the time of a defect's first violation. All other causes come after that.
func (r run) onsetOf(c Cause) int64 {
	onset := int64(math.MaxInt64)
	for _, v := range r.Report.Violations {
		if c.Kind == verdict.Defect && slices.ContainsFunc(v.Causes, func(why check.Attribution) bool { return why.Name == c.Name }) {
			onset = min(onset, v.At)
		}
	}
	return onset
}

// View is all that the page shows of a run.
type View struct {
	Verdict
	Title      string   `json:"title"`
	Reason     string   `json:"reason"`
	Damage     string   `json:"damage"`
	Caveats    string   `json:"caveats"` // what was not tested
	Warnings   []string `json:"warnings"`
	FixedLease bool     `json:"fixedLease"`
	Hash       string   `json:"hash"` // of the history
	Command    string   `json:"command"`
	Faults     []string `json:"faults"`
	Wide       string   `json:"wide"` // the picture of the damage
	Narrow     string   `json:"narrow"`
	Steps      []step   `json:"steps"`
	Timeline   any      `json:"timeline"`
}

type step struct {
	Seq  int    `json:"seq"`
	Time string `json:"time"`
	Text string `json:"text"`
	Key  bool   `json:"key"`
}

const (
	wide, narrow = 700, 346 // pixels
	maxMarks     = 900      // in a timeline
	hashDigits   = 16
)

// view shows a violation with the named cause, or else the worst one.
func (r run) view(command, name string) View {
	v := View{
		Verdict: r.verdict(), Hash: history.Hash(r.Header, r.Events)[:hashDigits], Command: command,
		Caveats: sentences(wording.LimitText(r.cell), wording.UnjudgedText(r.cell)),
		Faults:  append([]string{}, r.scenario.Faults...), Steps: []step{},
		Warnings: []string{}, FixedLease: r.FixedLease,
	}
	for _, w := range r.Warnings {
		v.Warnings = append(v.Warnings, fmt.Sprintf("Line %d: %s", w.Line, w.Msg))
	}
	var e *evidence.Run
	if i := slices.IndexFunc(v.Causes, func(c Cause) bool { return c.Name == name }); i >= 0 {
		chosen := v.Causes[i]
		v.Causes = slices.Insert(slices.Delete(v.Causes, i, i+1), 0, chosen)
		if e = r.proofOf(chosen); e != nil {
			v.Harm, v.Rank = chosen.Harm, chosen.Rank
		}
	}
	if e == nil {
		e = evidence.First(r.Header, r.Events, r.cell.Harm)
	}
	v.Title, v.Reason = r.headline(e)
	if damage := picture.Damage(r.scenario, r.cell, e); damage != nil {
		v.Damage = sentences(e.Damage.Text)
		v.Wide, v.Narrow = damage.Chart(wide).Inline(), damage.Chart(narrow).Inline()
	}
	for _, s := range e.Steps {
		v.Steps = append(v.Steps, step{s.Seq, timeline.Clock(s.At), s.Text, s.Key})
	}
	lanes, cut := e.Lanes.Clip(e.Proof, maxMarks)
	if cut {
		v.Caveats += " The timeline shows only a part of this run."
	}
	v.Timeline = picture.Timeline(lanes, e)
	return v
}

// proofOf returns the run with the first violation that shows a cause's harm, or nil.
func (r run) proofOf(c Cause) *evidence.Run {
	for _, v := range r.Report.Violations {
		if v.Property == c.property && slices.ContainsFunc(v.Causes, func(why check.Attribution) bool { return why.Name == c.Name }) {
			return evidence.New(r.Header, r.Events, &v)
		}
	}
	return nil
}

func (r run) headline(e *evidence.Run) (title, reason string) {
	switch c := r.cell; {
	case e.Violation != nil:
		return cmp.Or(e.Damage.Title, e.Violation.Property), meaning(e.Violation.Property)
	case c.Guarantee == results.Broken:
		return "The lock misbehaved", sentences(wording.Map(c.Findings, func(f results.Finding) string { return f.Detail })...)
	case c.Guarantee == results.Holds:
		reason = "clients entered " + text.Count(c.Sections, "time") + ", one at a time"
		if c.Aborted > 0 {
			reason += ", and gave up their work " + text.Count(c.Aborted, "time")
		}
		return "The lock passed this run", sentences(reason, "other scenarios may still break it")
	case c.Guarantee == results.NotApplicable:
		return "This scenario does not test this lock", sentences(c.NotApplicable)
	default:
		return "No violation, but this run did not test the lock", sentences(cmp.Or(c.Missing, c.UnknownReason))
	}
}

// meaning describes a violation in words that need no glossary.
func meaning(property string) string {
	if property == "stale-write" {
		return "A client wrote the stock after the next holder had already read it."
	}
	return sentences(wording.BrokenText(property))
}

// sentences makes a sentence of each phrase that is not empty.
func sentences(phrases ...string) string {
	var all []string
	for _, p := range phrases {
		if p != "" {
			all = append(all, text.Capital(strings.TrimSuffix(p, "."))+".")
		}
	}
	return strings.Join(all, " ")
}
