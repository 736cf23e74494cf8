package verdict

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/cause"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/judge/required"
	"github.com/lockchaos/simrun/internal/lockinfo"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/scenarios"
)

// Cell is one scenario under one strategy, with the sum of its runs.
type Cell struct {
	Scenario *scenarios.Scenario
	Strategy lockinfo.Lock
	Planned  int                                // the number of seeds
	Replay   func(flag string, n uint64) string // returns the command that runs the cell with -seed n or -seeds n
	FewSeeds bool                               // too few seeds are planned to show that something never happens
	MayVary  bool                               // do not fail a lock just because two runs of a seed differ
	Rested   func(seed uint64) bool             // reports whether a seed's run is unconfirmed; may be nil

	PlannedWorst int // the number of worst moments, without Sum.Moments

	Live     bool
	Compared bool            // see [results.Strategy]
	Worker   bool            // the user's program stands in for Strategy
	Declared *lockinfo.Lock  // Strategy as the live workers declared it, if they did
	Repeats  string          // see [results.Scenario]; only the expectation none is then judged
	IsProof  bool            // a sweep or a guarantee has added the cell
	Probed   *history.Traits // nil if the lock was not probed

	Sum
	History     string            // a path in the result folder
	HistorySeed uint64            // 0 until History is written
	Extra       []results.Finding // findings that belong to no run

	WithoutFaults *results.Control // see [results.Strategy]
	FaultFree     *results.FaultFree
	FaultFreeRun  *Run // the one behind WithoutFaults
}

// Complete reports whether all planned seeds have run.
func (c *Cell) Complete() bool {
	return c.Runs == c.Planned && len(c.Worst) == c.PlannedWorst+c.Moments
}

// Churns reports whether a run has flooded Redis, or failed by a livelock. Such a run takes seconds,
// and further seeds would not change the verdict.
func (c *Cell) Churns() bool {
	for _, b := range c.Explained {
		for _, why := range Rule(b.First, c.lockTerms()).Causes {
			if why.Name == cause.Livelock || why.Suspected == cause.Livelock {
				return why.Fails && !c.named()
			}
		}
	}
	return c.Findings[check.Flood].Count > 0
}

// lock returns the strategy as it is judged.
func (c *Cell) lock() lockinfo.Lock {
	s := *cmp.Or(c.Declared, &c.Strategy)
	s.Accept = c.Strategy.Accept
	if c.Worker && lockinfo.IsBuiltin(s.Name) {
		s.Like = s.Name
	}
	return s
}

// Judge returns the cell's figures, guarantee and verdict, whatever the rest of its test shows.
func (c *Cell) Judge() results.Strategy { return c.weigh().conclude(standing{}) }

func (c *Cell) weigh() weighed {
	r, own := c.withWorstMoments().judge()
	c.reportWorstMoments(&r)
	return weighed{r, own, len(c.Scenario.Faults) == 0}
}

func (c *Cell) judge() (results.Strategy, decision) {
	r := c.figures()
	c.judgeKey(&r)
	c.judgeStory(&r)
	r.JudgeGuarantee(c.Complete() && c.unknownWorstMoment() == "")
	own := c.verdict(&r, c.judgeTerms(&r))
	if r.Guarantee == results.Holds && c.whyFaultsProveNothing(&r) != "" {
		r.Guarantee = results.Unclear
	}
	if why := c.lock().Untested(c.Scenario); why != "" && r.Guarantee == results.Holds {
		r.Guarantee, r.NotApplicable = results.NotApplicable, why
	}
	r.FirstViolation = c.firstViolation(&r)
	c.recommend(&r)
	return r, own
}

// verdict returns the decision on the cell by itself. unsure says why an expectation could not be judged.
func (c *Cell) verdict(r *results.Strategy, unsure string) decision {
	asked := len(r.Expected) > 0 || r.HeldTo != ""
	misbehaved := len(c.misbehaviour(r)) > 0
	blamed := slices.ContainsFunc(r.Explained, Fails) || (c.isOld() && !asked && r.Guarantee == results.Broken)
	// A scenario may expect a named lock to break before its story is complete.
	excused := r.Guarantee == results.Broken && r.HeldTo == ""

	doubt := ""
	switch {
	case c.panicsExplainDoubts(r):
	case r.UnknownRuns > 0:
		doubt, r.UnknownAfter = c.UnknownReason, c.UnknownAfter
	case c.unknownWorstMoment() != "":
		doubt = c.unknownWorstMoment()
	case r.Missing != "" && !excused:
		doubt, r.UnknownAfter = "a required event did not happen: "+r.Missing, c.Missing.After
	}
	doubt = c.withKeyAdvice(doubt, r)
	if c.Repeats != "" { // the scenario at the file's numbers judges all else
		misbehaved, blamed = false, false
	}
	switch {
	case len(r.Mismatches) > 0 || misbehaved || (blamed && asked):
		return decision{results.Fail, results.Changed, doubt}
	case blamed:
		return decision{results.Fail, results.NotAsked, doubt}
	case r.Runs == 0:
		return decision{results.Unknown, results.NotAsked, "nothing ran"}
	case !c.Complete() && r.UnknownRuns == 0:
		return decision{results.Unknown, results.NotAsked, "not all seeds ran"}
	}
	switch doubt = cmp.Or(doubt, unsure, c.whyFaultsProveNothing(r), c.whyNoWorkFinished(r), c.whyNoRiskExcuses(r)); {
	case doubt != "" && !c.lock().Accepts(lockinfo.Unknown, c.Scenario.Name, c.lockTerms().Family):
		return decision{results.Unknown, results.NotAsked, doubt}
	case doubt != "" || !asked || c.Repeats != "":
		return decision{results.Pass, results.NotAsked, doubt}
	}
	return decision{results.Pass, results.AsExpected, ""}
}

