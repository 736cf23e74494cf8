package runner

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/runner/pool"
	"github.com/lockchaos/simrun/sim/internal/runner/shard"
	"github.com/lockchaos/simrun/sim/internal/strategy"
)

// A shard runs its share of each cell's seeds. Its file holds the sum of each cell, followed by
// the runs that came in later. So the file stays small, and a kill loses only the runs in
// progress. The merge records the histories, because only it knows which of them matter.

// savedPlan is the plan in the header of a shard's file.
type savedPlan struct {
	Scenarios []savedScenario `json:"scenarios"`
	First     uint64          `json:"first"`
	Count     int             `json:"count"`
	Repeat    float64         `json:"repeat"`
	Accept    []string        `json:"accept,omitempty"`
	Whole     []string        `json:"whole,omitempty"`
	Sweep     []string        `json:"sweep,omitempty"`
	ByKind    bool            `json:"sweep_by_kind,omitempty"`
}

type savedScenario struct {
	pool.Definition
	Strategies  []string `json:"strategies"`
	Flags       string   `json:"flags,omitempty"`
	Repeats     string   `json:"repeats,omitempty"`
	NotRepeated []string `json:"not_repeated,omitempty"`
}

// savedLine is a further line of the file. One field is set.
type savedLine struct {
	Cell *savedCell `json:"cell,omitempty"`
	Run  *savedRun  `json:"run,omitempty"`
	End  time.Time  `json:"end,omitzero"` // when the last run ended
}

type savedCell struct {
	Index int     `json:"index"` // in the order of the plan
	Done  seedSet `json:"done"`
	verdict.Sum
	Unconfirmed *unconfirmed `json:"unconfirmed,omitempty"`
}

type savedRun struct {
	Cell  int           `json:"cell"`
	Tally *verdict.Run  `json:"tally"`
	Dead  bool          `json:"dead,omitempty"`
	Wall  time.Duration `json:"wall"`
}

// RunShard runs the share p.Shard of the plan and logs it to a file with the header h. If the
// file exists, RunShard resumes it, or returns [shard.ErrForeign] if it belongs to another run.
// If ctx ends early, the progress lacks runs and the error is nil.
func RunShard(ctx context.Context, p Plan, o Options, file string, h shard.Header) (_ Progress, err error) {
	if pool.IsChild() { // before it touches its parent's file
		return Progress{}, pool.ErrNotHooked
	}
	if o.Pool == nil {
		o.Pool = pool.New(o.Options)
		defer o.Pool.Close()
	}
	if p, err = p.WithOwnNumbers(ctx, o); err != nil {
		return Progress{}, err
	}
	saved := savedPlan{First: p.First, Count: p.Count, Repeat: p.Repeat, Accept: p.Accept, Whole: p.Whole, Sweep: p.Sweep, ByKind: p.SweepByKind}
	for _, in := range p.Scenarios {
		d := pool.Definition{Name: in.Scenario.Name, File: in.Scenario.File, Source: in.Source}
		saved.Scenarios = append(saved.Scenarios, savedScenario{d, p.Strategies(in.Scenario), in.Flags, in.Repeats, in.NotRepeated})
	}
	if h.Plan, err = json.Marshal(saved); err != nil {
		return Progress{}, err
	}
	o.Dir, h.Shard = "", p.Shard
	q := shardQueue{queue: newQueue(p, o)}
	switch err := shard.Resume(file, "this shard", &h, q.load); {
	case errors.Is(err, shard.ErrTorn): // keep the sound lines, and rewrite the file
	case err != nil || !q.ended.IsZero():
		return q.progress, err
	}
	err = q.workInto(ctx, file, h)
	return q.progress, err
}

// shardQueue is a queue whose state is kept in a shard's file.
type shardQueue struct {
	*queue
	ended time.Time // zero if the file is unfinished
}

// workInto does the remaining tasks, and logs each run.
func (q *shardQueue) workInto(ctx context.Context, file string, h shard.Header) error {
	log, err := shard.Write(file, h, q.lines())
	if err != nil {
		return err
	}
	defer log.Close()
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	var logErr error
	q.onRun = func(c *cell, r *verdict.Run) {
		err := log.Add(savedLine{Run: &savedRun{c.index, r, r.Dead, r.Wall}})
		if err == nil && log.Grown() {
			err = log.Rewrite(q.lines())
		}
		if logErr = cmp.Or(logErr, err); logErr != nil {
			stop()
		}
	}
	if err := q.work(ctx); err != nil || ctx.Err() != nil {
		return cmp.Or(err, logErr)
	}
	return log.Rewrite(append(q.lines(), savedLine{End: time.Now().UTC()}))
}

// lines returns a line for each cell.
func (q *shardQueue) lines() (lines []any) {
	for _, c := range q.cells {
		lines = append(lines, savedLine{Cell: &savedCell{c.index, c.done, c.Sum, c.unconfirmed}})
	}
	return lines
}

