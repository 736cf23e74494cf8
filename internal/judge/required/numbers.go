package required

import "slices"

// WithAnyNumbers returns the facts that a run must still show once its user has changed the scenario's numbers.
// A lease that now outlasts the work or the fault is an answer, but a fault that misses the lock is none.
func WithAnyNumbers(original []string, hasFaults bool) (kept []string) {
	for _, name := range original {
		needsExpiry := name == "outlived" || name == "lease-lost" || name == "taken-over"
		if needsExpiry && hasFaults {
			name = "holder-hit"
		} else if needsExpiry || name == "timed-out" {
			continue
		}
		if !slices.Contains(kept, name) {
			kept = append(kept, name)
		}
	}
	return kept
}
