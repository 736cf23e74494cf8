package explore

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"
)

// This file reads and bounds drawn scenarios.

// longest returns the upper end of the duration or range under a key, or 0.
func longest(s draft, key string) time.Duration {
	if inner := s.Mapping(key); len(inner) == 1 {
		return longest(inner, inner.Keys()[0])
	}
	ends := strings.Split(s.Text(key), "..")
	length, _ := time.ParseDuration(ends[len(ends)-1])
	return max(length, 0)
}

func leaseOf(s draft) time.Duration { return cmp.Or(longest(s, "lease"), 30*time.Second) }

// count returns the number under a key, or 1.
func count(s draft, key string) int {
	n, _ := strconv.Atoi(s.Text(key))
	return max(n, 1)
}

// sensible reports whether a scenario is valid and worth running. Work beyond ten leases costs
// time and shows little more. If contexts end before a reply can come, no lock makes progress.
func sensible(s draft) bool {
	client := s.Mapping("client")
	sections := count(s, "clients") * count(s, "sections") * count(client, "threads")
	long := sections > 2 && time.Duration(sections)*longest(s, "work") > 10*longest(s, "lease")
	hurried := slices.ContainsFunc(client.Keys(), func(key string) bool {
		ends := longest(client, key)
		return ends > 0 && ends < 12*max(longest(s, "network"), time.Millisecond)
	})
	_, err := s.Scenario()
	return err == nil && !long && !hurried
}

// limited sets a tight limit on virtual time. By default a stuck client would retry for ten minutes.
func limited(s draft) draft {
	limit := 11*leaseOf(s) + time.Duration(count(s, "clients")*count(s, "sections"))*(longest(s, "work")+longest(s, "think"))
	for _, f := range s.Faults() {
		for _, key := range f.Params.Keys() {
			limit += longest(f.Params, key)
		}
	}
	if s.Mapping("client").Get("acquire-context") != nil {
		limit = min(limit, time.Minute) // a short try costs as much as a long one
	}
	return s.With("limit", limit.Round(time.Second))
}

func sortedKeys[K cmp.Ordered, V any](m map[K]V) []K { return slices.Sorted(maps.Keys(m)) }
