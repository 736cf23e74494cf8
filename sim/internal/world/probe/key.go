package probe

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
)

// This file finds the key that shows who holds a lock.

// findKey returns the key that shows the holder of a lock that does not use Env.Key. A wrong key
// would blame a sound lock, so the result is "" unless exactly one key qualifies.
// found lists all keys that come and go with a hold.
func (p prober) findKey(calm engine.Outcome) (only string, found []string) {
	if p.declaresKeys() {
		return "", nil
	}
	isContested := calm.Survey.Requests.IsContested
	contested := keysWith(calm.Survey.Keys, isContested)
	if slices.ContainsFunc(calm.Events, isGrant) {
		return p.keyBesideData(calm.Survey, contested), nil
	}
	if only, found = p.chooseKey(calm.Survey.Likeliest()); len(found) > 1 && only == "" || isContested(only) {
		return only, found
	}
	// The service's keys may hide the lock's, or come and go with a hold too.
	if !slices.Equal(contested, calm.Survey.Likeliest()) {
		if key, all := p.chooseKey(contested); key != "" {
			return key, all
		}
	}
	if suspects := p.suspects(contested); len(suspects) == 1 {
		return suspects[0], suspects
	}
	return only, found
}

// watchKey makes a key the one that shows the holder.
func (f *findings) watchKey(key string) {
	f.SetKey(key)
	f.strategy = f.strategy.Watching(key)
}

// declaresKeys reports whether the strategy says what shows its holder.
func (p prober) declaresKeys() bool {
	s := p.strategy
	return s.Watches != nil || s.Holders != nil || !s.Keyed()
}

// keyBesideData returns the lock's key if Env.Key has only the service's data, or else "".
func (p prober) keyBesideData(calm engine.Survey, contested []string) string {
	others := keysWith(contested, func(key string) bool { return key != calm.Requests.Given })
	if len(others) == 0 {
		return ""
	}
	// A lock's own key stands at the entry, and rivals ask for it.
	mayBeOwn := len(others) < len(contested)
	if mayBeOwn && p.mayLockGivenKey(calm) {
		return ""
	}
	key, _ := p.chooseKey(others)
	if key != "" {
		return key
	}
	if suspects := p.suspects(others); len(suspects) == 1 && !mayBeOwn {
		return suspects[0]
	}
	return ""
}

// mayLockGivenKey reports whether Env.Key behaves like the key of a lock, even of a broken one. A TTL alone does not
// show that, because a session or a cache has one too.
func (p prober) mayLockGivenKey(calm engine.Survey) bool {
	turns := p.run(takingTurns)
	if slices.Contains(calm.Endless, calm.Requests.Given) {
		return showsHolder(turns)
	}
	return p.isLockKey(turns)
}

// isLockKey reports whether the watched key decides who enters. turns is a run of [takingTurns].
func (p prober) isLockKey(turns engine.Outcome) bool {
	return showsHolder(turns) || blocksUntilExpiry(turns) || p.ignoresRefusal(turns) || p.blocksForLong(turns) || p.showsHolderWithoutRace(turns)
}

// maxCandidates bounds the keys that get runs of their own.
const maxCandidates = 4

// suspects returns the keys that the lock [prober.failsOn].
func (p prober) suspects(keys []string) []string {
	if keys = preferDerived(keys); len(keys) > maxCandidates {
		return nil
	}
	if keys = keysWith(keys, p.failsOn); len(keys) > 1 {
		return keysWith(keys, p.isReleased)
	}
	return keys
}

// isReleased reports whether a lone holder keeps a key during its work, and then removes it.
func (p prober) isReleased(key string) bool {
	p.strategy = p.strategy.Watching(key)
	events := p.run("clients: 1\nsections: 1\nwork: 10ms").Events
	left := slices.IndexFunc(events, func(e history.Event) bool { return e.Kind == history.Left })
	return left >= 0 && slices.IndexFunc(events, func(e history.Event) bool { return e.IsRemoval() }) > left
}

func keysWith(keys []string, test func(string) bool) []string {
	return slices.DeleteFunc(slices.Clone(keys), func(key string) bool { return !test(key) })
}

// preferDerived returns the keys that are named after Env.Key, or else all.
func preferDerived(keys []string) []string {
	if derived := keysWith(keys, func(key string) bool { return strings.Contains(key, engine.VirtualKey) }); len(derived) > 0 {
		return derived
	}
	return keys
}

