package engine

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/history/check"
	"github.com/lockchaos/simrun/internal/strategy"
)

// This file holds the probes of a lock's shape: its database, key, lease, connections and its way to wait.

// takingTurns lets each client wait and enter. Its rounds are more than a minute apart, which
// exposes a key that is named after the time.
const takingTurns = "clients: 2\nsections: 2\nwork: 100ms\nlimit: 10m\nclient: {ask-every: 70s}"

// findKey returns the key that shows the holder of a lock that does not use Env.Key. A wrong key
// would blame a sound lock, so the result is "" unless exactly one key qualifies.
func (p prober) findKey(calm Outcome) string {
	const maxCandidates = 4
	s := p.strategy
	declared := s.Watches != nil || s.Holders != nil || !s.Keyed()
	usesOwn := slices.ContainsFunc(calm.Events, isGrant)
	if declared || usesOwn || len(calm.Survey.Keys) > maxCandidates {
		return ""
	}
	var found, personal []string
	for _, key := range calm.Survey.Keys {
		p.strategy = watching(s, key)
		out := p.run(takingTurns)
		if !showsHolder(out) && !blocksUntilExpiry(out) && !p.ignoresRefusal(out) {
			continue
		}
		found = append(found, key)
		if !slices.ContainsFunc(out.Events, func(e history.Event) bool { return e.Kind == history.SameToken }) {
			personal = append(personal, key)
		}
	}
	if len(found) == 0 && len(calm.Survey.Keys) == 1 && p.overlapsBesideKey() {
		found = calm.Survey.Keys
	}
	if len(found) > 1 { // a key with one value for all clients, such as a count, only accompanies the owner's
		found = personal
	}
	if len(found) != 1 {
		return ""
	}
	return found[0]
}

// overlapsBesideKey reports whether clients share the watched key, and yet enter together in a short run. Such a
// lock is broken whichever key is watched, and its only key can tell why.
func (p prober) overlapsBesideKey() bool {
	out := p.run("clients: 3\nsections: 1\nwork: 100ms\nwait: 1s\nlimit: 5s")
	isShared := len(out.Survey.Keys) == 1 && !out.Survey.KeysDiffer
	isTaken := slices.ContainsFunc(out.Events, func(e history.Event) bool { return e.Kind == history.Locked && e.Dur > 0 })
	return isShared && isTaken && overlaps(out)
}

// blocksUntilExpiry reports whether the watched key is the lock's although releases leave it. Each holder has
// then taken it, and a client that was waiting at a release entered only after that key had expired.
func blocksUntilExpiry(out Outcome) bool {
	waiting, blocked := map[string]bool{}, map[string]bool{}
	waitedOut := false
	for _, e := range out.Events {
		switch e.Kind {
		case history.Waiting:
			waiting[e.Client] = true
		case history.Unlocked:
			return false
		case history.Released:
			blocked = maps.Clone(waiting)
		case history.Expired:
			waitedOut = waitedOut || len(blocked) > 0
		case history.Entered:
			delete(waiting, e.Client)
			clear(blocked)
		}
	}
	return waitedOut && eachHolderTookKey(out)
}

// VirtualKey is the key that a lock is given in virtual time.
const VirtualKey = "lock:item"

// hasOneKey reports whether a lock with a key of its own ignores the one that it is given. A client that
// needs two keys then waits for itself.
func (p prober) hasOneKey(key string, calm Outcome) bool {
	if key == "" || strings.Contains(key, VirtualKey) {
		return false
	}
	two := p.watch(time.Second, "clients: 1\nwait: 1s\nclient: {keys: 2, attempts: 1}")
	return two.entered == 0 && len(two.run.Survey.Keys) <= len(calm.Survey.Keys)
}

// ignoresRefusal reports whether the watched key is the lock's although a client entered without it. Each
// client then asks by SET, and takes and removes that key if it is alone.
func (p prober) ignoresRefusal(contended Outcome) bool {
	last := map[string]string{}
	for _, e := range contended.Events {
		if e.Kind == history.Command {
			last[e.Client] = e.Detail
		} else if e.Kind == history.Entered && last[e.Client] != "set" && last[e.Client] != "setnx" {
			return false
		}
	}
	alone := p.run("clients: 2\nsections: 1\nwork: 10ms\nfaults: [hang: {client: B, for: 1s, at: 0s}]")
	removes := func(e history.Event) bool { return e.Kind == history.Unlocked && e.Value != history.Overwritten }
	return showsHolder(alone) && slices.ContainsFunc(alone.Events, removes)
}

func watching(s strategy.Strategy, key string) strategy.Strategy {
	s.Watches = func(string) []string { return []string{key} }
	return s
}

// eachHolderTookKey reports whether each holder took the watched key before it entered.
func eachHolderTookKey(out Outcome) bool {
	took := map[string]bool{}
	for _, e := range out.Events {
		switch e.Kind {
		case history.Locked:
			took[e.Client] = true
		case history.Entered:
			if !took[e.Client] {
				return false
			}
			delete(took, e.Client)
		}
	}
	return true
}

