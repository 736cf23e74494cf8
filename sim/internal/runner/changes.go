package runner

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"time"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/judge/required"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/scenarios"
)

// Changes are what the command line changes in a scenario. A zero field changes nothing.
type Changes struct {
	Lease    time.Duration
	Work     chaos.Range
	Renew    time.Duration // default: the same share of the lease as before
	Cap      int
	CapTime  time.Duration // replaces Cap by the most renewals that end a hold within this time
	NoFaults bool
	Set      []Setting // a scenario ignores those that it lacks

	FixedLeases []string // a clause for each lock that ignores Lease: "the lease of a.yaml stays 10 s"
}

// ErrShortCap means that [Changes].CapTime leaves no room for one renewal.
var ErrShortCap = errors.New("the cap is too short for one renewal")

// Apply returns the changed scenario. It drops the story and built-in expectations, because they follow
// from the original numbers. The user's own expectations stay. A scenario that already has these numbers stays as it is.
func (c Changes) Apply(in Input) (Input, error) {
	old, set, err := withSettings(in, c.Set)
	if err != nil {
		return in, err
	}
	c.Lease, c.Work = cmp.Or(c.Lease, old.Lease), cmp.Or(c.Work, old.Work)
	c.Renew, c.Cap = cmp.Or(c.Renew, scaled(old.Renew, c.Lease, old.Lease)), cmp.Or(c.Cap, old.Cap)
	if c.CapTime > 0 {
		if c.Cap = scenarios.RenewalsWithin(c.CapTime, c.Renew); c.Cap < 1 {
			return in, fmt.Errorf("%w: with a renewal every %s, the least is %s", ErrShortCap, text.Duration(c.Renew), text.Duration(2*c.Renew))
		}
	}
	flags, words := c.describe(old)
	choosesMoment := slices.ContainsFunc(set, func(s Setting) bool { return IsMoment(s.Name) })
	library := old.Library
	library.AnyMoment = library.AnyMoment && !choosesMoment
	if flags == "" && (len(set) == 0 || verdict.Digest(old) == verdict.Digest(in.Scenario)) {
		in.Scenario = new(*in.Scenario)
		in.Scenario.Library = library
		return in, nil
	}
	for _, s := range set {
		flags, words = flags+" -set "+text.Quote(s.String()), append(words, s.String())
	}
	changed := text.List(words)
	if c.Lease != old.Lease && len(c.FixedLeases) > 0 {
		changed += ", but " + text.List(c.FixedLeases)
	}
	s, err := scenarios.Changed(old, func(s *scenarios.Scenario) {
		s.Summary = "Changed to " + changed + "."
		c.edit(s, old, len(set) > 0)
	})
	if err == nil && len(set) > 0 { // a value that the user has set does not move with the work
		s, _, err = withSettings(Input{Scenario: s, Source: []byte(scenarios.Format(s))}, set)
	}
	if err != nil {
		return in, err
	}
	s.File, s.Origin, s.Library = old.File, old.Origin, library
	return Input{Scenario: s, Source: []byte(scenarios.Format(s)), Flags: in.Flags + flags}.AtAnyMoment()
}

// edit makes the changes in s, a copy of old. hasSettings says that -set has changed old.
func (c Changes) edit(s, old *scenarios.Scenario, hasSettings bool) {
	s.Story = ""
	if old.Origin != scenarios.FromFile {
		s.Expect = nil
	}
	if c.NoFaults {
		s.Faults, s.Happens = nil, nil
		keepsNumbers := c.Lease == old.Lease && c.Work == old.Work && !c.changesCap(old)
		s.FitToLock = old.FitToLock && keepsNumbers // so that only the faults differ
	}
	if c.Lease != s.Lease || c.Work != s.Work || hasSettings {
		c.retime(s)
	}
	if c.changesCap(old) {
		// That no work finishes under the user's cap is an answer.
		s.Happens = slices.DeleteFunc(required.WithAnyNumbers(s.Happens, len(s.Faults) > 0), func(fact string) bool { return fact == "finished" })
	}
	s.Renew, s.Cap = c.Renew, c.Cap
	if isGate := len(s.Expect) > 0; isGate { // no flag may loosen what it asks for
		s.Bounds = c.boundsOfGate(*old)
		if !c.NoFaults {
			s.Happens = old.Happens
		}
	}
}

