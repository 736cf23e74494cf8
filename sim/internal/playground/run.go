package playground

import (
	"cmp"
	"strings"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/history/check"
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
	scenario results.Scenario
	cell     results.Strategy
}

func play(h bubble.Host, job engine.Job) run {
	player := &pool.Player{Host: h}
	got, out := player.Play(job, pool.Order{Traits: player.Probe(job.Strategy)})
	cell := &verdict.Cell{
		Scenario: job.Scenario, Strategy: job.Strategy, Planned: 1, FewSeeds: true,
		Sum: verdict.NewSum(), Replay: func(string, uint64) string { return "" },
	}
	cell.Add(&got.Run)
	sc := verdict.Scenario(job.Scenario, cell)
	return run{out, sc, sc.Strategies[0]}
}

// Verdict is the result of one run.
type Verdict struct {
	Guarantee results.Guarantee `json:"guarantee"`
	Harm      check.Harm        `json:"harm"`
	Rank      int               `json:"rank"` // 0 for the worst harm
}

func (r run) verdict() Verdict {
	harm := wording.HarmOf(r.cell)
	return Verdict{r.cell.Guarantee, harm, wording.Rank(harm)}
}

// View is all that the page shows of a run.
type View struct {
	Verdict
	Title    string   `json:"title"`
	Reason   string   `json:"reason"`
	Damage   string   `json:"damage"`
	Caveats  string   `json:"caveats"` // what was not tested
	Relief   string   `json:"relief"`  // what is known of the reference locks here
	Hash     string   `json:"hash"`    // of the history
	Command  string   `json:"command"`
	Faults   []string `json:"faults"`
	Wide     string   `json:"wide"` // the picture of the damage
	Narrow   string   `json:"narrow"`
	Steps    []step   `json:"steps"`
	Timeline any      `json:"timeline"`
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

func (r run) view(command string) View {
	v := View{
		Verdict: r.verdict(), Hash: history.Hash(r.Header, r.Events)[:hashDigits], Command: command,
		Caveats: sentences(wording.LimitText(r.cell), wording.UnjudgedText(r.cell)),
		Faults:  append([]string{}, r.scenario.Faults...), Steps: []step{},
	}
	if lock := r.cell.AvoidableBy; lock != "" {
		v.Relief = "The reference lock “" + lock + "” does better."
	} else if r.cell.Inherent != "" {
		v.Relief = sentences(wording.RemedyText(r.cell))
	}
	e := evidence.First(r.Header, r.Events, r.cell.Harm)
	v.Title, v.Reason = r.headline(e)
	if damage := picture.Damage(r.scenario, r.cell, e); damage != nil {
		v.Damage = sentences(e.Violation.Text, e.Damage.Text)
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
		return "The lock held in this run", sentences(reason, "other scenarios may still break it")
	case c.Guarantee == results.NotApplicable:
		return "This scenario does not test this lock", sentences(c.NotApplicable)
	default:
		return "No harm seen, but the lock was not put to the test", sentences(cmp.Or(c.Missing, c.UnknownReason))
	}
}

// meaning describes a violation. The page has no glossary, so it avoids the word "resource".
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