// showsHolder reports whether each holder took the watched key, and its release removed the key.
func showsHolder(out Outcome) bool {
	broke := func(property string) bool {
		return slices.ContainsFunc(out.Report.Violations, func(v check.Violation) bool { return v.Property == property })
	}
	// If the key changes hands while the lock does keep its clients apart, the key misleads.
	misleads := (broke("no-lease") || broke("foreign-release")) && !broke("overlap")
	return eachHolderTookKey(out) && out.Report.Unknown == "" && !broke("orphan") && !misleads
}

// sharesClient reports whether a client gets the lock over the connections of another. If the first
// holder owns those connections, it takes a second run to see that.
func (p prober) sharesClient(calm Outcome) bool {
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

// patience returns [history.Traits].Tries and Overdue for a run whose clients wait for probeWait.
func patience(events []history.Event) (tries bool, overdue int64) {
	const atOnce = 20 * time.Millisecond // enough to connect and ask
	asked := map[string]int64{}
	for _, e := range events {
		switch took := time.Duration(e.At - asked[e.Client]); e.Kind {
		case history.Waiting:
			asked[e.Client] = e.At
		case history.Acquired, history.Refused:
			tries = tries || (e.Kind == history.Refused && took < atOnce)
			if late := took - probeWait; late > probeWait {
				overdue = int64(late.Round(time.Second))
			}
		}
	}
	return tries, overdue
}

// findDatabase returns the database of a lock that keeps its keys in another one than 0. It tries
// each, because a lock may have other keys in other databases.
func (p prober) findDatabase(calm Outcome) int {
	if slices.ContainsFunc(calm.Events, isGrant) {
		return 0
	}
	used := calm.Survey.Databases
	if len(used) == 1 {
		return used[0]
	}
	for _, p.database = range used {
		if out := p.watch(time.Second, "clients: 1"); out.keyed || p.findKey(out.run) != "" {
			return p.database
		}
	}
	return 0
}

func isGrant(e history.Event) bool { return e.Kind == history.Locked }

// passesKey reports whether a release leaves the key for the next holder to take over, so that the key
// does not show whether the lock is free. alone is a short run of one client.
func (p prober) passesKey(alone Outcome) bool {
	removes := slices.ContainsFunc(alone.Events, func(e history.Event) bool { return e.Kind == history.Unlocked })
	if removes || !p.strategy.Releases() {
		return false
	}
	// B asks while A is inside, so a lock that overwrites any key has two holders.
	out := p.watch(time.Second, "clients: 2\nfaults: [{hang: {client: B, at: 0s, for: 50ms}}]").run
	takesOver := func(e history.Event) bool {
		return e.Kind == history.Unlocked && e.Value == history.Overwritten && e.Client != e.Owner
	}
	return out.Report.Sections == 2 && !overlaps(out) && slices.ContainsFunc(out.Events, takesOver)
}

// takesOver reports whether a waiter gets the key of a dead holder, although that key has no expiry.
func (p prober) takesOver() bool {
	out := p.run(fmt.Sprintf("clients: 2\nsections: 1\nwork: 1s\nfaults: [{crash: {on: entered}}, {crash: {client: all, at: %v}}]", 3*p.lease))
	expired := slices.ContainsFunc(out.Events, func(e history.Event) bool { return e.Kind == history.Expired })
	return out.Report.Sections == 2 && !expired && !overlaps(out)
}

// neverFrees reports whether the lock leaves its key to expire without so much as a command. alone is
// a short run of one client.
func neverFrees(alone Outcome) bool {
	i := slices.IndexFunc(alone.Events, func(e history.Event) bool { return e.Kind == history.Releasing })
	return i >= 0 && !slices.ContainsFunc(alone.Events[i:], func(e history.Event) bool {
		return e.Kind == history.Command && !history.Housekeeping(e.Detail)
	})
}

// hasMuteRelease reports whether a release returns no error although Redis refuses it.
func (p prober) hasMuteRelease() bool {
	out := p.run("clients: 1\nsections: 1\nwork: 10ms\nlimit: 5s\nfaults: [{refuse: {error: NOAUTH, on: entered, for: 5s}}]")
	i := slices.IndexFunc(out.Events, func(e history.Event) bool { return e.Kind == history.Released || e.Kind == history.Over })
	return i >= 0 && out.Events[i].Kind == history.Released && out.Events[i].Detail == ""
}

// measureLease gives the lock a second lease, and compares the lives of its key. It returns that run.
func (p prober) measureLease(t *history.Traits, life time.Duration) Outcome {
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
			if isCode := e.Detail == strings.ToUpper(e.Detail); isCode { // as NOSCRIPT, which has no event of its own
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

func overlaps(run Outcome) bool {
	return slices.ContainsFunc(run.Report.Violations, func(v check.Violation) bool { return v.Property == "overlap" })
}
