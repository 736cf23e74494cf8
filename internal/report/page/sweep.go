package page

import (
	"cmp"
	"encoding/json"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/lockchaos/simrun/internal/judge/cause"
	"github.com/lockchaos/simrun/internal/report/picture"
	"github.com/lockchaos/simrun/internal/report/store"
	"github.com/lockchaos/simrun/internal/report/wording"
	"github.com/lockchaos/simrun/internal/sweep"
	"github.com/lockchaos/simrun/reports/results"
)

// SweepFiles names the picture of each sweep. If there are several, each has the name of its lock.
func SweepFiles(r results.Results) (names []string) {
	const longest = 60 // a lock file's name is its path
	if len(r.Sweeps) == 1 {
		return []string{store.SweepFile}
	}
	for _, s := range r.Sweeps {
		lock := anchor(strings.TrimSuffix(strings.TrimSuffix(s.Strategy, ".yaml"), ".yml"))
		stem := "sweep-" + cmp.Or(strings.Trim(lock[max(len(lock)-longest, 0):], ".-"), "lock")
		name := stem + path.Ext(store.SweepFile)
		for n := 2; slices.Contains(names, name); n++ {
			name = stem + "-" + strconv.Itoa(n) + path.Ext(store.SweepFile)
		}
		names = append(names, name)
	}
	return names
}

// sweepView is what sweep.tmpl shows.
type sweepView struct {
	picture.SweepGrid
	Bound, PairCounts string
	Gaps              []string
	Picture           *link
	Folds             []workloadView
	Data              *sweepData
}

// workloadView is the fold of one workload.
type workloadView struct {
	picture.SweptSeeds
	Tally []picture.SweptKey
	Open  bool
}

// addSweeps adds a section for each sweep. The cells of the scenarios must be known.
func (v *reportView) addSweeps(files folder) {
	for i, name := range SweepFiles(v.Results) {
		s := v.Sweeps[i]
		view := sweepView{SweepGrid: picture.NewSweepGrid(s), Bound: wording.SweepBound(s), Gaps: wording.SweepGapsIn(v.Results, s)}
		if s.Pairs != nil {
			view.PairCounts = wording.SweptCounts(s.Pairs.Outcomes)
		}
		if slices.Contains(files.names, name) && Exists(files.dir, name) {
			view.Picture = &link{name, href(name)}
		}
		view.Folds = workloadViews(view.Groups)
		view.Data = newSweepData(view.SweepGrid, func(scenario string, seed uint64) bool {
			c := v.Cell(scenario, s.Strategy)
			return c != nil && c.Run != nil && c.Run.Header.Seed == seed
		})
		v.Swept = append(v.Swept, view)
	}
}

// workloadViews counts the outcomes of each workload, and opens the first with a defect, or else the first.
func workloadViews(groups []picture.SweptSeeds) []workloadView {
	all := wording.Map(groups, func(group picture.SweptSeeds) workloadView {
		w, counts := workloadView{SweptSeeds: group}, group.Counts()
		for _, o := range wording.SweepOutcomes {
			if counts[o] > 0 {
				w.Tally = append(w.Tally, picture.SweptKey{Outcome: o, Text: wording.SweptCounts(map[results.SweepOutcome]int{o: counts[o]})})
			}
		}
		return w
	})
	if len(all) > 0 {
		defective := func(w workloadView) bool { return picture.WorstOf(w.Seeds[w.Worst]) == results.SweptDefect }
		all[max(slices.IndexFunc(all, defective), 0)].Open = true
	}
	return all
}

// sweepData is what sweep.js builds the grids from. Cells and seeds repeat each other, so each value
// stands once in a table, and others give its index.
type sweepData struct {
	Faults    []results.SweptFault `json:"faults,omitempty"`
	Workloads []workloadData       `json:"workloads"`
	Rows      table[[][]sweptRun]  `json:"rows"`    // for each fault, the runs of a cell
	Phrases   table[[2]string]     `json:"phrases"` // a part of a run's name, and the same part of its sentence
	Results   table[sweptResult]   `json:"results"`
	Causes    map[string]string    `json:"causes"` // the harm of each
}

// sweptRun has the phrase of its message, the phrase of its fault, and its result.
type sweptRun [3]int

