package wording

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/reports/results"
)

// WorstHarm returns the most severe property that a lock violated at any value.
func WorstHarm(l results.MarginLock) string {
	worst := ""
	for _, p := range l.Points {
		if p.Harm != "" && (worst == "" || check.Compare(p.Harm, worst) < 0) {
			worst = p.Harm
		}
	}
	return worst
}

// RollbackText says where a lock rolls work back although it holds, or returns "".
func RollbackText(p results.MarginParameter, l results.MarginLock) string {
	return costText("rolls work back", p, l, func(m results.MarginPoint) bool { return m.AbortedRuns > 0 })
}

// LeftKeyText says where a fault keeps a lock from releasing its key although it holds, or returns "".
func LeftKeyText(p results.MarginParameter, l results.MarginLock) string {
	return costText("the fault can leave the key behind until it expires,", p, l, func(m results.MarginPoint) bool { return m.LeavesKey })
}

func costText(cost string, p results.MarginParameter, l results.MarginLock, has func(results.MarginPoint) bool) string {
	points := slices.DeleteFunc(slices.Clone(l.Points), func(m results.MarginPoint) bool { return !has(m) || m.IsBroken() })
	if len(points) == 0 {
		return ""
	}
	where := "at " + ValueText(p, points[0].Values[0])
	if len(points) > 1 {
		where = "between " + ValueText(p, points[0].Values[0]) + " and " + ValueText(p, points[len(points)-1].Values[0])
	}
	return cost + " " + where
}

// MomentsText says when the faults of a margin come, or returns "".
func MomentsText(m results.Margin) string {
	if len(m.Moments) == 0 {
		return ""
	}
	return "The " + strings.Join(slices.Compact(slices.Clone(m.Moments)), "; the ") + "."
}

// SafeCaveat says what a safe value does not cover.
func SafeCaveat(m results.Margin) string {
	switch {
	case m.AnyMoment:
		return "a safe value has passed every moment of a hold; another kind of fault can break the lock sooner"
	case len(m.Moments) > 0:
		return "a value is safe only at these moments; to try every moment, give the fault `on: entered`, and do not set its moment"
	}
	return "a value is safe in this scenario only; a further fault can break the lock sooner"
}

// ParameterText names a parameter and says what it means.
func ParameterText(p results.MarginParameter) string {
	if p.Means == "" {
		return p.Name
	}
	return p.Name + " (" + p.Means + ")"
}

// ValueText formats a value of a parameter.
func ValueText(p results.MarginParameter, v float64) string {
	if p.Unit == "ms" {
		return ExactMillis(v)
	}
	return strconv.FormatFloat(v, 'f', -1, 64)
}

// BoundaryText says where the first failure of a lock was seen.
func BoundaryText(p results.MarginParameter, b results.Boundary) string {
	switch {
	case b.Breaks == nil && b.Holds == nil:
		return "?"
	case b.Breaks == nil && *b.Holds < p.To:
		return "none up to " + ValueText(p, *b.Holds) + ", ? beyond"
	case b.Breaks == nil:
		return "none"
	case b.Holds == nil && *b.Breaks == p.From:
		return "from the start"
	case b.Below:
		return "at " + ValueText(p, *b.Breaks) + " and below"
	default:
		return "at " + ValueText(p, *b.Breaks)
	}
}

// SafeText says which values a lock can be trusted with.
func SafeText(p results.MarginParameter, b results.Boundary) string {
	switch {
	case b.Safe != nil && b.Below:
		return "from " + ValueText(p, *b.Safe)
	case b.Safe != nil:
		return "up to " + ValueText(p, *b.Safe)
	case b.Holds == nil && b.Breaks != nil:
		return "nowhere"
	case b.Holds != nil && b.Breaks == nil && *b.Holds == p.To:
		return "wherever tried"
	}
	return "?"
}

// Wide reports whether an interrupt, or too little evidence, left a boundary far from exact.
func Wide(p results.MarginParameter, a, b float64) bool {
	gap := max(a-b, b-a)
	return gap > (p.To-p.From)/50 && (p.Unit != "" || gap > 1)
}

// DipText says that fewer runs broke at a harsher value.
func DipText(p results.MarginParameter, d results.Dip) string {
	at := func(m results.MarginPoint) string {
		return fmt.Sprintf("%s runs at %s", OutOf(m.BrokenRuns, m.Runs), ValueText(p, m.Values[0]))
	}
	return "breaks less often at a harsher value: " + at(d.Peak) + ", but " + at(d.Low)
}
