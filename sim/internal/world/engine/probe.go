package engine

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/strategy"
	"github.com/lockchaos/simrun/internal/strategy/lockinfo"
	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/scenarios"
)

// probeWait is how long the rival of the first holder waits.
const probeWait = 2 * time.Second

// Probe plays a few short runs of a lock, and returns what they show. It returns nil if the
// lock lets nobody in, and gives no reason. The runs are not judged.
func Probe(s strategy.Strategy, play func(Job) Outcome) *history.Traits {
	return ProbeInSteps(s, play, func(history.Traits) {})
}

// ProbeInSteps is [Probe] for a lock that may end its process. Before each late run, it
// passes on the traits that hold if it never returns.
func ProbeInSteps(s strategy.Strategy, play func(Job) Outcome, soFar func(history.Traits)) *history.Traits {
	var crossSlot []string // any run may show it
	noting := func(j Job) Outcome {
		out := play(j)
		if crossSlot == nil {
			crossSlot = out.Survey.CrossSlot
		}
		return out
	}
	t := probe(s, noting, func(t history.Traits) {
		t.CrossSlot = crossSlot
		soFar(t)
	})
	if t != nil {
		t.CrossSlot = crossSlot
	}
	return t
}

func probe(s strategy.Strategy, play func(Job) Outcome, soFar func(history.Traits)) *history.Traits {
	p := prober{strategy: s, play: play, soFar: soFar, lease: history.ProbeLease}
	rivals := fmt.Sprintf("clients: 2\nwait: %v\nclient: {attempts: 1}", probeWait)
	calm := p.watch(longEnough, rivals)
	if calm.entered == 0 {
		return p.barred(calm)
	}
	if p.sharesClient(calm.run) {
		return &history.Traits{SharedClient: true}
	}
	if p.database = p.findDatabase(calm.run); p.database > 0 {
		calm = p.watch(longEnough, rivals)
	}
	key := p.findKey(calm.run)
	if key != "" {
		p.strategy = watching(s, key)
		calm = p.watch(longEnough, rivals)
	}
	t := &history.Traits{Keyed: calm.keyed, Waits: calm.waited >= time.Second, Answers: calm.asked}
	t.Key, t.Database, t.Endless = key, p.database, calm.keyed && calm.life == 0
	t.OneKey = !calm.live && p.hasOneKey(key, calm.run)
	t.AdmitsAll = (!calm.keyed || overlaps(calm.run)) && !calm.live && p.admitsAll()
	t.Declared, t.Uncancelled = int64(max(s.Lease, 0)), calm.run.Survey.Uncancelled
	t.OwnClock = calm.run.Survey.SentTime && p.sendsOwnTime()
	t.Tries, t.Overdue = patience(calm.run.Events)
	p.pollingTime = pollingTime(calm)
	if calm.life > 0 && (calm.life-history.ProbeLease).Abs() > history.ProbeLease/20 {
		t.Lease = int64(calm.life.Round(time.Millisecond))
	}
	if calm.life > 0 && !calm.live {
		alone := p.measureLease(t, calm.life)
		t.PassesKey, t.NeverFrees = p.passesKey(alone), neverFrees(alone)
		t.WritesData = !t.PassesKey && s.Releases() && writesData(alone)
	}
	t.ZeroLease = zeroesLease(calm.run)
	if t.Endless && !calm.live {
		p.soFar(*t)
		t.TakesOver = p.takesOver()
	}
	if own := OwnLease(s, t); own > 0 && !calm.live {
		p.lease = own
		p.watchEagerness(t)
		if own > longEnough-ReplyTimeout {
			calm = p.watch(own+ReplyTimeout, "clients: 1")
		}
	}
	p.watchHolder(t, calm)
	if !calm.live && !s.SilentRelease && s.Releases() && s.Serve == nil {
		p.soFar(*t)
		t.MuteRelease = p.hasMuteRelease()
	}
	if keyDecides(s, t) && !calm.live && !t.Eager && !lockinfo.IsBuiltin(s.Name) {
		p.soFar(*t)
		p.watchWaiter(t)
	}
	if s.BySections && s.Permits <= 1 && !s.Quorum && s.Serve == nil && s.Holders == nil && !calm.live {
		p.soFar(*t)
		t.HelpsBySections = p.keyShowsHolder()
	}
	return t
}

// keyShowsHolder reports whether a lock that declares BySections would do without, as far as a calm run shows.
func (p prober) keyShowsHolder() bool {
	p.strategy.BySections = false
	calm := p.watch(time.Second, "clients: 3")
	report := calm.run.Report
	return calm.keyed && calm.life > 0 && report.Unknown == "" && (len(report.Violations) == 0 || overlaps(calm.run))
}

// longEnough outlasts the leases that locks usually choose.
const longEnough = 65 * time.Second

// watchHolder finds out whether the lock renews.
func (p prober) watchHolder(t *history.Traits, calm sighting) {
	lease := p.lease
	if calm.life > history.ShortestLease && calm.life < longEnough && t.Lease > 0 { // else its unit is wrong
		lease = calm.life
	}
	work := 2*lease + 2*ReplyTimeout
	if !calm.keyed {
		work = max(work, longEnough)
	}

	t.Renews = calm.renews()
	robbed := func(e history.Event) bool { return e.Kind == history.Unlocked && e.Client != e.Owner }
	if !t.Renews && slices.ContainsFunc(calm.run.Events, robbed) { // the rival left nothing to renew
		calm = p.watch(longEnough, "clients: 1")
		t.Renews = calm.renews()
	}
	if !t.Renews && !calm.live { // a live lock runs in another process, out of reach
		p.soFar(*t)
		p.strategy = keepingContext(p.strategy)
		t.NeedsContext = p.watch(work, "clients: 1").renews()
	}
	p.watchLoss(t, calm, lease, work)
}

