package probe

import (
	"fmt"
	"slices"
	"time"

	"github.com/lockchaos/simrun/internal/history"
)

// This file recognizes a claim whose key is named after the period.

func (f *findings) mayHaveKeyPerTick() bool {
	s := f.strategy
	return s.Claim && s.Watches == nil && s.Holders == nil
}

// findKeyPerTick lets two clients ask in two periods. If a new key decides in the second, no key shows the holder.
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
	// All keys of the first period count, because a broken claim lets its rival go on to the service's keys.
	first, second := writtenKeys(run, events[:next], history.InAcquire), decidingKeys(run, events[next:], "B")
	isReused := func(key string) bool { return slices.Contains(second, key) }
	if len(first) == 0 || len(second) == 0 || slices.ContainsFunc(first, isReused) {
		return
	}
	f.KeyPerTick, f.strategy.BySections = true, true
	// The key of the calm run's period shows which requests are the lock's.
	ofCalmRun := keysWith(f.calm.run.Survey.Keys, func(key string) bool { return run.Pattern(key) == run.Pattern(second[0]) })
	if len(ofCalmRun) == 1 {
		f.watchKey(ofCalmRun[0])
	}
	f.calm = f.watchRivals()
}
