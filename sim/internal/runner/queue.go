package runner

import (
	"cmp"
	"path/filepath"
	"runtime"
	"slices"
	"sync"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/lockinfo"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/sim/internal/limit/moment"
	"github.com/lockchaos/simrun/sim/internal/runner/pool"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
)

// queue hands out seeds in small batches, and collects their outcomes.
type queue struct {
	plan         Plan
	opt          Options
	batch        int      // seeds in a task
	otherVersion bool     // see Shards.OtherVersion
	probes       sync.Map // by strategy; see liveTraits

	mu         sync.Mutex
	cells      []*cell            // in the order of the plan
	order      []*cell            // in which they run
	suggested  map[[2]string]bool // by lock and defect; see announce
	spent      int                // in that order, the cells before this index have no seeds left
	reruns     []task             // go before new seeds
	progress   Progress
	scales     []float64 // of the live runs that were judged
	historyErr error     // of the first history that could not be written
	// onRun, if set, sees each run after it was added. The mutex is held.
	onRun func(*cell, *verdict.Run)
}

// cell tracks which seeds of a [verdict.Cell] have run.
type cell struct {
	verdict.Cell
	index   int    // in queue.cells
	input   int    // in Plan.Scenarios
	file    string // for the history; empty if none is recorded
	next    uint64 // all smaller seeds are done or handed out
	end     uint64 // of the planned seeds of this shard
	left    int    // seeds that are neither
	pending int    // seeds that are handed out and not done
	done    seedSet
	held    []*pool.Outcome // candidates for the history; see [pool.Proofs]
	closed  bool
	reason  engine.Reason // of the seeds that are left

	worst        []uint64 // the seeds of the worst moments that are not handed out
	lacksMoments bool     // see [queue.planMoments]

	unconfirmed   *unconfirmed // nil until a run fails with rests
	replaced      []uint64     // the unconfirmed seeds that were repeated
	repeatsAtOnce bool         // no run waits for [queue.confirm]
	recordedFirst bool         // its history is that of a first run, which no second run has checked
}

func (c *cell) givenUp() bool { return c.Stalls >= verdict.MaxStalls || c.Churns() }

func (c *cell) isWorst(seed uint64) bool {
	_, isMoment := moment.Of(seed)
	return c.PlannedWorst > 0 && (isMoment || history.WorstMomentOf(seed) != "")
}

func (c *cell) hasSeeds() bool { return c.left > 0 && !c.givenUp() }

// task is a batch of seeds of one cell.
type task struct {
	pool.Order
	cell  *cell
	rerun bool // the seed has been counted, and runs again for its history or to test its replay

	suggestion *verdict.Run // if not nil, the task only repeats this run for [queue.announce]
}

func newQueue(p Plan, o Options) *queue {
	o.Procs = cmp.Or(o.Procs, runtime.GOMAXPROCS(0))
	if o.Progress == nil {
		o.Progress = func(Progress) {}
	}
	first, count := p.share()
	q := &queue{plan: p, opt: o, suggested: map[[2]string]bool{}, batch: min(max(count/(8*o.Procs), 1), 25)}
	if o.Live != nil {
		q.batch = 1
	}
	histories := p.Histories()
	for i, in := range p.Scenarios {
		for _, name := range p.Strategies(in.Scenario) {
			c := &cell{index: len(q.cells), input: i, next: first, end: first + uint64(count), left: p.seeds(in.Scenario, count), reason: p.reason, repeatsAtOnce: p.Replay && !p.KeepRests}
			c.Cell = verdict.Cell{
				Scenario: in.Scenario, Strategy: p.Lock(name, o), Planned: p.Count, FewSeeds: p.Replay, MayVary: p.MayVary,
				PlannedWorst: p.worstSeeds(in.Scenario), IsProof: p.IsProof, Repeats: in.Repeats,
				Live: o.Live != nil, Worker: o.Setup != nil && o.Setup.Worker != "",
				Sum: verdict.NewSum(), History: histories[c.index], Rested: c.isUnconfirmed,
				Replay: func(flag string, n uint64) string {
					if flag == "seed" {
						return o.replayOfRun(in, name, n, c.isUnconfirmed(n))
					}
					return o.ReplayOf(in, name, flag, n)
				},
			}
			if c.Compared = lockinfo.IsBuiltin(name) && !c.Worker && p.isComparison(in); c.Compared {
				c.Strategy = c.Strategy.InComparison()
			}
			c.lacksMoments = c.left > count
			if p.beginsWithOneSeed(in.Scenario) {
				c.left, c.Planned = 1, 1
			}
			q.progress.Runs += c.left
			if o.Dir != "" {
				c.file = filepath.Join(o.Dir, filepath.FromSlash(c.History))
			}
			q.cells = append(q.cells, c)
		}
	}
	q.order = slices.Clone(q.cells)
	if slices.ContainsFunc(q.cells, func(c *cell) bool { return !lockinfo.IsBuiltin(c.Strategy.Name) }) {
		slices.SortStableFunc(q.order, func(a, b *cell) int { return CompareOrder(a.Scenario, b.Scenario) })
	}
	return q
}

