package virtual_test

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/strategy"
	"github.com/lockchaos/simrun/sim/internal/world/bubble"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
	"github.com/lockchaos/simrun/sim/internal/world/probe"
	"github.com/lockchaos/simrun/sim/internal/world/virtual"
)

// poller asks at a steady rate. Its release does not check the owner.
type poller struct {
	env     strategy.Env
	tries   int           // 0: until its context ends
	timeout time.Duration // of each try; 0: none
	counts  bool          // each try also writes to another key
	drafts  bool          // each try also sets a private key, and removes it
	n       int

	pause          time.Duration // 0: 100 ms
	lease          time.Duration // 0: the scenario's
	givesUp        time.Duration // its own timeout; 0: none
	heedless       bool          // it ignores the end of its context
	triesByTimeout bool
	takesOver      time.Duration // it deletes a key that has refused it for so long; 0: never
	refusedSince   time.Time
}

func (p *poller) Acquire(ctx context.Context) (lock.Lease, error) {
	p.n++
	began, pause := time.Now(), cmp.Or(p.pause, 100*time.Millisecond)
	if deadline, ok := ctx.Deadline(); ok && p.triesByTimeout {
		p.tries = 1 + int(time.Until(deadline)/pause)
	}
	if p.heedless {
		ctx = context.WithoutCancel(ctx)
	}
	for try := 1; ; try++ {
		if won, err := p.try(ctx); err != nil {
			return nil, errors.Join(lock.ErrNotAcquired, err)
		} else if won {
			return pollingLease{release: func(ctx context.Context) error { return p.env.Redis.Del(ctx, p.env.Key).Err() }}, nil
		}
		if try == p.tries || p.givesUp > 0 && time.Since(began) > p.givesUp {
			return nil, lock.ErrNotAcquired
		}
		select {
		case <-time.After(pause):
		case <-ctx.Done():
			return nil, lock.ErrNotAcquired
		}
	}
}

func (p *poller) try(ctx context.Context) (bool, error) {
	began := time.Now()
	if p.counts {
		p.env.Redis.Set(ctx, p.env.Key+":waiting", p.env.Owner, time.Second)
	}
	if p.drafts {
		key := fmt.Sprint(p.env.Key, ":", p.env.Owner, began.UnixNano())
		_, _ = p.env.Redis.TxPipelined(ctx, func(tx redis.Pipeliner) error {
			return errors.Join(tx.Set(ctx, key, 1, time.Second).Err(), tx.Del(ctx, key).Err())
		})
	}
	won, err := p.env.Redis.SetNX(ctx, p.env.Key, fmt.Sprint(p.env.Owner, p.n), cmp.Or(p.lease, p.env.Lease)).Result()
	if won || p.refusedSince.IsZero() {
		p.refusedSince = began
	} else if p.takesOver > 0 && time.Since(p.refusedSince) > p.takesOver {
		p.env.Redis.Del(ctx, p.env.Key)
	}
	if p.timeout > 0 && time.Since(began) > p.timeout {
		return false, context.DeadlineExceeded
	}
	return won, err
}

func (p poller) strategy() strategy.Strategy {
	return strategy.Strategy{Name: "own", New: func(e strategy.Env) (lock.Locker, error) {
		own := p
		own.env = e
		return &own, nil
	}}
}

// probedJob returns a job of the lock with its traits.
func probedJob(t *testing.T, p poller) engine.Job {
	s := p.strategy()
	return engine.Job{Strategy: s, Traits: traitsOf(t, s), Seed: 2, Record: true}
}

func playIn(t *testing.T, j engine.Job, scenario string) engine.Outcome {
	t.Helper()
	var err error
	if j.Scenario, err = scenarios.Load(scenario); err != nil {
		t.Fatal(err)
	}
	return virtual.Run(bubble.In(t), j)
}

func withTruePolls(j engine.Job) engine.Job {
	j.TruePolls = true
	return j
}

func signatures(out engine.Outcome) []string {
	seen := map[string]bool{}
	for _, v := range out.Report.Violations {
		seen[v.Signature()] = true
	}
	return slices.Sorted(maps.Keys(seen))
}

func isRest(e history.Event) bool { return e.Kind == history.Rested }

func TestRestsSavePollsAndKeepTheViolations(t *testing.T) {
	job := probedJob(t, poller{})
	for _, scenario := range []string{"crash", "overrun", "hung-holder"} {
		rested, polled := playIn(t, job, scenario), playIn(t, withTruePolls(job), scenario)
		if got, want := signatures(rested), signatures(polled); !slices.Equal(got, want) {
			t.Errorf("%s: violations %q, with all polls %q", scenario, got, want)
		}
		if rested.Report.Commands*3 > polled.Report.Commands {
			t.Errorf("%s: %d commands, with all polls %d", scenario, rested.Report.Commands, polled.Report.Commands)
		}
		if again := playIn(t, job, scenario); !slices.EqualFunc(rested.Events, again.Events, history.Event.Same) {
			t.Errorf("%s: the seed gave another history", scenario)
		}
	}
}