// chooseKey is [prober.findKey] among some keys.
func (p prober) chooseKey(candidates []string) (only string, found []string) {
	if len(candidates) > maxCandidates {
		if candidates = preferDerived(candidates); len(candidates) > maxCandidates {
			return "", nil
		}
	}
	var personal []string
	for _, key := range candidates {
		p.strategy = p.strategy.Watching(key)
		out := p.run(takingTurns)
		if !p.isLockKey(out) {
			continue
		}
		found = append(found, key)
		if !slices.ContainsFunc(out.Events, func(e history.Event) bool { return e.Kind == history.SameToken }) {
			personal = append(personal, key)
		}
	}
	switch found = preferDerived(found); {
	case len(found) == 1:
		return found[0], found
	case len(personal) == 1: // a key with one value for all clients, such as a count, only accompanies the owner's
		return personal[0], found
	}
	return "", found
}

// showsHolderWithoutRace gives a second chance to the key of a lock whose clients have raced for it, as after a
// check and a separate write. This time the rival comes late.
func (p prober) showsHolderWithoutRace(turns engine.Outcome) bool {
	if !overlaps(turns) && !slices.ContainsFunc(turns.Events, overwritesOther) {
		return false
	}
	late := p.run("clients: 2\nsections: 1\nwork: 1s\nfaults: [hang: {client: B, for: 500ms, at: 0s}]")
	return showsHolder(late) && !overlaps(late)
}

// blocksForLong reports whether the watched key is the lock's although it stays for too long for the clients of
// [takingTurns]. In rounds that are further apart than its life, exactly one client then takes it and enters.
func (p prober) blocksForLong(turns engine.Outcome) bool {
	const allTurns, longestLife = 4, 7 * 24 * time.Hour
	i := slices.IndexFunc(turns.Events, isGrant)
	if i < 0 || turns.Report.Sections == allTurns || !eachHolderTookKey(turns) {
		return false
	}
	life := time.Duration(turns.Events[i].Dur).Round(time.Second)
	if life < time.Minute || life > longestLife {
		return false
	}
	round := life + time.Minute
	out := p.run(fmt.Sprintf("clients: 2\nsections: 2\nwork: 100ms\nwait: 1s\nlimit: %v\nclient: {ask-every: %v, attempts: 1}", 3*round, round))
	return out.Report.Sections == 2 && eachHolderTookKey(out)
}

// measureKeys finds the fixed lease of a lock that holds several keys, if all of them have it. The judge would
// otherwise count with the lease that the lock was given.
func (f *findings) measureKeys() {
	var leases []int64
	for _, key := range f.heldKeys {
		p, t := f.prober, history.Traits{}
		p.strategy = p.strategy.Watching(key)
		if p.measureLease(&t, p.watch(time.Millisecond, "clients: 1").life); !t.Fixed {
			return
		}
		leases = append(leases, t.Lease)
	}
	if shortest := slices.Min(leases); slices.Max(leases)-shortest < shortest/4 {
		f.Lease, f.Fixed = shortest, true
	}
}

// failsOn reports whether a lock fails in a short run, in a way that the key for which its clients contend can
// explain. They enter together although one has the key, or a holder overwrites it and then cannot release it, or
// the key never ends.
func (p prober) failsOn(key string) bool {
	p.strategy = p.strategy.Watching(key)
	out := p.run("clients: 3\nsections: 1\nwork: 100ms\nwait: 1s\nlimit: 5s")
	hasExpiry := slices.ContainsFunc(out.Events, func(e history.Event) bool { return e.Kind == history.Locked && e.Dur > 0 })
	blocksOthers := out.Report.Sections == 1 && eachHolderTookKey(out)
	if !hasExpiry {
		return blocksOthers && p.blocksUntilDeleted()
	}
	return overlaps(out) || blocksOthers && writesData(out)
}

// blocksUntilDeleted reports whether a second client enters if, and only if, the watched key is deleted after the first hold.
func (p prober) blocksUntilDeleted() bool {
	const keys = "clients: 2\nsections: 1\nwork: 100ms\nwait: 1s\nlimit: 5s\nfaults: [hang: {client: B, for: 2s, at: 0s}%s]"
	if p.run(fmt.Sprintf(keys, "")).Report.Sections != 1 {
		return false
	}
	deleted := p.run(fmt.Sprintf(keys, ", delete: {keys: lock, at: 1s}"))
	return deleted.Report.Sections == 2 && eachHolderTookKey(deleted)
}

