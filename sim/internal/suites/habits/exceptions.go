package main

import (
	"regexp"
	"slices"

	"github.com/lockchaos/simrun/sim/internal/suites/habits/compare"
	"github.com/lockchaos/simrun/sim/internal/suites/kit"
)

// exception is a difference on which simrun is right, because the habit really changes what happens.
type exception struct {
	lock, scenario string // regular expressions; "" matches all
	habits         func(habit string) bool
	gains, loses   []string // names of defects or outcomes
	moves          []string // names of defects that both sides have, at different lines
	reason         string

	// A test requires that this lock shows each name with this habit in this scenario.
	exampleLock, exampleHabit, exampleScenario string
}

// only selects one habit.
func only(name string) func(string) bool { return func(habit string) bool { return habit == name } }

var exceptions = []exception{
	{
		habits: only("slow-step"), gains: []string{"does-not-apply"}, scenario: "^odd-lease$",
		reason:      "the step and the scenario's work together outlast a fixed lease, so the lock rightly stops each holder",
		exampleLock: "plain/none", exampleHabit: "slow-step", exampleScenario: "odd-lease",
	},
	{
		lock: "plain-delete", habits: only("long-step"), gains: []string{"livelock"},
		reason:      "a client that loses its key during the step releases, and so removes the key of the next one, which is in its own step",
		exampleLock: "third/plain-delete", exampleHabit: "long-step", exampleScenario: "clock-jump",
	},
	{
		habits: only("long-step"), loses: []string{"acquire-leaves-key"}, scenario: "^cancelled-acquire$",
		reason:      "the caller's deadline allows for the step, so the late grant arrives in time; only the sweep loses that reply",
		exampleLock: "fencing/simple+no-undo+as-handler", exampleHabit: "long-step", exampleScenario: "cancelled-acquire",
	},
	{
		habits: only("consumer"), gains: []string{"long-backoff", "acquire-leaves-key"}, scenario: "^sweep-pool-",
		reason:      "the blocking commands of two threads take both connections of this workload's pool, so the lock waits for 10 s",
		exampleLock: "plain/none", exampleHabit: "consumer", exampleScenario: "sweep-pool",
	},
	{
		lock: "fails-open|enters-on-timeout", habits: kit.FailsBeforeLock, loses: []string{"fails-open"},
		reason:      "in an outage, the request fails before it reaches its lock; only the sweep hits the lock's own command",
		exampleLock: "plain/fails-open", exampleHabit: "ping-first", exampleScenario: "failed-acquire",
	},
	{
		lock: "enters-on-timeout", habits: kit.FailsBeforeLock, moves: []string{"enters-without-grant"}, scenario: "^refused-tries$",
		reason:      "no try reaches the lock while Redis refuses commands, so no acquire ends with the clean-up of a failed try",
		exampleLock: "plain/enters-on-timeout", exampleHabit: "ping-first", exampleScenario: "refused-tries",
	},
	{
		lock: "^plain-watch/", habits: kit.SendsBeforeRelease, scenario: "^redis-restart-kept$",
		loses: []string{"release-not-retried"}, moves: []string{"release-not-retried"},
		reason:      "the habit's command replaces the connection that the restart has closed, so the release's WATCH does not fail",
		exampleLock: "plain-watch/releases-once", exampleHabit: "invalidate", exampleScenario: "redis-restart-kept",
	},
}

// excuse returns the reason for which a difference is right, or "".
func excuse(listed []exception, c combination, d compare.Difference) string {
	for _, e := range listed {
		if e.covers(c, d) {
			return e.reason
		}
	}
	return ""
}

func (e exception) covers(c combination, d compare.Difference) bool {
	matches := func(pattern, text string) bool { return regexp.MustCompile(pattern).MatchString(text) }
	if !matches(e.lock, c.lock) || !matches(e.scenario, d.Scenario) || !e.habits(c.habit) {
		return false
	}
	if d.IsOfLine() && slices.Contains(e.moves, d.Name) {
		return true
	}
	if d.Gained {
		return slices.Contains(e.gains, d.Name)
	}
	return !c.sweep && slices.Contains(e.loses, d.Name) // no habit may hide a defect from the whole test
}
