package stack

import (
	"testing"
	"testing/synctest"
)

func TestACensusSearchesAgainOnlyIfAGoroutineIsNew(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var census Census
		end := make(chan struct{})
		defer close(end)
		for i, step := range []struct{ starts, finds, wantsSearch bool }{
			{starts: true, wantsSearch: true},
			{},
			{starts: true, finds: true, wantsSearch: true}, // the same stack as the first
			{finds: true, wantsSearch: true},
		} {
			if step.starts {
				go func() { <-end }()
			}
			synctest.Wait()
			hasSearched := false
			found := census.Search(func() []Goroutine {
				if hasSearched = true; step.finds {
					return []Goroutine{{}}
				}
				return nil
			})
			if hasSearched != step.wantsSearch || len(found) > 0 != step.finds {
				t.Errorf("step %d: searched %t, and found %d", i, hasSearched, len(found))
			}
		}
	})
}
