// Package shrink finds the smallest scenario that still fails.
//
// The result is deterministic, takes few runs, and reads as if a person had written it. The caller
// runs the scenarios. Packages scenarios and chaos say which keys are optional.
package shrink

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"sort"
	"time"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/scenarios"
)

// maxCalls limits the scenarios to try. A built-in scenario takes 15 to 60.
const maxCalls = 250

// Minimize makes a failing scenario as small as it can. It leaves out faults, clients, sections,
// servers and settings, then shortens and rounds the remaining times. The result still fails, and
// has no story and no expectations. If s does not fail, Minimize returns s.
//
// fails runs a scenario, and should give the same answer each time. When ctx ends, Minimize
// returns the smallest scenario so far.
func Minimize(ctx context.Context, s *scenarios.Scenario, fails func(context.Context, *scenarios.Scenario) bool) *scenarios.Scenario {
	m := &search{ctx: ctx, fails: fails, best: s, tried: map[string]bool{}}
	m.try(s.Draft().Without("source", "story", "happens", "expect"))
	for before := s; before != m.best && ctx.Err() == nil; { // one removal may allow another
		before = m.best
		m.leaveOut()
		m.simplifyFaults()
		lower(m.best.Servers, m.key("servers"))
		lower(m.best.Clients, m.key("clients"))
		lower(m.best.Sections, m.key("sections"))
		m.shortenTimes()
	}
	return m.best
}

// search looks for smaller and smaller scenarios.
type search struct {
	ctx   context.Context
	fails func(context.Context, *scenarios.Scenario) bool
	best  *scenarios.Scenario
	tried map[string]bool // by YAML
}

// try makes a draft the best scenario if it is valid, new, and fails.
func (m *search) try(d scenarios.Draft) bool {
	next, err := d.Scenario()
	if err != nil {
		return false
	}
	text := scenarios.Format(next)
	if m.ctx.Err() != nil || m.tried[text] || len(m.tried) == maxCalls {
		return false
	}
	m.tried[text] = true
	if !m.fails(m.ctx, next) || m.ctx.Err() != nil {
		return false
	}
	m.best = next
	return true
}

// setter tries the best scenario with another value of one key.
type setter func(value any) bool

func (m *search) key(name string) setter {
	return func(value any) bool { return m.try(m.best.Draft().With(name, value)) }
}

func (m *search) param(fault int, name string) setter {
	return func(value any) bool { return m.tryFault(fault, m.params(fault).With(name, value)) }
}

func (m *search) params(fault int) scenarios.Draft { return m.best.Draft().Faults()[fault].Params }

func (m *search) tryFault(fault int, params scenarios.Draft) bool {
	faults := m.best.Draft().Faults()
	faults[fault].Params = params
	return m.key("faults")(faults)
}

// leaveOut leaves out faults, and then settings.
func (m *search) leaveOut() {
	thin(func() int { return len(m.best.Faults) }, func(from, to int) bool {
		return m.key("faults")(slices.Delete(m.best.Draft().Faults(), from, to))
	})
	thin(func() int { return len(m.optional()) }, func(from, to int) bool {
		return m.try(m.best.Draft().Without(m.optional()[from:to]...))
	})
}

// optional lists the settings to leave out. Counts stay, because their defaults may be higher.
func (m *search) optional() []string {
	return slices.DeleteFunc(scenarios.Settings(m.best), func(name string) bool {
		return slices.Contains([]string{"clients", "servers", "sections", "faults"}, name)
	})
}

// thin removes as much of a list as it can: all, then halves, and so on down to single entries. This
// is delta debugging without the step that keeps only a subset, which rarely succeeds.
func thin(length func() int, remove func(from, to int) bool) {
	for size := length(); size > 0; size /= 2 {
		for from := 0; from < length(); {
			if !remove(from, min(from+size, length())) {
				from += size
			}
		}
	}
}

