package verdict

import (
	"testing"

	"github.com/lockchaos/simrun/internal/judge/check"
)

func TestWrongDataIsShownByALostUpdate(t *testing.T) {
	stale := check.Violation{Property: "stale-write", Events: []int{3, 7}}
	lost := check.Violation{Property: "lost-update", Events: []int{5, 7, 9}}
	c := Cell{Sum: NewSum()}
	c.Add(NewRun(2, check.Report{Violations: []check.Violation{stale, lost}}))
	if got := c.withDamage("stale-write"); got != "stale-write" {
		t.Errorf("%s replaces the write that caused it", got)
	}
	c.Add(NewRun(1, check.Report{Violations: []check.Violation{stale}}))
	if got := c.withDamage("stale-write"); got != "lost-update" {
		t.Errorf("a %s that cost nothing is shown", got)
	}
	c.Add(NewRun(3, check.Report{Violations: []check.Violation{lost}}))
	if got := c.HarmRuns[check.WrongData]; got != 3 {
		t.Errorf("wrong data in %d runs, want 3", got)
	}
}