// misbehaviour lists the classes of the findings that fail the lock.
func (c *Cell) misbehaviour(r *results.Strategy) (classes []string) {
	for _, f := range r.Findings {
		if c.failsBy(f, r) {
			classes = append(classes, f.Class)
		}
	}
	return classes
}

// failsBy reports whether a finding fails the lock. It passes only if it is expected, or if defects
// explain it and all are accepted.
func (c *Cell) failsBy(f results.Finding, r *results.Strategy) bool {
	_, expected := r.Expected[f.Class]
	harmless := check.OfSurroundings(f.Class) || (c.MayVary && f.Class == check.NotDeterministic)
	if expected || harmless {
		return false
	}
	accepted := false
	for _, b := range c.violations(r.Findings) {
		if b.First.Property != propertyOf(f.Class) {
			continue
		}
		x := Rule(b.First, c.lockTerms())
		if Fails(x) {
			return true
		}
		accepted = accepted || slices.ContainsFunc(x.Causes, isDefect)
	}
	return !accepted
}

// panicsExplainDoubts reports whether the runs that lack evidence may all have been cut short by a panic. That
// is a defect, and so no reason for a second verdict.
func (c *Cell) panicsExplainDoubts(r *results.Strategy) bool {
	panics := 0
	for _, f := range r.Findings {
		if check.OfSurroundings(f.Class) {
			return false
		}
		if f.Class == "panic" || f.Class == "died" {
			panics += f.Count
		}
	}
	return panics > 0 && panics >= max(r.UnknownRuns, r.MissedRuns)
}

// losesRequests reports whether requests gave up in a way that may surprise the lock's owner. A claim or a single
// try is meant to refuse, and some built-in scenarios end requests on purpose.
func (c *Cell) losesRequests() bool {
	if c.Requests.GaveUp == 0 || lockinfo.IsBuiltin(c.Strategy.Name) || !c.lock().Releases() {
		return false
	}
	hasOwnTimeout := c.Probed != nil && c.Probed.GivesUp > 0
	return hasOwnTimeout || c.Requests.Unreported || c.Requests.Final > 0 && c.Scenario.File != ""
}