// simplifyFaults leaves out the optional keys of each fault: all at once, or else group by group.
// The simplest fault hits the first client that enters.
func (m *search) simplifyFaults() {
	for i, f := range m.best.Faults {
		groups := [][]string{{"every", "nth"}, {"server"}, {"client"}, {"until", "plus"}, {"command", "script"}, {"at", "on", "command", "script"}}
		for _, param := range f.Spec.Params {
			if !param.Required {
				groups = append(groups, []string{param.Name})
			}
		}
		without := func(keys []string) bool {
			params := m.params(i).Without(keys...)
			if slices.Contains(keys, "on") {
				params = params.With("on", "entered")
			}
			return m.tryFault(i, params)
		}
		if !without(slices.Concat(groups...)) {
			for _, keys := range groups {
				without(keys)
			}
		}
	}
}

// lower lowers a count. 1 and 2 are the likely results, so it tries them first.
func lower(now int, set setter) {
	if now > 1 && !set(1) && now > 2 && !set(2) {
		sort.Search(now-3, func(i int) bool { return set(3 + i) })
	}
}

// shortenTimes gives each range one value, and each time and attribute the lowest round value.
func (m *search) shortenTimes() {
	for i, p := range m.best.Faults {
		shorten(p.After, m.param(i, "after"))
		if p.At != nil {
			shorten(*p.At, m.param(i, "at"))
		}
		shorten(p.For, m.param(i, "for"))
		for _, name := range slices.Sorted(maps.Keys(p.Args.Durations)) {
			d := p.Args.Durations[name]
			roundest(d, roundTimes(d.Abs()), m.param(i, name))
		}
		for _, name := range slices.Sorted(maps.Keys(p.Args.Attributes)) {
			roundest(p.Args.Attributes[name], oneTwoFive[int64](1, 1e9), m.param(i, "attributes."+name))
		}
	}
	s, ranges := m.best.Draft(), []chaos.Range{m.best.Work, m.best.Think, m.best.Rollback, m.best.Network}
	for i, name := range []string{"work", "think", "rollback", "network"} {
		if s.Get(name) != nil { // a default needs no line in the file
			shorten(ranges[i], m.key(name))
		}
	}
}

// shorten replaces a range by the shortest round time, or else by one of its ends.
func shorten(now chaos.Range, set setter) {
	if !roundest(now.Max, roundTimes(now.Max), set) && now.Min < now.Max && !set(now.Max) {
		set(now.Min)
	}
}

// roundest replaces a number by the lowest round one that still fails, or else rounds it up. The
// number keeps its sign. roundest reports whether it changed the number.
func roundest[T ~int64](now T, round []T, set setter) bool {
	sign := T(cmp.Compare(now, 0))
	next, isRound := slices.BinarySearch(round, sign*now)
	try := func(i int) bool { return set(sign * round[i]) }
	if next > 0 && (try(0) || 1+sort.Search(next-1, func(i int) bool { return try(1 + i) }) < next) {
		return true
	}
	return !isRound && next < len(round) && try(next)
}

// roundTimes lists the times to choose from. Seconds never become a fraction of a second.
func roundTimes(now time.Duration) (all []time.Duration) {
	if now < time.Second {
		return oneTwoFive(time.Microsecond, time.Second)
	}
	for _, n := range []time.Duration{0, 1, 2, 3, 5, 10, 15, 20, 30, 40, 50, 60, 90, 120, 180, 300, 600, 900, 1200, 1800, 3600, 2 * 3600, 6 * 3600, 24 * 3600} {
		all = append(all, n*time.Second)
	}
	return all
}

// oneTwoFive returns 0 and the series 1, 2, 5, 10, 20, … between two powers of ten.
func oneTwoFive[T ~int64](first, last T) []T {
	all := []T{0}
	for unit := first; unit < last; unit *= 10 {
		all = append(all, unit, 2*unit, 5*unit)
	}
	return append(all, last)
}