// blocksUntilExpiry reports whether the watched key is the lock's although releases leave it. Each holder has
// then taken it, and a client that was waiting at a release entered only after that key had expired.
func blocksUntilExpiry(out engine.Outcome) bool {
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

// hasOneKey reports whether a lock with a key of its own ignores the one that it is given. A client that
// needs two keys then waits for itself.
func (p prober) hasOneKey(key string, calm engine.Outcome) bool {
	if key == "" || strings.Contains(key, engine.VirtualKey) {
		return false
	}
	two := p.watch(time.Second, "clients: 1\nwait: 1s\nclient: {keys: 2, attempts: 1}")
	return two.entered == 0 && len(two.run.Survey.Keys) <= len(calm.Survey.Keys)
}

// ignoresRefusal reports whether the watched key is the lock's although a client entered without it. Each
// client then asks by SET, and takes and removes that key if it is alone.
func (p prober) ignoresRefusal(contended engine.Outcome) bool {
	last := map[string]string{}
	for _, e := range contended.Events {
		if e.Kind == history.Command {
			last[e.Client] = e.Detail
		} else if e.Kind == history.Entered && last[e.Client] != "set" && last[e.Client] != "setnx" {
			return false
		}
	}
	alone := p.run("clients: 2\nsections: 1\nwork: 10ms\nfaults: [hang: {client: B, for: 1s, at: 0s}]")
	removes := func(e history.Event) bool { return e.IsRemoval() }
	return showsHolder(alone) && slices.ContainsFunc(alone.Events, removes)
}

// eachHolderTookKey reports whether each holder took the watched key before it entered.
func eachHolderTookKey(out engine.Outcome) bool {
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
func showsHolder(out engine.Outcome) bool {
	broke := func(property string) bool {
		return slices.ContainsFunc(out.Report.Violations, func(v check.Violation) bool { return v.Property == property })
	}
	// If the key changes hands while the lock does keep its clients apart, the key misleads.
	misleads := (broke("no-lease") || broke("foreign-release")) && !broke("overlap")
	return eachHolderTookKey(out) && out.Report.Unknown == "" && !broke("orphan") && !misleads
}

// findDatabase returns the database of a lock that keeps its keys in another one than 0. It tries
// each, because a lock may have other keys in other databases.
func (p prober) findDatabase(calm engine.Outcome) int {
	if slices.ContainsFunc(calm.Events, isGrant) {
		return 0
	}
	used := calm.Survey.Databases
	if len(used) == 1 {
		return used[0]
	}
	for _, p.database = range used {
		out := p.watch(time.Second, "clients: 1")
		if key, _ := p.findKey(out.run); out.keyed || key != "" {
			return p.database
		}
	}
	return 0
}

func isGrant(e history.Event) bool { return e.Kind == history.Locked }

// passesKey reports whether a release leaves the key for the next holder to take over, so that the key
// does not show whether the lock is free. alone is a short run of one client.
func (p prober) passesKey(alone engine.Outcome) bool {
	removes := slices.ContainsFunc(alone.Events, func(e history.Event) bool { return e.Kind == history.Unlocked })
	if removes || !p.strategy.Releases() {
		return false
	}
	// B asks while A is inside, so a lock that overwrites any key has two holders.
	out := p.watch(time.Second, "clients: 2\nfaults: [{hang: {client: B, at: 0s, for: 50ms}}]").run
	return out.Report.Sections == 2 && !overlaps(out) && slices.ContainsFunc(out.Events, overwritesOther)
}

func overwritesOther(e history.Event) bool { return e.IsOverwrite() && e.Client != e.Owner }

// swapsValue reports whether the key's value names no holder, although it changes. Waiters overwrite it and stay
// out, as with GETSET, and yet each release lets the next one in.
func (p prober) swapsValue() bool {
	out := p.watch(2*time.Second, "clients: 2\nfaults: [{hang: {client: B, at: 0s, for: 50ms}}]").run
	return out.Report.Finished == 2 && !overlaps(out) && slices.ContainsFunc(out.Events, overwritesOther)
}

// maySwap reports whether a calm run has changed the value of a key that another request had set.
func (f *findings) maySwap() bool {
	changes := func(e history.Event) bool { return overwritesOther(e) || f.Endless && e.Kind == history.Rewritten }
	return !f.PassesKey && f.strategy.Releases() && slices.ContainsFunc(f.calm.run.Events, changes)
}

// keyShowsHolder reports whether a lock that declares BySections would do without, as far as a calm run shows.
func (p prober) keyShowsHolder() bool {
	p.strategy.BySections = false
	calm := p.watch(time.Second, "clients: 3")
	report := calm.run.Report
	return calm.keyed && calm.life > 0 && report.Unknown == "" && (len(report.Violations) == 0 || overlaps(calm.run))
}
