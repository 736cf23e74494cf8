package history

import "slices"

// WorstMoment is a moment of the work at which a fault does the most harm. A fault with `after: any` comes at each
// of them in a run of its own, with the longest work and the longest fault of its scenario.
type WorstMoment string

// The worst moments.
const (
	AtEntry       WorstMoment = "at entry"                  // most of the work is left
	BeforeRenewal WorstMoment = "just before a renewal"     // least of the lease is left
	BeforeEnd     WorstMoment = "just before the work ends" // the holder has least time to notice a loss
)

// WorstMoments lists the moments in the order of their seeds.
var WorstMoments = [...]WorstMoment{AtEntry, BeforeRenewal, BeforeEnd}

// FirstWorstSeed is the seed of the first of [WorstMoments]. No number of seeds that a user can ask for reaches it.
const FirstWorstSeed = 1_000_000_001

// Seed returns the seed that stands for the moment.
func (m WorstMoment) Seed() uint64 { return FirstWorstSeed + uint64(slices.Index(WorstMoments[:], m)) }

// WorstMomentOf returns the moment that a seed stands for, or "" for an ordinary seed.
func WorstMomentOf(seed uint64) WorstMoment {
	if seed < FirstWorstSeed || seed >= FirstWorstSeed+uint64(len(WorstMoments)) {
		return ""
	}
	return WorstMoments[seed-FirstWorstSeed]
}
