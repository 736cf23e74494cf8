// Package wording holds the words and sentences that all reports share, so that
// the terminal, the page, JUnit and the pictures say the same. A cell is the result of
// one lock in one scenario.
package wording

import (
	"fmt"
	"iter"
	"slices"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/guarantee"
	"github.com/lockchaos/simrun/reports/results"
)

// Millis formats a measured duration given in milliseconds.
func Millis(v float64) string { return text.MeasuredSeconds(v / 1000) }

// ExactMillis formats a configured duration given in milliseconds.
func ExactMillis(v float64) string { return guarantee.FormatMS(v) }

// OutOf formats a part of a whole: "23 of 30".
func OutOf(n, runs int) string { return fmt.Sprintf("%s of %s", text.Number(n), text.Number(runs)) }

// Cells iterates over each lock of each scenario.
func Cells(r results.Results) iter.Seq2[results.Scenario, results.Strategy] {
	return func(yield func(results.Scenario, results.Strategy) bool) {
		for _, sc := range r.Scenarios {
			for _, s := range sc.Strategies {
				if !yield(sc, s) {
					return
				}
			}
		}
	}
}

// StrategyNames lists the locks of all scenarios in order of appearance.
func StrategyNames(r results.Results) []string { return r.Locks() }

// HasScenario reports whether there are results of the named scenario.
func HasScenario(r results.Results, name string) bool {
	return slices.ContainsFunc(r.Scenarios, func(sc results.Scenario) bool { return sc.Name == name })
}

// FindStrategy returns the named lock's cell, or nil if the lock did not run in the scenario.
func FindStrategy(sc results.Scenario, name string) *results.Strategy {
	i := slices.IndexFunc(sc.Strategies, func(s results.Strategy) bool { return s.Name == name })
	if i < 0 {
		return nil
	}
	return &sc.Strategies[i]
}

// GroupBy groups items by a key, in the order in which the keys first occur.
func GroupBy[T any, K comparable](items []T, key func(T) K) (groups [][]T) {
	place := map[K]int{}
	for _, item := range items {
		k := key(item)
		if _, seen := place[k]; !seen {
			place[k], groups = len(groups), append(groups, nil)
		}
		groups[place[k]] = append(groups[place[k]], item)
	}
	return groups
}

// Map applies f to each item.
func Map[T, U any](items []T, f func(T) U) (out []U) {
	for _, item := range items {
		out = append(out, f(item))
	}
	return out
}
