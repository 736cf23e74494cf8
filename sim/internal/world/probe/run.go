package probe

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/strategy"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
)

// longEnough outlasts the leases that locks usually choose.
const longEnough = 65 * time.Second

// prober runs small scenarios. Its methods change only their copy of it.
type prober struct {
	strategy strategy.Strategy
	play     func(engine.Job) engine.Outcome
	soFar    func(history.Traits)
	lease    time.Duration
	database int
	scope    *history.Scope
	traits   *history.Traits // for the next run; may be nil

	acquireTime time.Duration // 0 unless a free lock takes longer than probeWait
	pollingTime time.Duration
	clusterSeed bool // see [history.Traits]
	asksAgain   bool // holders call Lost at each check
}

// fittedProber returns a prober with the lock's own lease, key and database. t is the result of [Run], or nil.
func fittedProber(s strategy.Strategy, t *history.Traits, play func(engine.Job) engine.Outcome) prober {
	p := prober{strategy: s, play: play, lease: cmp.Or(engine.OwnLease(s, t), history.ProbeLease)}
	if t != nil {
		p.traits, p.scope = &history.Traits{Key: t.Key, Database: t.Database, Details: history.Details{KeyEscaped: t.KeyEscaped}}, t.Scope
		p.clusterSeed = t.ClusterSeed
	}
	return p
}

// sighting is what one probe run shows of its first holder.
type sighting struct {
	run     engine.Outcome
	live    bool
	holder  string
	entered time.Duration // 0: nobody did
	keyed   bool
	life    time.Duration // of its key when it entered
	renewed bool          // its key got a new life before its end
	renewal time.Duration // the first such life
	retook  bool          // it made the key again during its work
	asked   bool          // it asked its lock before the write
	wrote   bool          // it sent a command during its work that may have been a renewal
	stopped time.Duration // how long after its entry the lock interrupted it; 0: never
	waited  time.Duration // when the other client was refused
}

func (s sighting) renews() bool { return s.renewed || (s.wrote && !s.keyed) }

// run plays a scenario with these keys.
func (p prober) run(keys string) engine.Outcome { return p.runThinking("0s", keys) }

// runThinking is like run, with a pause before each section.
func (p prober) runThinking(think, keys string) engine.Outcome {
	source := fmt.Sprintf("name: probe\nsummary: A probe.\nthink: %s\nlease: %v\n%s\n", think, p.lease, keys)
	if p.strategy.Quorum {
		source += "servers: 3\n"
	}
	sc, err := scenarios.Parse("probe.yaml", []byte(source))
	if err != nil {
		panic(err) // the text is ours
	}
	sc.Wait, sc.Limit = sc.Wait+p.acquireTime, sc.Limit+p.acquireTime*time.Duration(sc.Clients*sc.Sections)
	job := engine.Job{Scenario: sc, Strategy: p.strategy, Seed: 1, Record: true, Survey: true, Traits: p.traits, Scope: p.scope, AsksOnce: !p.asksAgain}
	job.TriesClusterSeed = p.clusterSeed
	if p.traits != nil {
		job.RestTrial = engine.RestTrial{Length: probedRest, Commands: 2 * probedPolls}
	}
	if p.database > 0 && p.traits == nil {
		job.Traits = &history.Traits{Database: p.database}
	}
	return p.play(job)
}

// watchRivals lets one client work for long, while another waits for a moment.
func (p prober) watchRivals() sighting {
	return p.watch(longEnough, fmt.Sprintf("clients: 2\nwait: %v\nclient: {attempts: 1}", probeWait))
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
			if inside > tidying && e.Kind != history.Locked && !s.renewed {
				s.renewed, s.renewal = true, time.Duration(e.Dur)
			}
			s.retook = s.retook || (inside > tidying && e.Kind == history.Locked)
		case history.Acts(&e):
			atWork := inside > tidying && inside < work
			s.wrote = s.wrote || atWork && history.MayExtend(e.Detail)
		case (e.Kind == history.Noticed || e.Kind == history.Checked) && e.Dur > 0:
			s.asked = true
		case e.Kind == history.Noticed && inside < work:
			s.stopped = max(1, inside)
		}
	}
	return s
}
