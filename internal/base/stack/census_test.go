package stack

import (
	"runtime"
	"testing"
)

// The profiles are made up, because the goroutines of package testing move while a test runs.
func TestACensusSearchesAgainOnlyIfAGoroutineIsNew(t *testing.T) {
	a, b := runtime.StackRecord{Stack0: profiled{1}}, runtime.StackRecord{Stack0: profiled{2}}
	var census Census
	for _, step := range []struct {
		name                             string
		records                          []runtime.StackRecord
		isIncomplete, finds, wantsSearch bool
	}{
		{name: "the first profile", records: []runtime.StackRecord{a, b}, wantsSearch: true},
		{name: "the same again", records: []runtime.StackRecord{b, a}},
		{name: "one has ended", records: []runtime.StackRecord{a}},
		{name: "an incomplete profile", isIncomplete: true, wantsSearch: true},
		{name: "one more with a known stack", records: []runtime.StackRecord{a, a}, finds: true, wantsSearch: true},
		{name: "it is still there", records: []runtime.StackRecord{a, a}, finds: true, wantsSearch: true},
	} {
		hasSearched := false
		found := census.search(step.records, !step.isIncomplete, func() []Goroutine {
			if hasSearched = true; step.finds {
				return []Goroutine{{}}
			}
			return nil
		})
		if hasSearched != step.wantsSearch || len(found) > 0 != step.finds {
			t.Errorf("%s: searched %t, and found %d", step.name, hasSearched, len(found))
		}
	}
}