// watchLoss finds out how the lock tells its holder of a loss. The partition comes last, because
// it stalls a lock that holds a mutex during I/O.
func (p prober) watchLoss(t *history.Traits, calm sighting, lease, work time.Duration) {
	cutOff := calm
	if t.Renews || t.NeedsContext {
		p.soFar(*t)
		t.Signals = p.watch(work, "clients: 1\nfaults: [{delete: {keys: lock, on: entered, after: 100ms}}]").stopped > 0
		t.Times = t.Signals // as the judge assumes without a probe
		p.soFar(*t)
		cutOff = p.watch(work, fmt.Sprintf("clients: 1\nfaults: [{partition: {on: entered, for: %v}}]", work))
	}
	t.Signals = t.Signals || cutOff.stopped > 0
	t.Times = cutOff.stopped > 0 && (!calm.keyed || cutOff.stopped <= lease+lease/20)
}

type prober struct {
	strategy strategy.Strategy
	play     func(Job) Outcome
	soFar    func(history.Traits)
	lease    time.Duration
	database int
	traits   *history.Traits // for the next run; may be nil

	pollingTime time.Duration
}

// sighting is what one probe run shows of its first holder.
type sighting struct {
	run     Outcome
	live    bool
	holder  string
	entered time.Duration // 0: nobody did
	keyed   bool
	life    time.Duration // of its key when it entered
	renewed bool          // its key got a new life before its end
	asked   bool          // it asked its lock before the write
	spoke   bool          // it sent a command during its work
	stopped time.Duration // how long after its entry the lock interrupted it; 0: never
	waited  time.Duration // when the other client was refused
}

func (s sighting) renews() bool { return s.renewed || (s.spoke && !s.keyed) }

// run plays a scenario with these keys.
func (p prober) run(keys string) Outcome { return p.runThinking("0s", keys) }

// runThinking is like run, with a pause before each section.
func (p prober) runThinking(think, keys string) Outcome {
	source := fmt.Sprintf("name: probe\nsummary: A probe.\nthink: %s\nlease: %v\n%s\n", think, p.lease, keys)
	if p.strategy.Quorum {
		source += "servers: 3\n"
	}
	sc, err := scenarios.Parse("probe.yaml", []byte(source))
	if err != nil {
		panic(err) // the text is ours
	}
	job := Job{Scenario: sc, Strategy: p.strategy, Seed: 1, Record: true, Survey: true, Traits: p.traits, triesRests: p.traits != nil}
	if p.database > 0 && p.traits == nil {
		job.Traits = &history.Traits{Database: p.database}
	}
	return p.play(job)
}

// watch plays one section of each client, with further keys of a scenario file.
func (p prober) watch(work time.Duration, keys string) (s sighting) {
	out := p.run(fmt.Sprintf("sections: 1\nwork: %v\nlimit: %v\n%s", work, max(3*work, time.Second), keys))
	s.run = out
	s.live = out.Header.Mode == "live"
	if i := slices.IndexFunc(out.Events, func(e history.Event) bool { return e.Kind == history.Entered }); i >= 0 {
		s.holder, s.entered = out.Events[i].Client, max(1, time.Duration(out.Events[i].At))
	}
	const tidying = 50 * time.Millisecond // commands right after a grant are no renewals
	for _, e := range out.Events {
		inside := time.Duration(e.At) - s.entered
		switch {
		case e.Kind == history.Refused && s.waited == 0:
			s.waited = time.Duration(e.At)
		case e.Client != s.holder:
		case e.Kind == history.Left:
			return s
		case e.Kind == history.Locked, e.Kind == history.Renewed, e.Kind == history.Shortened:
			if inside <= 0 {
				s.keyed, s.life = !out.Header.Told, time.Duration(e.Dur)
			}
			s.renewed = s.renewed || (inside > tidying && e.Kind != history.Locked)
		case e.Kind == history.Command && !history.Housekeeping(e.Detail):
			s.spoke = s.spoke || (inside > tidying && inside < work)
		case (e.Kind == history.Noticed || e.Kind == history.Checked) && e.Dur > 0:
			s.asked = true
		case e.Kind == history.Noticed && inside < work:
			s.stopped = max(1, inside)
		}
	}
	return s
}

// keepingContext returns the strategy with an acquire whose context never ends.
func keepingContext(s strategy.Strategy) strategy.Strategy {
	build := s.New
	s.New = func(e strategy.Env) (lock.Locker, error) {
		l, err := build(e)
		if l == nil || err != nil {
			return l, err
		}
		return contextKeeper{l}, nil
	}
	return s
}

type contextKeeper struct{ lock.Locker }

func (k contextKeeper) Acquire(ctx context.Context) (lock.Lease, error) {
	return k.Locker.Acquire(context.WithoutCancel(ctx))
}

func (k contextKeeper) Close() error {
	if closeLock := strategy.Closer(k.Locker); closeLock != nil {
		return closeLock()
	}
	return nil
}
