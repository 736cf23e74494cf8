// Package moment takes the moments of a fault from a lock's own history.
//
// A [Staging] sets up one hold. Its run without the fault gives a [Hold], which lists the points at which the fault can
// begin. A [Moment] is one of those. It is written as a seed, so each run has an ordinary replay command.
package moment

import (
	"time"

	"github.com/lockchaos/simrun/internal/base/text"
)

// Kind says which hold a fault hits.
type Kind int

// The kinds. In all but AsWritten, the holder has no company until its key is gone. Seeds store their numbers.
const (
	First      Kind = iota + 1
	Patient         // like First, but Env.Redis has no timeout for replies, as the user's own client may have none
	AfterRest       // the holder has had the lock before, and has then rested for the staging's time
	AfterWait       // another client has the lock for that time
	OtherWork       // the work takes that time
	BeforeNext      // the holder asks again, that time after it has left
	AsWritten       // the hold that the fault's trigger names, among the scenario's own clients and other faults
	Nested          // the holder enters once more during its work
	lastKind   = Nested
)

// Staging is all that decides a run until its fault begins.
type Staging struct {
	Kind  Kind
	Fault int // the index of the fault among those with `after: any`
	Parts int // the time that the kind needs, in [LeaseParts]
	Draw  int // chooses the random numbers

	After   int  // so many holds of the holder come before all that the kind says
	IsBrief bool // they have the shortest work, and otherwise [LongWork]
}

// The bounds of the fields, as a seed has room for them.
const (
	LeaseParts = 10_000
	MaxParts   = 100*LeaseParts - 1
	MaxFaults  = 10
	MaxAfter   = 50
	maxKinds   = 10
	maxDraws   = 100
	maxPoints  = 1000
)

// Time returns the staging's time.
func (s Staging) Time(lease time.Duration) time.Duration {
	return time.Duration(float64(lease) * float64(s.Parts) / LeaseParts).Truncate(time.Microsecond)
}

// EarlierHolds returns how often the holder has had the lock before the staged hold.
func (s Staging) EarlierHolds() int {
	if s.Kind == AfterRest {
		return s.After + 1
	}
	return s.After
}

// LongWork returns the work of each hold that [Staging].After counts. More leases would mostly repeat the renewals.
func LongWork(work, lease time.Duration) time.Duration { return min(work, 3*lease) }

// PartsOf is the inverse of [Staging.Time]. It rounds down.
func PartsOf(d, lease time.Duration) int {
	return int(min(max(float64(d)/float64(lease)*LeaseParts, 0), MaxParts))
}

// Text completes the text of a [Point]. It is empty for a first hold.
func (s Staging) Text(lease time.Duration) string {
	d := text.Duration(s.Time(lease).Round(time.Millisecond))
	var after string
	switch {
	case s.After > 0 && s.IsBrief:
		after = ", after " + text.Count(s.After, "short hold")
	case s.After > 0:
		after = ", after " + text.Count(s.After, "hold")
	}
	return after + map[Kind]string{
		Patient: ", without a read timeout", AfterRest: ", in a second hold after a rest of " + d, AfterWait: ", in a hold after a wait of " + d,
		OtherWork: ", with work of " + d, BeforeNext: ", " + d + " before the same client's next hold", AsWritten: ", among the other clients",
		Nested: ", in a hold that it enters twice",
	}[s.Kind]
}

// Moment is the nth point of a staging's hold, from 1. With 0, the fault does not come.
type Moment struct {
	Staging
	Nth int
}

// Seed returns the seed that stands for the moment. It has 13 to 16 digits, which no number of seeds reaches.
func (m Moment) Seed() uint64 {
	seed := 2 * uint64(m.After)
	if m.IsBrief {
		seed++
	}
	seed = seed*maxKinds + uint64(m.Kind)
	seed = seed*MaxFaults + uint64(m.Fault)
	seed = seed*(MaxParts+1) + uint64(m.Parts)
	seed = seed*maxDraws + uint64(m.Draw)
	return seed*maxPoints + uint64(m.Nth)
}

// Of returns the moment that a seed stands for. It reports false for any other seed.
func Of(seed uint64) (m Moment, ok bool) {
	next := func(base uint64) int {
		digits := seed % base
		seed /= base
		return int(digits)
	}
	m.Nth, m.Draw, m.Parts, m.Fault = next(maxPoints), next(maxDraws), next(MaxParts+1), next(MaxFaults)
	m.Kind, m.IsBrief = Kind(next(maxKinds)), next(2) == 1
	m.After = int(min(seed, MaxAfter+1))
	return m, m.Kind >= First && m.Kind <= lastKind && m.After <= MaxAfter
}
