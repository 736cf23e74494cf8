package main

import (
	"regexp"

	"github.com/lockchaos/simrun/sim/internal/suites/habits/compare"
)

// exception is a difference on which simrun is right, because the habit really changes what happens.
type exception struct {
	lock, habit, difference string // regular expressions; "" matches all
	reason                  string
}

var exceptions = []exception{
	{
		habit: "^slow-step$", difference: "^gains does-not-apply in odd-lease$",
		reason: "the step and the scenario's work together outlast a fixed lease, so the lock rightly stops each holder",
	},
	{
		habit: "^consumer$", difference: " in sweep-pool-",
		reason: "the blocking commands of two threads take both connections of this workload's pool, so the lock waits for 10 s",
	},
	{
		lock: "fails-open", habit: "^(feature-flag|ping-first|rate-limit|request-id|worker-registry|next-stage|presence)$", difference: "^loses ",
		reason: "in an outage, the request fails before it reaches its lock; only the sweep hits the lock's own command",
	},
}

// excuse returns the reason for which a difference is right, or "".
func excuse(listed []exception, c combination, d compare.Difference) string {
	matches := func(pattern, text string) bool { return regexp.MustCompile(pattern).MatchString(text) }
	for _, e := range listed {
		if matches(e.lock, c.lock) && matches(e.habit, c.habit) && matches(e.difference, d.String()) {
			return e.reason
		}
	}
	return ""
}
