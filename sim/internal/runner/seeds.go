package runner

import (
	"cmp"
	"slices"
)

// seedSet is a set of seeds, as ascending ranges from a first to a last seed. Ranges do not
// touch. Seeds finish almost in order, so there are few ranges.
type seedSet [][2]uint64

// add adds a seed, and reports whether it is new.
func (s *seedSet) add(seed uint64) bool {
	i, _ := slices.BinarySearchFunc(*s, seed, func(r [2]uint64, seed uint64) int { return cmp.Compare(r[1], seed) })
	if i < len(*s) && (*s)[i][0] <= seed {
		return false
	}
	joined, from, to := [2]uint64{seed, seed}, i, i
	if i > 0 && (*s)[i-1][1] == seed-1 {
		joined[0], from = (*s)[i-1][0], i-1
	}
	if i < len(*s) && (*s)[i][0] == seed+1 {
		joined[1], to = (*s)[i][1], i+1
	}
	*s = slices.Replace(*s, from, to, joined)
	return true
}

// gap returns the first missing seeds at or after from: at most n, and consecutive.
func (s seedSet) gap(from uint64, n int) (first uint64, count int) {
	for _, r := range s {
		if from < r[0] {
			return from, int(min(uint64(n), r[0]-from))
		}
		from = max(from, r[1]+1)
	}
	return from, n
}

// valid reports whether the ranges of a stored set ascend without touching.
func (s seedSet) valid() bool {
	for i, r := range s {
		if r[0] > r[1] || i > 0 && (r[0] <= s[i-1][1] || r[0] == s[i-1][1]+1) {
			return false
		}
	}
	return true
}

// has reports whether the set has a seed.
func (s seedSet) has(seed uint64) bool {
	return slices.ContainsFunc(s, func(r [2]uint64) bool { return r[0] <= seed && seed <= r[1] })
}

// size returns the number of seeds.
func (s seedSet) size() (n int) {
	for _, r := range s {
		n += int(r[1]-r[0]) + 1
	}
	return n
}

// addAll adds a set that has none of these seeds.
func (s *seedSet) addAll(others seedSet) {
	*s = append(*s, others...)
	slices.SortFunc(*s, func(a, b [2]uint64) int { return cmp.Compare(a[0], b[0]) })
}