// load reads one line of the file.
func (q *shardQueue) load(h shard.Header, line json.RawMessage) error {
	var l savedLine
	if err := json.Unmarshal(line, &l); err != nil {
		return err
	}
	exists := func(cell int) bool { return cell >= 0 && cell < len(q.cells) }
	switch {
	case l.Cell != nil && exists(l.Cell.Index) && l.Cell.Valid() && l.Cell.Done.valid() && l.Cell.Unconfirmed.valid():
		l.Cell.Upgrade(h.Format) // only a complete shard may be older, and it has no single runs
		c := q.cells[l.Cell.Index]
		q.skip(c, l.Cell.Seeds()-c.Seeds())
		c.done, c.Sum, c.unconfirmed = l.Cell.Done, verdict.NewSum(), nil
		c.addSum(&l.Cell.Sum, l.Cell.Unconfirmed)
	case l.Run != nil && exists(l.Run.Cell) && l.Run.Tally != nil:
		c, r := q.cells[l.Run.Cell], l.Run.Tally
		if c.done.add(r.Seed) { // two processes may have run the same shard for a while
			r.Dead, r.Wall = l.Run.Dead, l.Run.Wall
			c.addRun(r)
			q.skip(c, 1)
		}
	case !l.End.IsZero():
		q.ended = l.End
	default:
		return shard.ErrForeign
	}
	return nil
}

// skip counts n seeds of a cell as done by another process.
func (q *queue) skip(c *cell, n int) {
	c.left -= n
	q.progress.Ran += n
}

// Shards are the files of all shards of one run.
type Shards struct {
	Plan         Plan
	Parts        []shard.Part
	OtherVersion bool // another version of simrun ran the seeds, which may give other runs now
}

// Planned reads the plan of the shards. It fails if this program lacks a scenario or strategy.
func Planned(parts []shard.Part) (Shards, error) {
	var saved savedPlan
	if err := json.Unmarshal(parts[0].Header.Plan, &saved); err != nil {
		return Shards{}, err
	}
	p := Plan{First: saved.First, Count: saved.Count, Repeat: saved.Repeat, Accept: saved.Accept, Whole: saved.Whole, Sweep: saved.Sweep, SweepByKind: saved.ByKind}
	strategies := map[string][]string{}
	p.Strategies = func(sc *scenarios.Scenario) []string { return strategies[sc.Name] }
	for _, d := range saved.Scenarios {
		if isChangedBuiltin := d.File == "" && d.Flags != ""; isChangedBuiltin { // shards do not store the origin
			if original, err := scenarios.Load(d.Name); err == nil {
				d.Origin = original.Origin
			}
		}
		sc, err := d.Read()
		if err != nil {
			return Shards{}, err
		}
		for _, name := range d.Strategies {
			if _, known := strategy.LookupInfo(name); !known {
				return Shards{}, fmt.Errorf("strategy %q is not registered", name)
			}
		}
		strategies[sc.Name] = d.Strategies
		p.Scenarios = append(p.Scenarios, Input{Scenario: sc, Source: d.Source, Flags: d.Flags, Repeats: d.Repeats, NotRepeated: d.NotRepeated})
	}
	return Shards{Plan: p, Parts: parts}, nil
}

// Merge returns what [Run] would return for the whole plan, except for the real time.
// It fails with [shard.ErrUnfinished] if a shard lacks runs.
func (s Shards) Merge(ctx context.Context, o Options) (verdict.Facts, error) {
	q := newQueue(s.Plan, o)
	q.otherVersion = s.OtherVersion
	var starts, ends []time.Time
	for _, p := range s.Parts {
		began, err := time.Parse(time.RFC3339, p.Header.Began)
		if err != nil {
			return verdict.Facts{}, fmt.Errorf("%s: %w", p, err)
		}
		part, err := readFinished(s.Plan, p)
		if err != nil {
			return verdict.Facts{}, fmt.Errorf("%w: %w", shard.ErrUnfinished, err)
		}
		for i, c := range q.cells {
			c.addSum(&part.cells[i].Sum, part.cells[i].unconfirmed)
		}
		starts, ends = append(starts, began), append(ends, part.ended)
	}
	for _, c := range q.cells {
		q.skip(c, c.left)
		c.lacksMoments = false
	}
	f, err := q.run(ctx)
	f.WallSeconds = slices.MaxFunc(ends, time.Time.Compare).Sub(slices.MinFunc(starts, time.Time.Compare)).Seconds()
	return f, err
}

// readFinished reads a shard, and fails unless it has all its runs.
func readFinished(plan Plan, p shard.Part) (*shardQueue, error) {
	plan.Shard = p.Header.Shard
	q := &shardQueue{queue: newQueue(plan, Options{})}
	if _, err := shard.Read(p.Path, q.load); err != nil {
		return nil, fmt.Errorf("%w; copy it again, or run the shard again to continue", err)
	}
	if q.ended.IsZero() || slices.ContainsFunc(q.cells, (*cell).hasSeeds) {
		return nil, fmt.Errorf("%s has %d of %s; run it again to continue", p, q.progress.Ran, text.Count(q.progress.Runs, "run"))
	}
	return q, nil
}
