package wording

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/history/cause"
	"github.com/lockchaos/simrun/internal/history/check"
	"github.com/lockchaos/simrun/internal/history/story"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/reports/results"
)

// Heading is the title of one part of a to-do list.
type Heading string

// The parts of a to-do list. Only the broken cells under Fix fail a test.
const (
	Fix       Heading = "Fix these"
	Undecided Heading = "Unknown"
	Improve   Heading = "A stronger lock avoids these"
	Limits    Heading = "No lease avoids these"
	Expected  Heading = "Broken, as the scenario expects"
	Holds     Heading = "Holds"
	Skipped   Heading = "Does not apply"
)

// Group is one part of a to-do list, with the worst harm first.
type Group struct {
	Heading Heading
	Items   []Item
}

// Todo sorts the results of a lock by what its owner should do. It leaves out empty groups.
func Todo(r results.Results, lock string) (groups []Group) {
	items := itemsOf(r, lock)
	slices.SortStableFunc(items, func(a, b Item) int { return Rank(TodoHarm(a.Cell)) - Rank(TodoHarm(b.Cell)) })
	for _, h := range []Heading{Fix, Undecided, Improve, Limits, Expected, Holds, Skipped} {
		if under := slices.DeleteFunc(slices.Clone(items), func(i Item) bool { return HeadingOf(i.Cell) != h }); len(under) > 0 {
			groups = append(groups, Group{h, under})
		}
	}
	return groups
}

// Row holds the scenarios of a group that have the same harm and the same advice.
type Row struct {
	Harm      check.Harm
	Advice    string // or the reason for a result without evidence
	Scenarios []string
}

// Rows joins the items of a group into rows.
func (g Group) Rows() []Row {
	alike := GroupBy(g.Items, func(i Item) string { return string(TodoHarm(i.Cell)) + ": " + todoAdvice(i.Cell) })
	return Map(alike, func(items []Item) Row {
		return Row{TodoHarm(items[0].Cell), todoAdvice(items[0].Cell), ScenariosOf(items)}
	})
}

func todoAdvice(s results.Strategy) string {
	switch TodoHarm(s) {
	case check.OK:
		return ""
	case Unknown:
		return s.UnknownReason
	case NotApplicable:
		return s.NotApplicable
	case check.OtherFlaw:
		flaw := s.Harm
		if f := s.FirstViolation; f != nil {
			flaw = f.Property
		}
		return strings.TrimSuffix(flaw+": "+RemedyText(s), ": ")
	}
	return RemedyText(s)
}

// TodoHarm returns the harm that a to-do list shows for a cell. For a failed cell it is the harm
// of the violation to fix, because the scenario may accept a worse one.
func TodoHarm(s results.Strategy) check.Harm {
	if HeadingOf(s) == Fix && s.FirstViolation != nil {
		return check.HarmOf(s.FirstViolation.Property)
	}
	return HarmOf(s)
}

// LongLeaseText warns that the lock's long lease kept scenarios from testing it; "" if it did not.
func LongLeaseText(r results.Results, lock string) string {
	missed := slices.DeleteFunc(itemsOf(r, lock), func(i Item) bool { return i.Cell.Missed() != story.LongLease })
	if len(missed) == 0 {
		return ""
	}
	lease := "Env.Lease"
	if r.Setup != nil && r.Setup.Worker != "" {
		lease = "the request's lease_ms"
	}
	return "the lock's lease is too long for " + text.Count(len(missed), "scenario") + ", so mistakes may be hidden; pass " + lease + " to the lock"
}

// HeadingOf returns the part of the to-do list that a cell belongs to.
func HeadingOf(s results.Strategy) Heading {
	switch {
	case s.Guarantee == results.Holds:
		return Holds
	case s.Guarantee == results.NotApplicable:
		return Skipped
	case s.Guarantee != results.Broken:
		return Undecided
	case Fails(s):
		return Fix
	case s.AvoidableBy != "":
		return Improve
	case s.Inherent != "":
		return Limits
	}
	return Expected
}

// designs describe the reference locks without naming Redis.
var designs = map[string]string{
	"token":    "a lease with an owner and an expiry",
	"watchdog": "a renewed lease",
	"capped":   "a lease with a limit on renewals",
	"guarded":  "a lease that the client times too",
	"fenced":   "a lease with a fencing token",
	"redlock":  "a lease on a majority of servers",
}

// recommend names a reference lock as a remedy for a cell. A Redis lock cannot replace a lock
// with its own server, so that cell gets the design instead.
func recommend(s results.Strategy, lock string) string {
	if s.OwnServer {
		return cmp.Or(designs[lock], lock)
	}
	return lock
}

// RemedyText says how to avoid a broken lock's harm, or why there is no such advice.
// It returns "" for a lock without a violation.
func RemedyText(s results.Strategy) string {
	alone := results.Results{Scenarios: []results.Scenario{{Strategies: []results.Strategy{s}}}}
	if defects := verdict.Defects(alone); len(defects) > 0 {
		// The first cause of a violation comes first in time.
		for _, why := range defects[0].Proof.Causes {
			if i := slices.IndexFunc(defects, func(d results.Defect) bool { return d.Name == why.Name && d.Fails == defects[0].Fails }); i >= 0 {
				return why.Name + ": " + defects[i].Repair
			}
		}
	}
	if len(s.Explained) > 0 && len(s.Explained[0].Causes) > 0 && len(s.Violations) > 0 {
		causes := s.Explained[0].Causes
		limit, _ := cause.Lookup(causes[len(causes)-1].Name)
		if s.Inherent == results.InherentButFenced {
			limit.Repair = Relief(s)
		}
		return causes[0].Name + " is a limit of leases: " + limit.Repair
	}
	// Older results do not name causes.
	if s.AvoidableBy != "" {
		return recommend(s, s.AvoidableBy) + " avoids this"
	}
	if relief := Relief(s); relief != "" {
		return "no lease is safe here, but " + relief
	}
	if s.Inherent != "" {
		return "every reference lock breaks here"
	}
	if s.Guarantee == results.Broken && len(s.Violations) > 0 {
		return "it is not known whether another lock avoids this"
	}
	return ""
}

// Relief says what lessens a harm that no lease avoids; "" if nothing does. It rewords the
// phrases of results.json, which stay as they are because scripts may compare them.
func Relief(s results.Strategy) string {
	var lock, property string
	switch _, err := fmt.Sscanf(s.Inherent, "inherent to leases, but %s keeps it to %s", &lock, &property); {
	case err == nil && HarmOf(s) == check.WrongData:
		return recommend(s, lock) + " writes no wrong data"
	case err == nil:
		return recommend(s, lock) + " does less harm"
	case s.Inherent == results.InherentInLeases:
		return "a fencing token protects the data"
	case s.Inherent == results.InherentButFenced:
		return "its fencing token protects the data"
	}
	return ""
}
