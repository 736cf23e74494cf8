package probe

import (
	"fmt"
	"slices"
	"time"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/sim/internal/world/scope"
)

// This file recognizes a claim whose key is named after the period.

func (f *findings) mayHaveKeyPerTick() bool {
	s := f.strategy
	return s.Claim && s.Watches == nil && s.Holders == nil
}

// findKeyPerTick lets two clients ask in two periods. If other keys decide each time, no key shows the holder.
func (f *findings) findKeyPerTick() {
	const keys = "clients: 2\nsections: 2\nwork: 100ms\nwait: 50ms\nlimit: %v\nclient: {ask-every: %v, attempts: 1}\n" +
		"faults: [{hang: {client: B, at: %v, for: 51ms}}, {hang: {client: B, at: %v, for: 51ms}}]"
	period := max(4*f.strategy.Lease, 2*time.Minute) // at least that of the periodic scenarios
	run := f.run(fmt.Sprintf(keys, 3*period, period, period-time.Millisecond, 2*period-time.Millisecond)).Survey.Requests
	if run == nil {
		return
	}
	events := run.Events
	next := slices.IndexFunc(events, func(e *history.Event) bool { return e.Kind == history.Waiting && e.Section == 2 })
	if next < 0 {
		return
	}
	first, second := decidingKeys(run, events[:next]), decidingKeys(run, events[next:])
	isReused := func(key string) bool { return slices.Contains(second, key) }
	if len(first) == 0 || len(second) == 0 || slices.ContainsFunc(first, isReused) {
		return
	}
	f.KeyPerTick, f.strategy.BySections = true, true
	// The key of the calm run's period shows which requests are the lock's.
	ofCalmRun := keysWith(f.calm.run.Survey.Keys, func(key string) bool { return run.Pattern(key) == run.Pattern(second[0]) })
	if len(ofCalmRun) == 1 {
		f.Key, f.strategy = ofCalmRun[0], f.strategy.Watching(ofCalmRun[0])
	}
	f.calm = f.watchRivals()
}

// decidingKeys returns the keys that A's acquire writes, and on which B's gets another first reply. If there are
// none, it returns all that A's writes.
func decidingKeys(run *scope.Run, period []*history.Event) []string {
	var written []string
	replies := map[[2]string]string{} // by client and key
	for _, e := range period {
		if e.Kind != history.Command || e.Call != history.InAcquire || run.Sent[e.Seq] == nil || e.Result == "" {
			continue
		}
		for _, key := range scope.Names(e.Detail, run.Sent[e.Seq].Args) {
			if use := [2]string{e.Client, key}; replies[use] == "" {
				replies[use] = e.Result
			}
			if e.Client == "A" && !history.OnlyReads(e.Detail) {
				written = append(written, key)
			}
		}
	}
	deciding := keysWith(written, func(key string) bool {
		rivals := replies[[2]string{"B", key}]
		return rivals != "" && rivals != replies[[2]string{"A", key}]
	})
	if len(deciding) == 0 {
		return written
	}
	return deciding
}
