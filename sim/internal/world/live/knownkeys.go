package live

import (
	"maps"
	"slices"
	"strings"
	"sync"
)

// knownKeys collects the names that may be keys of a run, so that a fault need not search a shared database.
type knownKeys struct {
	mu    sync.Mutex
	names map[string]bool
}

// add keeps each argument that contains the run's prefix. It ignores the argument's position, because a
// script may get a key in ARGV. A server without a prefix is not shared, and needs no list.
func (k *knownKeys) add(prefix string, args []string) {
	if prefix == "" {
		return
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.names == nil {
		k.names = map[string]bool{}
	}
	for _, arg := range args {
		if strings.Contains(arg, prefix) {
			k.names[arg] = true
		}
	}
}

// list returns each name once.
func (k *knownKeys) list() []string {
	k.mu.Lock()
	defer k.mu.Unlock()
	return slices.Sorted(maps.Keys(k.names))
}