// figures converts the sum into the units of results.json.
func (c *Cell) figures() results.Strategy {
	r := results.Strategy{
		Name: c.Strategy.Name, Summary: c.Strategy.Summary, OwnServer: c.Strategy.OwnServer, Accept: c.Strategy.Accept,
		Compared: c.Compared, Spec: c.Strategy.Spec && !c.Worker, Probed: c.Probed, MaxWorkMS: ms(int64(c.lock().MaxWork)),
		Runs: c.Runs, UnknownRuns: c.Unknown, BrokenRuns: c.Broken,
		Sections: c.Sections, Aborted: c.Aborted, RejectedWrites: c.Rejected, ObservedRuns: c.ObservedRuns,
		Commands: c.Commands, VirtualSeconds: float64(c.Virtual) / 1e9, WallSeconds: c.Wall.Seconds(),
		Violations: map[string]results.Breach{}, Findings: c.findings(),
		NotJudged:     append(c.lock().NotJudged(c.Scenario, c.Live), c.unchecked()...),
		WithoutFaults: c.WithoutFaults, FaultFree: c.FaultFree,
		Numbers: c.ranWith(), Cannot: c.Cannot, InsideMS: ms(c.Inside), LostMS: ms(c.Lost),
	}
	if c.Probed != nil && !c.Probed.Renews && c.Renewing > 0 {
		r.Probed = new(*c.Probed)
		r.Probed.TriesRenewal = true
	}
	if r.MaxWorkMS > 0 {
		r.WorkMS = ms(c.Work)
	}
	if c.Requests.Surprise() && !lockinfo.IsBuiltin(c.Strategy.Name) || c.losesRequests() {
		r.Requests = new(c.Requests)
	}
	if len(c.HarmRuns) > 0 {
		r.HarmRuns = maps.Clone(c.HarmRuns)
	}
	if c.Finished > 0 || c.LockOut > 0 { // older shards have neither
		r.Price = &results.Price{Finished: c.Finished, FinishedSquares: c.FinishedSquares, LockOutMS: ms(c.LockOut)}
		if c.Work > 0 { // older shards lack it
			r.Price.ExcessLockOutMS = new(ms(c.ExcessLockOut))
			r.Scaled = c.hasScaledLease() || c.Work != int64(c.Scenario.Work.Max)
		}
	}
	r.NoFencing = c.Sections > 0 && (c.Fenced == 0 || c.Scenario.Client.UnfencedReads)
	if c.HistorySeed != 0 {
		r.History, r.HistorySeed = c.History, c.HistorySeed
	}
	for name, b := range c.Breaches {
		if p, _ := check.Lookup(name); p.Unit == check.Nanoseconds {
			b.Worst, b.WorstMS = 0, ms(b.Worst)
		}
		b.First = check.Violation{}
		r.Violations[name] = b
	}
	for _, wait := range c.Waits.percentiles() {
		r.WaitCDF = append(r.WaitCDF, ms(wait))
	}
	if r.WaitCDF != nil {
		r.Wait = results.Quantiles{P50: r.WaitCDF[50], P99: r.WaitCDF[99], Max: r.WaitCDF[100]}
	}
	return r
}

func ms(ns int64) float64 { return float64(ns) / 1e6 }

func (c *Cell) findings() []results.Finding {
	all := slices.SortedFunc(maps.Values(c.Findings), func(a, b results.Finding) int {
		return cmp.Or(cmp.Compare(a.Class, b.Class), cmp.Compare(a.Code, b.Code))
	})
	if seeds := slices.Sorted(maps.Keys(c.Unlike)); len(seeds) > 0 {
		all = append(all, results.Finding{Class: check.NotDeterministic, Seed: seeds[0], Count: len(seeds), Detail: c.Unlike[seeds[0]]})
	}
	all = append(all, c.Extra...)
	for i, f := range all {
		all[i].Replay = c.Replay("seed", f.Seed)
	}
	return all
}

// judgeKey handles a lock that never used the key it was given. The properties that need the
// key are then not judged, unless a run breached them anyway.
func (c *Cell) judgeKey(r *results.Strategy) {
	if c.Keyless == 0 || c.Keyless < c.Runs-c.Unknown {
		return
	}
	for _, name := range check.Needing(check.KeyOwner) {
		if c.Breaches[name].Count == 0 && !slices.Contains(r.NotJudged, name) {
			r.KeyUnused = true
			r.NotJudged = append(r.NotJudged, name)
		}
	}
}

// judgeStory records the reason if the required events happened in no run. One run with the story is
// enough, because timing varies by seed. The other runs still count with their violations.
func (c *Cell) judgeStory(r *results.Strategy) {
	r.MissedRuns = c.Missing.Runs + c.NotApplicable.Runs
	switch {
	case r.MissedRuns < c.Runs:
	case c.Repeats != "" && c.NotApplicable.Runs == 0: // the required events belong to the file's numbers
	case c.numbersExplainMiss():
	case c.NotApplicable.Runs > 0:
		r.NotApplicable, r.MissedCode = c.NotApplicable.Reason, c.NotApplicable.Code
	case c.Missing.Code == required.NoWork && c.expected()["aborted"] == scenarios.Every:
		r.NotApplicable = "the lock aborts all work of this length, as the scenario expects"
	default:
		r.Missing, r.MissedCode = c.Missing.Reason, c.Missing.Code
	}
}

// numbersExplainMiss reports whether a required event is missing only because of the numbers that the user gave to a
// built-in scenario. That is an answer: the cap stops all work, or the work is too short for clients to meet.
func (c *Cell) numbersExplainMiss() bool {
	sc := c.Scenario
	if sc.File != "" || len(sc.Expect) > 0 || c.Worker {
		return false
	}
	if c.Finished > 0 {
		nobodyWaited := slices.Contains(sc.Happens, "contended") && c.Waits.Max < int64(sc.Work.Min)
		return c.Compared && c.NotApplicable.Runs == 0 && (len(sc.Faults) == 0 || nobodyWaited)
	}
	exceedsCap := c.Strategy.TakesCap && int(sc.Work.Max/sc.Renew) > sc.Cap
	exceedsFixedCap := c.Strategy.HasFixedCap && c.Compared && c.Missing.Code == required.NoWork
	return c.Aborted > 0 && (exceedsCap || exceedsFixedCap)
}

