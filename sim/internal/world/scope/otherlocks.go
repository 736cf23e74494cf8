package scope

import (
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/history"
)

// This file finds keys that are taken as locks, and not watched.

// OtherLocks returns the patterns of the keys that a client takes and releases as locks, beside the watched ones.
func (r *Run) OtherLocks() (patterns []string) {
	all := r.requests()
	onWatched, acquireScripts := map[int]bool{}, map[string]bool{}
	for _, q := range all {
		if slices.ContainsFunc(q.names, func(name string) bool { return slices.Contains(r.Watched, name) }) {
			onWatched[q.Seq] = true
			if isScript(q.Detail) && q.step == history.Waiting {
				acquireScripts[q.Args[0]] = true
			}
		}
	}
	all = slices.DeleteFunc(all, func(q request) bool { return onWatched[q.Seq] || len(q.names) == 0 })
	for i, q := range all {
		takes := q.setsIfAbsent() || isScript(q.Detail) && acquireScripts[q.Args[0]]
		if takes && slices.ContainsFunc(all[i:], q.mayBeReleasedBy) {
			patterns = append(patterns, r.Pattern(q.names[0]))
		}
	}
	slices.Sort(patterns)
	return slices.Compact(patterns)
}

func (q request) setsIfAbsent() bool {
	isNX := func(arg string) bool { return strings.EqualFold(arg, "nx") }
	return q.Detail == "setnx" || q.Detail == "set" && slices.ContainsFunc(q.Args, isNX)
}

// mayBeReleasedBy also counts a look at the key after the work. The hold of a probe run outlasts most leases, so a
// release that checks its token deletes nothing.
func (q request) mayBeReleasedBy(later request) bool {
	if later.Seq == q.Seq || later.Client != q.Client || !slices.Contains(later.names, q.names[0]) {
		return false
	}
	checksToken := later.step == history.Releasing && (isScript(later.Detail) || later.Detail == "get")
	return checksToken || later.Detail == "del" || later.Detail == "unlink"
}

// Successor returns the key that a later acquire writes in place of a key of the first, by the same command and
// code. It returns "" if there is none. The run has one client.
func (r *Run) Successor(key string) string {
	acquires := r.acquires()
	if len(acquires) == 0 {
		return ""
	}
	naming := func(key string) func(request) bool {
		return func(q request) bool { return slices.Contains(q.names, key) }
	}
	i := slices.IndexFunc(acquires[0], naming(key))
	if i < 0 {
		return ""
	}
	first := acquires[0][i]
	for _, later := range acquires[1:] {
		if slices.ContainsFunc(later, naming(key)) {
			continue
		}
		for _, q := range later {
			isAlike := q.Detail == first.Detail && slices.Equal(q.Site.Functions(), first.Site.Functions())
			if isAlike && !slices.ContainsFunc(acquires[0], naming(q.names[0])) {
				return q.names[0]
			}
		}
	}
	return ""
}

// acquires returns the writes of each acquire of a lone client. The commands of a script stand for it.
func (r *Run) acquires() (all [][]request) {
	var starts []int
	for _, e := range r.Events {
		if e.Kind == history.Waiting {
			starts, all = append(starts, e.Seq), append(all, nil)
		}
	}
	for _, q := range r.requests() {
		if writesKey := q.mayWrite() && !isScript(q.Detail) && len(q.names) > 0; writesKey && q.step == history.Waiting {
			next, _ := slices.BinarySearch(starts, q.Seq)
			all[next-1] = append(all[next-1], q)
		}
	}
	return all
}