// boundsOfGate returns the bounds of a scenario for the changed numbers. One that the scenario implies by its lease does
// not shrink with it, because the faults keep their lengths.
func (c Changes) boundsOfGate(sc scenarios.Scenario) map[string]time.Duration {
	bounds := map[string]time.Duration{}
	sc.Work = c.Work
	for _, p := range check.Properties {
		if p.BoundLeases > 0 && c.Lease < sc.Lease {
			bounds[p.Name] = sc.Bound(p.Name)
		}
	}
	maps.Copy(bounds, sc.Bounds)
	return bounds
}

// changesCap reports whether the user has set the number of renewals, or the time between them.
func (c Changes) changesCap(s *scenarios.Scenario) bool {
	return c.Cap != s.Cap || c.Renew != scaled(s.Renew, c.Lease, s.Lease)
}

// describe returns what differs from a scenario, as flags and in words.
func (c Changes) describe(s *scenarios.Scenario) (flags string, words []string) {
	if c.Lease != s.Lease {
		flags += " -lease " + text.Quote(c.Lease.String())
		words = append(words, "a lease of "+text.Duration(c.Lease))
	}
	if c.Work != s.Work {
		flags, words = flags+WorkFlag(c.Work), append(words, "work of "+rangeText(c.Work))
	}
	if c.Renew != scaled(s.Renew, c.Lease, s.Lease) {
		flags += " -renew " + text.Quote(c.Renew.String())
		words = append(words, "a renewal every "+text.Duration(c.Renew))
	}
	if c.Cap != s.Cap {
		flags += " -cap " + strconv.Itoa(c.Cap)
		words = append(words, "a cap of "+text.Count(c.Cap, "renewal"))
	}
	if c.NoFaults && len(s.Faults) > 0 {
		flags += " -faults none"
		words = append(words, "no faults")
	}
	return flags, words
}

// WorkFlag returns the flag that sets the work, for [Input].Flags.
func WorkFlag(work chaos.Range) string { return " -work " + text.Quote(rangeValue(work)) }

func rangeValue(r chaos.Range) string {
	if r.Max > r.Min {
		return r.Min.String() + ".." + r.Max.String()
	}
	return r.Min.String()
}

func rangeText(r chaos.Range) string {
	if r.Max > r.Min {
		return text.Duration(r.Min) + " to " + text.Duration(r.Max)
	}
	return text.Duration(r.Min)
}

// retime sets the lease and the work, and adapts what depends on them. Faults keep their length.
func (c Changes) retime(s *scenarios.Scenario) {
	s.Client.Extend = scaled(s.Client.Extend, c.Lease, s.Lease)
	s.Limit = 0 // derived again
	s.Bounds[starved] = c.patience(*s)
	s.Happens = required.WithAnyNumbers(s.Happens, len(s.Faults) > 0)
	for i, f := range s.Faults {
		// A fault that is aimed at a holder must not come after the shorter work has ended.
		if f.On == string(history.Entered) && f.After.Max <= s.Work.Max && c.Work.Min < s.Work.Min {
			s.Faults[i].After = chaos.Range{
				Min: scaled(f.After.Min, c.Work.Min, s.Work.Min),
				Max: scaled(f.After.Max, c.Work.Min, s.Work.Min),
			}
		}
	}
	s.Lease, s.Work = c.Lease, c.Work
}

const starved = "starved"

// patience returns how long a client may wait. Neither a shorter lease nor the others' longer work
// may make a sound lock seem to starve it.
func (c Changes) patience(s scenarios.Scenario) time.Duration {
	s.Lease = max(s.Lease, c.Lease)
	ofOthers := (len(s.ThreadNames()) - 1) * s.Sections
	return s.Bound(starved) + time.Duration(ofOthers)*max(c.Work.Max-s.Work.Max, 0)
}

// scaled returns d × now ÷ before.
func scaled(d, now, before time.Duration) time.Duration {
	if now == before {
		return d
	}
	return time.Duration(float64(d) * float64(now) / float64(before)).Round(time.Microsecond)
}
