package pool

import (
	"slices"
	"sync"
)

// Warnings collects the warnings of a test's pools for its results.
type Warnings struct {
	mu  sync.Mutex
	all []string
}

// Collect returns a function for Options.Warn that passes each new warning to show.
func (w *Warnings) Collect(show func(string)) func(string) {
	return func(warning string) {
		w.mu.Lock()
		defer w.mu.Unlock()
		if !slices.Contains(w.all, warning) {
			w.all = append(w.all, warning)
			show(warning)
		}
	}
}

// All returns the warnings so far, sorted.
func (w *Warnings) All() []string {
	w.mu.Lock()
	defer w.mu.Unlock()
	return slices.Sorted(slices.Values(w.all))
}