func (c *Cell) mismatch(name string, want scenarios.Expectation, e evidence) results.Mismatch {
	word := c.Scenario.Spelling(name)
	seed, sentence := brokenBy(e, word, want)
	replay := c.Replay("seed", seed)
	if want == scenarios.Some { // a single seed cannot show that something never happens
		replay = c.Replay("seeds", uint64(c.Planned))
	}
	m := results.Mismatch{
		Property: name, Want: string(want), Got: e.got(), Seed: seed, Replay: replay,
		Text: c.Strategy.Name + ": " + sentence, Reason: sentence,
	}
	if word != name {
		m.Spelling = word
	}
	return m
}

// firstViolation picks the violation that is reported in full: the first breach of
// the worst property that breaks an expectation, else of the worst property.
func (c *Cell) firstViolation(r *results.Strategy) *results.FirstViolation {
	mismatches := r.Mismatches
	names := slices.SortedFunc(maps.Keys(c.Breaches), check.Compare)
	if len(names) == 0 {
		return nil
	}
	forbidden := slices.IndexFunc(names, func(name string) bool {
		return slices.ContainsFunc(mismatches, func(m results.Mismatch) bool {
			return m.Property == name && m.Want == string(scenarios.None)
		})
	})
	name := names[max(forbidden, 0)]
	if forbidden < 0 || slices.ContainsFunc(mismatches, func(m results.Mismatch) bool { return m.Property == results.LostUpdate }) {
		name = c.withDamage(name)
	}
	b := c.Breaches[name]
	// The first violation of a property may be a limit, beside a later one that fails the lock.
	failing := slices.DeleteFunc(slices.Clone(r.Explained), func(x results.Explanation) bool { return !Fails(x) || c.Explained[signature(x)].Count == 0 })
	shown := func(x results.Explanation) bool { return signature(x) == b.First.Signature() }
	if len(failing) > 0 && failing[0].Property != check.Aborted && !slices.ContainsFunc(failing, shown) {
		name, b = failing[0].Property, c.Explained[signature(failing[0])]
		b.First = b.First.WithoutSteps()
	}
	p, _ := check.Lookup(name)
	return &results.FirstViolation{Seed: b.FirstSeed, Property: name, Violation: b.First, Unit: p.Unit, Replay: c.Replay("seed", b.FirstSeed)}
}

// withDamage returns the property that illustrates a breach best. A stale write costs nothing if
// the later holder rolls back, so a lost update takes its place unless that very write caused it.
func (c *Cell) withDamage(property string) string {
	stale, lost := c.Breaches[results.StaleWrite], c.Breaches[results.LostUpdate]
	if property != results.StaleWrite || lost.Count == 0 || len(stale.First.Events) == 0 {
		return property
	}
	write := slices.Max(stale.First.Events)
	if stale.FirstSeed == lost.FirstSeed && slices.Contains(lost.First.Events, write) {
		return property
	}
	return results.LostUpdate
}

// ranWith returns the lease and the work of the runs, and those of the lock.
func (c *Cell) ranWith() *results.Numbers {
	lock, lease := c.lock(), c.Scenario.Lease
	if c.hasScaledLease() {
		lease = c.Probed.TestedLease(time.Duration(c.Probed.Declared))
	}
	return &results.Numbers{
		LeaseMS: ms(int64(cmp.Or(c.Probed.FixedLease(), lease))), WorkMS: ms(cmp.Or(c.Work, int64(c.Scenario.Work.Max))),
		DeclaredLeaseMS: ms(int64(lock.OwnLease(c.Probed))), DeclaredWorkMS: ms(int64(lock.MaxWork)),
	}
}

// hasScaledLease reports whether the lock's own lease has replaced the scenario's.
func (c *Cell) hasScaledLease() bool {
	if !c.Scenario.FitToLock || c.Probed == nil {
		return false
	}
	lease := c.Probed.TestedLease(time.Duration(c.Probed.Declared))
	return lease > 0 && lease != c.Scenario.Lease
}

// Illustrate says that the cell's history comes from a second run of a seed, which showed v. The
// events of the first run's violation may not be in that history.
func (c *Cell) Illustrate(seed uint64, v check.Violation) {
	c.HistorySeed = seed
	if b := c.Explained[v.Signature()]; b.FirstSeed == seed {
		b.First = v
		c.Explained[v.Signature()] = b
	}
	b := c.Breaches[v.Property]
	if b.FirstSeed == seed && (len(b.First.Causes) == 0 || b.First.Signature() == v.Signature()) {
		b.First = v.WithoutSteps()
		c.Breaches[v.Property] = b
	}
}
