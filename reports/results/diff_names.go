package results

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/base/text"
)

// Locks lists the locks of all scenarios, in order of appearance.
func (r Results) Locks() (names []string) {
	for _, sc := range r.Scenarios {
		for i := range sc.Strategies {
			if name := sc.Strategies[i].Name; !slices.Contains(names, name) {
				names = append(names, name)
			}
		}
	}
	return names
}

// withNamesOf returns a copy of r that spells the path of each lock as other does, wherever a diff reads it.
func (r Results) withNamesOf(other Results) Results {
	own, others := r.Locks(), other.Locks()
	names := map[string]string{}
	for _, name := range own {
		for _, spelling := range others {
			isTaken := slices.Contains(own, spelling) || slices.Contains(others, name)
			if !isTaken && (text.SamePath(name, spelling) || r.fromRoot(name) == other.fromRoot(spelling)) {
				names[name] = spelling
			}
		}
	}
	r.Scenarios = slices.Clone(r.Scenarios)
	for i, sc := range r.Scenarios {
		r.Scenarios[i].Strategies = renamed(sc.Strategies, names, func(s *Strategy) *string { return &s.Name })
	}
	r.Defects = renamed(r.Defects, names, func(d *Defect) *string { return &d.Strategy })
	r.Guarantees = renamed(r.Guarantees, names, func(g *LockGuarantee) *string { return &g.Strategy })
	r.Thresholds = renamed(r.Thresholds, names, func(t *Threshold) *string { return &t.Strategy })
	return r
}

// fromRoot returns a lock's path from the root of its repository. The results may come from Windows.
func (r Results) fromRoot(lock string) string {
	lock = strings.ReplaceAll(lock, `\`, "/")
	if r.Made == nil || path.IsAbs(lock) {
		return path.Clean(lock)
	}
	return path.Join(r.Made.Folder, lock)
}

func renamed[T any](items []T, names map[string]string, nameOf func(*T) *string) []T {
	items = slices.Clone(items)
	for i := range items {
		name := nameOf(&items[i])
		*name = cmp.Or(names[*name], *name)
	}
	return items
}
