package livemode

import (
	"context"
	"math"
	"slices"
	"time"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/world/live"
)

const (
	// usualRun is the real time that a first run should take. The probe takes as long.
	usualRun = 75 * time.Second
	// shortestLease is the shortest real lease of a faster run.
	shortestLease = 3 * time.Second
	// longestPoll is the longest pause of a waiter in the scenario's time: half the bound of stuck.
	longestPoll = 2500 * time.Millisecond
	// maxClients bounds the clients of a built-in scenario, because simrun looks at the key for each poll.
	maxClients = 12
)

// length estimates how long a run of a sound lock takes, in the scenario's time.
func length(s *scenarios.Scenario) time.Duration {
	sections, threads := time.Duration(s.Sections), time.Duration(len(s.ThreadNames()))
	total := sections * (threads*(s.Work.Min+s.Work.Max)/2 + s.Think.Max + s.Client.AskEvery)
	var hindered time.Duration
	for _, f := range s.Faults {
		lasts := f.For.Max
		if f.Until != "" {
			lasts = min(lasts, s.Lease)
		}
		if f.At != nil {
			lasts += f.At.Max
		}
		hindered = max(hindered, lasts, s.Lease)
	}
	return min(total+hindered, s.Limit) + live.Aftermath(s)
}

// limited returns the scenario with a limit that a stuck run reaches in reasonable time. A built-in
// scenario also loses its crowd, and a long fault ends soon after it has starved the waiters.
func limited(s *scenarios.Scenario) *scenarios.Scenario {
	short := *s
	if s.FitToLock {
		if s.Clients > maxClients {
			short.Clients, short.MinSections = maxClients, s.MinSections*maxClients/s.Clients
		}
		enough := s.Bound("starved") + s.Lease
		short.Faults = slices.Clone(s.Faults)
		for i, f := range short.Faults {
			if f.Until == "" && f.For.Min > 2*enough {
				short.Faults[i].For = chaos.Range{Min: enough, Max: enough}
			}
		}
	}
	short.Limit = min(s.Limit, length(&short)+3*max(s.Lease, min(s.Wait, 30*time.Second)))
	return &short
}

// scaleFor returns the lowest scale at which a run ends within the real time d, or else the highest
// that keeps the lease long enough. The lease stays a whole number of seconds, because many locks
// round it.
func scaleFor(s *scenarios.Scenario, d time.Duration) (scale float64, fits bool) {
	scale = 1
	for n := time.Duration(2); length(s) > time.Duration(scale)*d; n++ {
		if s.Lease/n < shortestLease {
			return scale, false
		}
		if s.Lease%(n*time.Second) == 0 {
			scale = float64(n)
		}
	}
	return scale, true
}

// firstScale returns the scale of a scenario's first run, if the real time left is enough for one.
func (l shape) firstScale(s *scenarios.Scenario, left time.Duration) (scale float64, fits bool) {
	left -= left / 10 // the length is an estimate
	if !l.scales {
		return 1, length(s) <= left
	}
	least, fits := scaleFor(s, left)
	wanted := usualRun
	if l.poll > 0 {
		wanted = max(wanted, time.Duration(float64(length(s))*float64(l.poll)/float64(longestPoll)))
	}
	scale, _ = scaleFor(s, wanted)
	return max(scale, least), fits
}

// timeLeft returns the real time until ctx ends.
func timeLeft(ctx context.Context) time.Duration {
	if end, ok := ctx.Deadline(); ok {
		return time.Until(end)
	}
	return math.MaxInt64 >> 16 // more than a day, and safe to multiply by a scale
}
