//go:build ci

package virtual_test

import "testing"

// The flaws are found by who is inside.
func TestLocksWithoutAnOwnersKeyAreJudgedBySections(t *testing.T) {
	for _, l := range keyless {
		t.Run(l.name, func(t *testing.T) {
			if found := judged(t, builtin(t, l.scenario), l.permits, l.broken); found[l.property] == "" {
				t.Errorf("the flaw is no %s, but %q", l.property, found)
			}
		})
	}
}
