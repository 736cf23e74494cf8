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

var exceptions = []exception{}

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
