package verdict

import (
	"cmp"
	"slices"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/reports/results"
)

// Item is the result of one lock in one scenario.
type Item struct {
	Scenario string
	Origin   results.Origin
	Family   string // see [results.Scenario.Family]
	Cell     results.Strategy
}

// ItemOf returns the item of one of a scenario's cells.
func ItemOf(sc results.Scenario, cell results.Strategy) Item {
	return Item{sc.Name, sc.From(), sc.Family(), cell}
}

// ItemsOf lists the results of a lock, with an unknown one for each scenario that did not start.
func ItemsOf(r results.Results, lock string) (items []Item) {
	ran := map[string]bool{}
	for _, sc := range r.Scenarios {
		if i := slices.IndexFunc(sc.Strategies, func(s results.Strategy) bool { return s.Name == lock }); i >= 0 {
			ran[sc.Name] = true
			items = append(items, ItemOf(sc, sc.Strategies[i]))
		}
	}
	for _, n := range r.NotRun {
		if n.Strategy == lock && !ran[n.Scenario] {
			items = append(items, Item{Scenario: n.Scenario, Family: n.Scenario, Cell: results.Strategy{Name: lock, Guarantee: results.Unclear, UnknownReason: "nothing ran"}})
		}
	}
	return items
}

// TraitsOf returns what the probe has shown of a lock, or nil.
func TraitsOf(r results.Results, lock string) (t *history.Traits) {
	for _, item := range ItemsOf(r, lock) {
		t = cmp.Or(t, item.Cell.Probed)
	}
	return t
}

// LacksCauses reports whether a lock broke in older results, which name no cause.
func (i Item) LacksCauses() bool {
	return i.Cell.Guarantee == results.Broken && len(i.Cell.Explained) == 0 && len(i.Cell.Findings) == 0
}
