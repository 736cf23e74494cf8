package verdict

import (
	"cmp"
	_ "embed"
	"maps"
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/judge/required"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/scenarios"
)

// Shards of versions 1 and 2 count violations without their causes, and have no histories. They
// keep the rule that they were made for: a lock may do what its reference lock did. No new run
// is judged here, and oldshards.txt never changes.

// oldReferences has the line "scenario lock property…" for each reference lock of those versions.
//
//go:embed oldshards.txt
var oldReferences string

func (c *Cell) isOld() bool { return c.Judged == 0 && (len(c.Breaches) > 0 || c.Aborted > 0) }

// oldViolations returns what a reference lock violated in the cell's scenario, if that is known.
func (c *Cell) oldViolations(lock string) (properties []string, known bool) {
	for line := range strings.Lines(oldReferences) {
		if words := strings.Fields(line); c.Scenario.File == "" && words[0] == c.Scenario.Name && words[1] == lock {
			return words[2:], true
		}
	}
	return nil, false
}

func (c *Cell) judgeOld(r *results.Strategy, expected map[string]scenarios.Expectation) (unsure string) {
	tolerated, known := c.oldViolations(cmp.Or(r.HeldTo, r.Name))
	if r.HeldTo != "" {
		if c.Renewing == 0 || (c.Forced > 0 && c.Forced == c.Aborted) {
			delete(expected, check.Aborted)
		}
		if known {
			for _, name := range c.oldExcuses(r, tolerated) {
				tolerated = append(tolerated, name)
				delete(expected, name)
			}
		}
	}
	unsure = c.judgeExpectations(r, expected)
	for _, name := range slices.SortedFunc(maps.Keys(c.Breaches), check.Compare) {
		if known && expected[name] == "" && !slices.Contains(tolerated, name) {
			r.Mismatches = append(r.Mismatches, c.mismatch(name, scenarios.None, c.Proof[name]))
		}
	}
	return unsure
}

// oldExcuses lists the further properties that a lock may violate, given those of its reference.
func (c *Cell) oldExcuses(r *results.Strategy, ofReference []string) (excused []string) {
	outstays, corrupts := []string{"overlap", "late-notice", "starved"}, []string{"stale-write", "lost-update"}
	violates := func(names ...string) bool {
		return slices.ContainsFunc(names, func(name string) bool { return slices.Contains(ofReference, name) })
	}
	limited := violates(outstays...) || violates(corrupts...)
	cutShort := c.Renewing == 0 && c.CutShort > 0 && c.CutShort == c.Outstayed
	if !limited && !cutShort {
		return nil
	}
	excused = outstays
	fenceHolds := r.HeldTo == "fenced" && !violates("old-fence")
	unwarned := c.Unwarned > 0 && c.Unwarned == c.Stale
	if violates(corrupts...) || (unwarned && !fenceHolds) {
		excused = append(excused, corrupts...)
	}
	mute := r.HeldTo == "naive" || r.HeldTo == "token"
	if limited && mute {
		excused = append(excused, check.IgnoredLoss)
	}
	if mute && r.Missed() == required.LongLease {
		excused = append(excused, "orphan")
	}
	if ofFenced, _ := c.oldViolations("fenced"); limited && slices.Contains(ofFenced, "old-fence") {
		excused = append(excused, "old-fence")
	}
	return excused
}
