package probe

import (
	"fmt"
	"slices"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/sim/internal/world/scope"
)

// This file finds the key that decides an acquire, for locks whose key does not show a holder.

// decidingKeys compares the acquire of A, which wins, with that of a rival. It returns the keys of the rival's last
// request that gets another first reply on a key that A writes. If there is none, it returns all that A writes.
func decidingKeys(run *scope.Run, events []*history.Event, rival string) []string {
	var deciding []string
	written := writtenKeys(run, events, history.InAcquire)
	replies := map[[2]string]string{} // by client and key
	for _, e := range events {
		var differing []string
		for _, key := range keysOf(run, e, history.InAcquire) {
			use := [2]string{e.Client, key}
			if replies[use] != "" {
				continue
			}
			replies[use] = e.Result
			if e.Client == rival && slices.Contains(written, key) && e.Result != replies[[2]string{"A", key}] {
				differing = append(differing, key)
			}
		}
		if len(differing) > 0 {
			deciding = differing
		}
	}
	if len(deciding) == 0 {
		return written
	}
	return deciding
}

// writtenKeys returns the keys that A writes in a call.
func writtenKeys(run *scope.Run, events []*history.Event, call string) (keys []string) {
	for _, e := range events {
		if e.Client == "A" && !history.OnlyReads(e.Detail) {
			keys = append(keys, keysOf(run, e, call)...)
		}
	}
	slices.Sort(keys)
	return slices.Compact(keys)
}

// keysOf returns the keys of an event that is a command of this call, and has a result.
func keysOf(run *scope.Run, e *history.Event, call string) []string {
	if e.Kind != history.Command || e.Call != call || run.Sent[e.Seq] == nil || e.Result == "" {
		return nil
	}
	return scope.Names(e.Detail, run.Sent[e.Seq].Args)
}

// mayHavePermitKey reports whether a semaphore uses other keys than the one that it is given.
func (f *findings) mayHavePermitKey() bool {
	const mostPermits = 'Z' - 'A' // each client needs a letter
	s, calm := f.strategy, f.calm.run.Survey.Requests
	if s.Permits <= 1 || s.Permits > mostPermits || calm == nil {
		return false
	}
	isDeclared := s.Watches != nil || s.Holders != nil
	return !isDeclared && slices.ContainsFunc(calm.Names(), func(key string) bool { return key != calm.Given })
}

// findPermitKey lets one client ask after all permits are taken, and watches the key that refuses it.
func (f *findings) findPermitKey() {
	const keys = "clients: %d\nsections: 1\nwork: 500ms\nwait: 50ms\nlimit: 2s\nclient: {attempts: 1}\n" +
		"faults: [{hang: {client: %s, at: 0s, for: 200ms}}]"
	last := string(rune('A' + f.strategy.Permits))
	run := f.run(fmt.Sprintf(keys, f.strategy.Permits+1, last)).Survey.Requests
	if run == nil {
		return
	}
	deciding := decidingKeys(run, run.Events, last)
	isRefused := slices.ContainsFunc(run.Events, func(e *history.Event) bool { return e.Kind == history.Refused && e.Client == last })
	if !isRefused { // the semaphore is broken, and only the service's keys can have given other replies
		deciding = takenAndReleased(run)
	}
	if len(deciding) != 1 || deciding[0] == run.Given || hasSiblings(run, deciding[0]) {
		return
	}
	f.watchKey(deciding[0])
	f.calm = f.watchRivals()
}

// takenAndReleased returns the keys that A writes both in its acquire and after its work.
func takenAndReleased(run *scope.Run) []string {
	end := slices.IndexFunc(run.Events, func(e *history.Event) bool { return e.Kind == history.Releasing && e.Client == "A" })
	if end < 0 {
		return nil
	}
	afterWork := run.Events[end:]
	// A handler has no call for its release.
	released := append(writtenKeys(run, afterWork, history.InRelease), writtenKeys(run, afterWork, history.InBackground)...)
	return keysWith(writtenKeys(run, run.Events, history.InAcquire), func(key string) bool { return slices.Contains(released, key) })
}

// hasSiblings reports whether a key is one of several like it, such as a slot.
func hasSiblings(run *scope.Run, key string) bool {
	return slices.ContainsFunc(run.Names(), func(other string) bool { return other != key && run.Pattern(other) == run.Pattern(key) })
}