func (q *queue) newTask(c *cell, first uint64, count int) task {
	in := q.plan.Scenarios[c.input]
	return task{cell: c, Order: pool.Order{Scenario: in.definition(), Strategy: c.Strategy.Name, First: first, Count: count}}
}

// take returns the next task, if there is one.
func (q *queue) take() (t task, ok bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if len(q.reruns) > 0 {
		t, q.reruns = q.reruns[0], q.reruns[1:]
		return t, true
	}
	c := q.nextCell()
	if c == nil {
		return t, false
	}
	first, count := c.takeSeeds(min(q.batch, c.left))
	c.left -= count
	c.pending += count
	return q.seedTask(c, first, count), true
}

// takeSeeds hands out up to n consecutive seeds: the planned ones, and then those of the worst moments.
func (c *cell) takeSeeds(n int) (first uint64, count int) {
	if first, count = c.done.gap(c.next, n); first-c.next < c.end-c.next { // end overflows after the highest seed
		count = int(min(uint64(count), c.end-first))
		c.next = first + uint64(count)
		return first, count
	}
	for first, count = c.worst[0], 0; count < min(n, len(c.worst)) && c.worst[count] == first+uint64(count); {
		count++
	}
	c.worst = c.worst[count:]
	return first, count
}

// seedTask returns the task for seeds whose runs count.
func (q *queue) seedTask(c *cell, first uint64, count int) task {
	t := q.newTask(c, first, count)
	t.KeepRests, t.Reason = !c.repeatsAtOnce, c.reason
	for seed := first; seed != first+uint64(count); seed++ {
		if repeated((c.index+q.plan.cellsLeftOut[c.Scenario.Name])*c.Planned+int(seed-q.plan.First), q.plan.Repeat) {
			t.Twice = append(t.Twice, seed)
		}
	}
	if c.file != "" {
		t.Proofs = &pool.Proofs{}
		for _, earlier := range c.held {
			t.Proofs.Add(&earlier.Run)
		}
	}
	return t
}

// nextCell returns the cell with the most seeds left in the first unfinished scenario. Its
// strategies advance together, so they can be compared after an interrupt.
func (q *queue) nextCell() (pick *cell) {
	for q.spent < len(q.cells) && !q.order[q.spent].hasSeeds() {
		q.spent++
	}
	for _, c := range q.order[q.spent:] {
		if pick != nil && c.input != pick.input {
			break
		}
		if pick == nil || c.hasSeeds() && c.left > pick.left {
			pick = c
		}
	}
	return pick
}

// repeated reports whether the plan's nth run, counted from 0, runs twice. That exposes a
// lock that is not deterministic. The sample is even and never exceeds the percentage.
func repeated(nth int, percent float64) bool {
	upTo := func(n int) int { return int(float64(n) * percent / 100 * (1 + 1e-12)) }
	return upTo(nth+1) > upTo(nth)
}

// add counts one outcome of a task, and reports whether the task has more seeds to run.
func (q *queue) add(t *task, got *pool.Outcome) (more bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if t.rerun {
		q.compareRerun(t, got)
		return false
	}
	c := t.cell
	c.done.add(got.Seed)
	got.Worst = c.isWorst(got.Seed)
	c.addRun(&got.Run)
	if more := q.plan.Count - c.Planned; more > 0 && got.Story.Missing != "" {
		c.Planned, c.left, c.reason, q.spent = q.plan.Count, more, engine.ForMoreSeeds, 0
		q.progress.Runs += more
	}
	if got.History != nil {
		c.held = append(c.held, got)
	}
	q.announce(c, &got.Run)
	if q.onRun != nil {
		q.onRun(c, &got.Run)
	}
	n := 1
	if c.givenUp() { // drop the rest of the task
		n = t.Count
	}
	t.Count -= n
	c.pending -= n
	if c.pending == 0 && !c.hasSeeds() && c.unconfirmed == nil {
		q.closeCell(c)
	}
	q.progress.Ran += n
	q.progress.Long = ""
	q.opt.Progress(q.progress)
	return t.Count > 0
}
