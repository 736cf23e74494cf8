package probe

import (
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
)

// This file recognizes a lock with several keys, of which none shows the holder.

// findUnwatched returns those keys, or nil. It needs the results of [prober.findKey].
func (f *findings) findUnwatched() *history.UnwatchedKeys {
	calm := f.calm.run.Survey.Requests
	usesGivenKey := f.Key == "" && f.calm.keyed
	showsNoHolder := !f.calm.keyed && len(f.calm.run.Survey.Keys) == 0 && f.strategy.Serve == nil && f.strategy.Holders == nil && f.strategy.Permits <= 1
	if f.strategy.Claim && showsNoHolder && !f.calm.live && !overlaps(f.calm.run) {
		return &history.UnwatchedKeys{Keys: []string{}, OfClaim: true}
	}
	if usesGivenKey || f.declaresKeys() || f.calm.live || calm == nil || calm.IsSpec {
		return nil
	}
	if keys := f.keysOfRequests(); keys != nil {
		return &history.UnwatchedKeys{Keys: markGiven(keys), PerRequest: true}
	}
	if f.Key == "" && len(f.heldKeys) > 1 {
		return &history.UnwatchedKeys{Keys: markGiven(f.heldKeys)}
	}
	return nil
}

// keysOfRequests returns the keys of two requests of one client, if they differ.
func (f *findings) keysOfRequests() []string {
	calm := f.calm.run.Survey
	candidates := keysWith(calm.Keys, calm.Requests.IsContested)
	if f.Key != "" {
		candidates = []string{f.RawKey()}
	}
	if len(candidates) == 0 {
		return nil
	}
	alone := f.run("clients: 1\nsections: 3\nwork: 10ms\nwait: 1s\nlimit: 10s\nclient: {attempts: 1}").Survey.Requests
	if alone == nil {
		return nil
	}
	for _, key := range candidates {
		// If a rival uses the next key while it waits, these are the tickets of one lock.
		if next := alone.Successor(key); next != "" && !slices.Contains(calm.Requests.Names(), next) {
			return []string{key, next}
		}
	}
	return nil
}

func markGiven(keys []string) (marked []string) {
	for _, key := range keys {
		marked = append(marked, strings.ReplaceAll(history.KeyText(key), engine.VirtualKey, history.GivenKey))
	}
	return marked
}
