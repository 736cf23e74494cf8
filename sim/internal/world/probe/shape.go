package probe

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/lockinfo"
	"github.com/lockchaos/simrun/sim/internal/strategy/errclass"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
)

// This file holds the probes of a lock's lease, its connections, and its ways to wait and to release.

// takingTurns lets each client wait and enter. Its rounds are more than a minute apart, which
// exposes a key that is named after the time.
const takingTurns = "clients: 2\nsections: 2\nwork: 100ms\nlimit: 10m\nclient: {ask-every: 70s}"

// sharesClient reports whether a client gets the lock over the connections of another. If the first
// holder owns those connections, it takes a second run to see that.
func (p prober) sharesClient(calm engine.Outcome) bool {
	if calm.Header.Mode == "live" || len(speakers(calm.Events)) != 1 {
		return false
	}
	return entersByProxy(calm.Events) || entersByProxy(p.run(takingTurns).Events)
}

// speakers returns the clients that sent commands after the constructors had returned.
func speakers(events []history.Event) map[string]bool {
	spoke, begun := map[string]bool{}, false
	for _, e := range events {
		begun = begun || e.Kind == history.Waiting
		if begun && e.Kind == history.Command && !history.Housekeeping(e.Detail) {
			spoke[e.Client] = true
		}
	}
	return spoke
}

// entersByProxy reports whether a client that never sent a command entered after another's command.
func entersByProxy(events []history.Event) bool {
	spoke, asked, lastCommand := speakers(events), map[string]int{}, 0
	for _, e := range events {
		switch {
		case e.Kind == history.Waiting:
			asked[e.Client] = e.Seq
		case e.Kind == history.Command:
			lastCommand = e.Seq
		case e.Kind == history.Acquired && !spoke[e.Client] && lastCommand > asked[e.Client]:
			return true
		}
	}
	return false
}

// patience returns [history.Traits].Tries and Overdue for a run whose clients wait for a time.
func patience(events []history.Event, wait time.Duration) (tries bool, overdue int64) {
	const atOnce = 20 * time.Millisecond // enough to connect and ask
	asked := map[string]int64{}
	for _, e := range events {
		switch took := time.Duration(e.At - asked[e.Client]); e.Kind {
		case history.Waiting:
			asked[e.Client] = e.At
		case history.Acquired, history.Refused:
			tries = tries || (e.Kind == history.Refused && took < atOnce)
			if late := took - wait; late > probeWait {
				overdue = int64(late.Round(time.Second))
			}
		}
	}
	return tries, overdue
}

// takesOver reports whether a waiter gets the key of a dead holder, although that key has no expiry.
func (p prober) takesOver() bool {
	out := p.run(fmt.Sprintf("clients: 2\nsections: 1\nwork: 1s\nfaults: [{crash: {on: entered}}, {crash: {client: all, at: %v}}]", 3*p.lease))
	expired := slices.ContainsFunc(out.Events, func(e history.Event) bool { return e.Kind == history.Expired })
	return out.Report.Sections == 2 && !expired && !overlaps(out)
}

func (f *findings) hasKeyThatExpires() bool {
	return f.Keyed && !f.Endless && f.strategy.Permits <= 1 && !lockinfo.IsBuiltin(f.strategy.Name)
}

// takesStandingKey reports whether a waiter gets the key of a dead holder before it expires. To spare polls, the
// waiter may come only for the last part of the lease.
func (f *findings) takesStandingKey() bool {
	life := cmp.Or(f.FixedLease(), f.lease)
	if !f.Fixed && f.Lease > 0 { // it derives its TTL from the lease
		life = time.Duration(float64(f.Lease) / float64(history.ProbeLease) * float64(f.lease)).Round(time.Millisecond)
	}
	const faults = "{crash: {on: entered}}, {hang: {client: B, at: 0s, for: %v}}, {crash: {client: all, at: %v}}"
	arrival := max(life-f.pollingTime/5, f.calm.entered+10*time.Millisecond).Round(time.Millisecond)
	out := f.run(fmt.Sprintf("clients: 2\nsections: 1\nwork: 1s\nlimit: %v\nfaults: ["+faults+"]", 2*life+arrival, arrival, life))
	for _, e := range out.Events {
		switch {
		case e.Kind == history.Expired:
			return false
		case e.Kind == history.Entered && e.Client == "B":
			return slices.ContainsFunc(out.Events[:e.Seq-1], func(earlier history.Event) bool { return earlier.Kind == history.Crashed })
		}
	}
	return false
}

// neverFrees reports whether the lock leaves its key to expire without so much as a command. alone is
// a short run of one client.
func neverFrees(alone engine.Outcome) bool {
	i := slices.IndexFunc(alone.Events, func(e history.Event) bool { return e.Kind == history.Releasing })
	return i >= 0 && !slices.ContainsFunc(alone.Events[i:], func(e history.Event) bool { return history.Acts(&e) })
}

// hasMuteRelease reports whether a release returns no error although Redis refuses it.
func (p prober) hasMuteRelease() bool {
	out := p.run("clients: 1\nsections: 1\nwork: 10ms\nlimit: 5s\nfaults: [{refuse: {error: NOAUTH, on: entered, for: 5s}}]")
	i := slices.IndexFunc(out.Events, func(e history.Event) bool { return e.Kind == history.Released || e.Kind == history.Over })
	return i >= 0 && out.Events[i].Kind == history.Released && out.Events[i].Succeeded()
}

// measureLease gives the lock a second lease, and compares the lives of its key. It returns that run.
func (p prober) measureLease(t *history.Traits, life time.Duration) engine.Outcome {
	p.lease = 3*history.ProbeLease + 900*time.Millisecond
	alone := p.watch(time.Millisecond, "clients: 1")
	second := alone.life
	t.RoundsDown = life.Round(time.Millisecond) == history.ProbeLease && second.Round(time.Millisecond) == p.lease.Truncate(time.Second)
	if t.Fixed = (second - life).Abs() < life/4; t.Fixed { // a lock may add jitter
		t.Lease = int64(life.Round(time.Millisecond))
	}
	return alone.run
}

// barred returns the traits of a lock that refuses a lone client again and again, or else nil.
func (p prober) barred(calm sighting) *history.Traits {
	refusedAtOnce := calm.waited > 0 && calm.waited < probeWait
	if calm.live || !refusedAtOnce || len(calm.run.Report.Findings) > 0 {
		return nil
	}
	alone := p.watch(longEnough/3, "clients: 1")
	if alone.entered > 0 || alone.run.Report.Story.NotApplicable != "" {
		return nil
	}
	rejected := ""
	for _, e := range alone.run.Events {
		switch {
		case e.Kind == history.Errored && !history.Housekeeping(e.Detail):
			rejected = e.Text
		case e.Kind == history.Refused:
			if errclass.IsRedisCode(e.Detail) { // NOSCRIPT has no event of its own
				rejected = cmp.Or(rejected, e.Detail)
			}
			return &history.Traits{Barred: cmp.Or(e.Text, e.Detail), Rejected: rejected}
		}
	}
	return nil
}

// admitsAll reports whether a client that comes shortly after the holder enters too.
func (p prober) admitsAll() bool {
	late := p.watch(100*time.Millisecond, "clients: 2\nfaults: [{hang: {client: B, at: 0s, for: 50ms}}]")
	return overlaps(late.run)
}

func overlaps(run engine.Outcome) bool {
	return slices.ContainsFunc(run.Report.Violations, func(v check.Violation) bool { return v.Property == "overlap" })
}