type sweptResult struct {
	Outcome results.SweepOutcome `json:"outcome"`
	Label   string               `json:"label"`
	Mark    string               `json:"mark"`
	Causes  []string             `json:"causes,omitempty"`
	Text    string               `json:"text,omitempty"`
	Steps   []string             `json:"steps,omitempty"`
}

type workloadData struct {
	Name  string     `json:"name"` // of its scenario, with which the name of each run begins
	Worst int        `json:"worst"`
	Seeds []seedData `json:"seeds"`
}

type seedData struct {
	Label    string            `json:"label"`
	Replay   [2]string         `json:"replay"`             // what stands before and after the name of a run
	Calm     int               `json:"calm"`               // the result without a fault
	Messages [][4]any          `json:"messages,omitempty"` // name, effect, time and row
	Links    map[string]string `json:"links,omitempty"`    // to the runs that the page has in full
}

// table keeps each distinct value once.
type table[T any] struct {
	values []T
	places map[string]int
}

func (t *table[T]) add(value T) int {
	key, _ := json.Marshal(value) // the values are plain data
	if _, known := t.places[string(key)]; !known {
		if t.places == nil {
			t.places = map[string]int{}
		}
		t.places[string(key)], t.values = len(t.values), append(t.values, value)
	}
	return t.places[string(key)]
}

// MarshalJSON implements [json.Marshaler].
func (t table[T]) MarshalJSON() ([]byte, error) { return json.Marshal(t.values) }

// newSweepData packs a sweep. recorded reports whether the page has a run in full.
func newSweepData(g picture.SweepGrid, recorded func(scenario string, seed uint64) bool) *sweepData {
	d := &sweepData{Faults: g.Tried, Causes: map[string]string{}}
	for _, group := range g.Groups {
		workload := workloadData{Name: group.Seeds[0].Scenario, Worst: group.Worst}
		for _, w := range group.Seeds {
			workload.Seeds = append(workload.Seeds, d.seed(g, w, recorded))
		}
		d.Workloads = append(d.Workloads, workload)
	}
	return d
}

func (d *sweepData) seed(g picture.SweepGrid, w results.SweptWorkload, recorded func(string, uint64) bool) seedData {
	s := seedData{
		Label:  strconv.FormatUint(w.Seed, 10) + ": " + wording.SweptText(picture.WorstOf(w)),
		Replay: aroundName(w.Replay, w.Scenario), Links: map[string]string{},
	}
	result := func(run results.SweptRun) int {
		if recorded(run.Scenario, w.Seed) {
			s.Links[run.Scenario] = "#" + anchor(run.Scenario, g.Strategy)
		}
		for _, name := range run.Causes {
			entry, _ := cause.Lookup(name)
			d.Causes[name] = entry.Harm
		}
		return d.Results.add(sweptResult{run.Outcome, wording.SweptText(run.Outcome), g.Mark(run), run.Causes, run.Text, run.Steps})
	}
	s.Calm = result(w.SweptRun)
	for _, m := range w.Messages {
		row := [][]sweptRun{}
		for _, runs := range g.Cells(m) {
			cell := []sweptRun{}
			for _, run := range runs {
				place, fault := phrases(w.Scenario, run)
				cell = append(cell, sweptRun{d.Phrases.add(place), d.Phrases.add(fault), result(run)})
			}
			row = append(row, cell)
		}
		s.Messages = append(s.Messages, [4]any{m.Client + " " + picture.MessageName(m), m.Effect, wording.Millis(m.AtMS), d.Rows.add(row)})
	}
	return s
}

// phrases splits the name and the sentence of a run into the parts for its message and for its fault.
func phrases(workload string, run results.SweptRun) (place, fault [2]string) {
	name := strings.TrimPrefix(run.Scenario, workload)
	c, known := sweep.Parse(run.Scenario)
	if !known || len(c.Hits) != 1 { // a later version wrote it
		return [2]string{name, run.Scenario}, fault
	}
	label := c.Hits[0].Label()
	where, what := c.Hits[0].Where(), " "+c.Hits[0].What()+"."
	return [2]string{strings.TrimSuffix(name, label), where}, [2]string{label, "," + what}
}

// aroundName cuts the name of a scenario out of its replay command. The path of the program or of a
// lock file may contain the same word.
func aroundName(replay, name string) [2]string {
	for _, lead := range []string{"-scenario ", "^", ""} {
		if before, after, found := strings.Cut(replay, lead+name); found {
			return [2]string{before + lead, after}
		}
	}
	return [2]string{}
}