func TestPollsWithAPrivateKeyAreSkipped(t *testing.T) {
	job := probedJob(t, poller{drafts: true})
	rested, polled := playIn(t, job, "crash"), playIn(t, withTruePolls(job), "crash")
	if rested.Report.Commands*3 > polled.Report.Commands {
		t.Errorf("%d commands, with all polls %d", rested.Report.Commands, polled.Report.Commands)
	}
}

func TestWaiterIsAwakeWhenTheKeyExpires(t *testing.T) {
	events := playIn(t, probedJob(t, poller{}), "crash").Events
	expired := slices.IndexFunc(events, func(e history.Event) bool { return e.Kind == history.Expired })
	if expired < 0 || !slices.ContainsFunc(events[:expired], isRest) {
		t.Fatal("nobody rested before a key expired")
	}
	next := events[expired:][slices.IndexFunc(events[expired:], func(e history.Event) bool { return e.Kind == history.Locked })]
	if idle := time.Duration(next.At - events[expired].At); idle > 200*time.Millisecond {
		t.Errorf("the key was free for %v", idle)
	}
}

func TestLocksThatWouldNoticeARestKeepPolling(t *testing.T) {
	for name, p := range map[string]poller{
		"limited tries":        {tries: 300},
		"timeout for each try": {timeout: time.Second},
		"polls that write":     {counts: true},
	} {
		t.Run(name, func(t *testing.T) {
			waiting := map[string]bool{}
			for _, e := range playIn(t, probedJob(t, p), "crash").Events {
				switch e.Kind {
				case history.Waiting, history.Refused:
					waiting[e.Client] = e.Kind == history.Waiting
				case history.Rested:
					if waiting[e.Client] {
						t.Fatalf("%s rested inside an acquire at %v", e.Client, time.Duration(e.At))
					}
				}
			}
			if len(waiting) < 2 {
				t.Errorf("only %v asked for the lock", waiting)
			}
		})
	}
}

// Each of these would send over 20,000 commands with true polls.
func TestFastPollersRestWhateverTheyCount(t *testing.T) {
	const fast = 10 * time.Millisecond
	for name, c := range map[string]struct {
		poller
		counted, forever bool
	}{
		"until its deadline": {poller: poller{pause: fast}},
		"limited tries":      {poller: poller{pause: fast, tries: 300}},
		"polls that write":   {poller: poller{pause: fast, counts: true}},
		"tries by timeout":   {poller: poller{pause: fast, heedless: true, triesByTimeout: true}, counted: true},
		"for ever":           {poller: poller{pause: fast, heedless: true}, forever: true},
	} {
		t.Run(name, func(t *testing.T) {
			job := probedJob(t, c.poller)
			if p := job.Traits.Polls; !p.AreFast() || p.Counted != c.counted || p.Forever != c.forever {
				t.Errorf("the probe saw %+v", p)
			}
			r := playIn(t, job, "crash").Report
			if r.Commands > 2000 || r.Unknown != "" || len(r.Violations)+len(r.Findings) > 0 {
				t.Errorf("%d commands, violations %v, findings %v, unknown: %q", r.Commands, r.Violations, r.Findings, r.Unknown)
			}
		})
	}
}

func TestProbeFindsALongTimeoutWithFewPolls(t *testing.T) {
	for _, own := range []time.Duration{20 * time.Second, 10 * time.Minute} {
		commands := 0
		traits := probe.Run(poller{givesUp: own}.strategy(), func(j engine.Job) engine.Outcome {
			out := virtual.Run(bubble.In(t), j)
			commands += out.Report.Commands
			return out
		})
		if got := time.Duration(traits.GivesUp); (got-own).Abs() > time.Second || commands > 2000 {
			t.Errorf("it gives up after %v, want %v; the probe sent %d commands", got, own, commands)
		}
	}
}

func TestALongerLeaseCostsNoMoreTries(t *testing.T) {
	usual := playIn(t, withTruePolls(probedJob(t, poller{tries: 1})), "foreign-delete").Report.Commands
	long := playIn(t, withTruePolls(probedJob(t, poller{tries: 1, lease: 2 * time.Minute})), "foreign-delete").Report.Commands
	if long > usual*11/10 {
		t.Errorf("%d commands, and %d with a lease of 30 s", long, usual)
	}
}

func TestALongLeaseCostsAtMostTwiceTheCommands(t *testing.T) {
	for name, p := range map[string]poller{"until its deadline": {}, "for five seconds": {heedless: true, givesUp: 5 * time.Second}, "once": {tries: 1}} {
		usual := 0
		for _, lease := range []time.Duration{30 * time.Second, 5 * time.Minute, 12 * time.Hour} {
			s, commands := p.strategy(), 0
			s.Lease = lease
			job := engine.Job{Strategy: s, Traits: traitsOf(t, s), Seed: 2}
			for _, scenario := range []string{"expiry", "crash", "gc-pause", "partition", "redis-restart"} {
				report := playIn(t, job, scenario).Report
				commands += report.Commands
				if report.Finished == 0 { // a run that does nothing is cheap too
					t.Errorf("a lock that asks %s finishes no section in %s with a lease of %v", name, scenario, lease)
				}
			}
			if usual = cmp.Or(usual, commands); commands > 2*usual {
				t.Errorf("a lock that asks %s sends %d commands with a lease of %v, and %d with 30 s", name, commands, lease, usual)
			}
		}
	}
}

