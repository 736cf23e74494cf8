package advice

import "math"

// Work names the requirement that the longest work finishes, despite a pause as long as its threshold.
const Work = "work"

// LimitsWait reports whether a requirement bounds the wait of other clients, so that a shorter lease helps. A longer one
// helps each other requirement.
func LimitsWait(name string) bool { return name == "wait" || name == "hang" }

// ShortestLease is the least that is advised, in milliseconds. A shorter one looks like a wrong unit.
const ShortestLease = 200

// Leases is an estimate of those that meet some requirements, in milliseconds. It is empty if Least exceeds Most.
type Leases struct {
	Least, Most       float64
	LeastFor, MostFor string // the requirement that sets each end; "" if none does
}

// AnyLease returns the leases that fit if nothing is required.
func AnyLease() Leases { return Leases{Least: ShortestLease, Most: math.Inf(1)} }

// Needs raises the lower end for a requirement.
func (r *Leases) Needs(lease float64, requirement string) {
	if lease > r.Least {
		r.Least, r.LeastFor = lease, requirement
	}
}

// Allows lowers the upper end for a requirement.
func (r *Leases) Allows(lease float64, requirement string) {
	if lease < r.Most {
		r.Most, r.MostFor = lease, requirement
	}
}

// Width is at least 1 if some lease fits.
func (r Leases) Width() float64 { return r.Most / r.Least }

// room is the factor by which an advised number stays away from one that fails, if the range is wide enough.
const room = 1.2

// Pick returns a lease that leaves room on both sides, and is otherwise near the usual one. It is a multiple of the
// first unit that allows that, or at least of the last. found is false if there is none.
func (r Leases) Pick(usual float64, units ...float64) (lease float64, found bool) {
	if r.Width() < 1 {
		return 0, false
	}
	for _, factor := range []float64{min(room, math.Pow(r.Width(), 1.0/4)), 1} {
		for _, unit := range units {
			least, most := math.Ceil(r.Least*factor/unit)*unit, math.Floor(r.Most/factor/unit)*unit
			if least <= most {
				return min(max(math.Round(usual/unit)*unit, least), most), true
			}
		}
	}
	return 0, false
}