// The scheduler would decide their order, and a seed would not repeat.
func TestNoTwoRestsEndInOneInstant(t *testing.T) {
	for _, lease := range []time.Duration{30 * time.Second, 15 * time.Minute} {
		s := poller{tries: 1}.strategy()
		s.Lease = lease
		job := engine.Job{Strategy: s, Traits: traitsOf(t, s), Seed: 2, Record: true}
		for _, scenario := range []string{"crash", "partition", "redis-restart-kept"} {
			rests := slices.DeleteFunc(playIn(t, job, scenario).Events, func(e history.Event) bool { return !isRest(e) })
			instants := len(slices.CompactFunc(rests, func(a, b history.Event) bool { return a.At == b.At }))
			if instants == 0 || instants < len(rests) {
				t.Errorf("in %s with a lease of %v, %d rests end in %d instants", scenario, lease, len(rests), instants)
			}
		}
	}
}

func TestAClientThatAsksSeldomNeedsNoRepeat(t *testing.T) {
	out := playIn(t, probedJob(t, poller{tries: 1}), "overrun")
	if !slices.ContainsFunc(out.Events, isRest) || len(out.Report.Violations) == 0 || out.SkippedPolls > 0 {
		t.Errorf("want rests and violations; got %q and %d doubtful polls", signatures(out), out.SkippedPolls)
	}
}

func TestTruePollsEndOnceALockOutIsProven(t *testing.T) {
	for _, takesOver := range []time.Duration{0, 2 * time.Minute} {
		job := withTruePolls(probedJob(t, poller{tries: 1, lease: redis.KeepTTL, takesOver: takesOver}))
		short := playIn(t, job, "crash")
		job.PollsThroughLockOut = true
		all := playIn(t, job, "crash")
		if short.Overslept != (takesOver > 0) || all.Overslept {
			t.Errorf("with a takeover after %v, the waiters overslept: %t", takesOver, short.Overslept)
		}
		isAlike := len(all.Report.Violations) > 0 && slices.Equal(signatures(short), signatures(all))
		if takesOver == 0 && (!isAlike || short.Report.Commands >= all.Report.Commands*2/3) {
			t.Errorf("%q in %d commands; with all polls %q in %d", signatures(short), short.Report.Commands, signatures(all), all.Report.Commands)
		}
	}
}

func TestTheCasesOfAGuaranteeDoNotPollThroughALongLease(t *testing.T) {
	own := poller{tries: 1, timeout: time.Second}.strategy()
	own.Lease = 12 * time.Hour
	reference, _ := strategy.Lookup("naive")
	for scenario, s := range map[string]strategy.Strategy{
		"limit-late-grant2s-at0s-work2s-lease43200s": own, // it times out, and then meets its own key
		"limit-crash0s-at10ms-work30ms-lease43200s":  reference,
	} {
		job := engine.Job{Strategy: s, Traits: traitsOf(t, s), Record: true}
		for job.Seed = 1; job.Seed <= 5; job.Seed++ {
			out := playIn(t, job, scenario)
			isLate := func(e history.Event) bool {
				return e.Kind == history.Entered && time.Duration(e.At) > own.Lease+time.Minute
			}
			if r := out.Report; r.Commands > 1000 || r.Sections != 2 || slices.ContainsFunc(out.Events, isLate) {
				t.Errorf("%s, seed %d: %d commands and %d sections, or the free key had to wait", scenario, job.Seed, r.Commands, r.Sections)
			}
		}
	}
}

func TestClientTriesSeldomInALongFaultButOftenAtItsEnd(t *testing.T) {
	job := probedJob(t, poller{})
	for job.Seed = 1; job.Seed <= 5; job.Seed++ {
		events := playIn(t, job, "limit-refused60s-at1s-work2s-lease30s-timed-rival1500ms").Events
		over := slices.IndexFunc(events, func(e history.Event) bool { return e.Kind == history.Over && e.At > int64(time.Minute) })
		asks := func(e history.Event) bool { return e.Kind == history.Waiting }
		next := events[over:][slices.IndexFunc(events[over:], asks)]
		if late := time.Duration(next.At - events[over].At); late > engine.RetryPause {
			t.Errorf("seed %d: the next try came %v after the fault", job.Seed, late)
		}
		if tries := len(slices.DeleteFunc(events, func(e history.Event) bool { return !asks(e) })); tries > 200 {
			t.Errorf("seed %d: %d tries", job.Seed, tries)
		}
	}
}
