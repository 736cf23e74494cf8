//go:build ci

package main

import (
	"maps"
	"reflect"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/lockchaos/simrun/examples/forms"
	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/internal/judge/cause"
	"github.com/lockchaos/simrun/internal/report/quote"
	"github.com/lockchaos/simrun/sim/internal/suites/kit"
	"github.com/lockchaos/simrun/sim/simtest"
)

// The manual learns from comments which functions to quote. They must be those that the test exchanges.
func TestQuotedFormsAreTheTestedOnes(t *testing.T) {
	for _, defect := range cause.Names(cause.Defect) {
		l := forms.New(kit.FormOptions(caseNamed(t, "forms/"+defect).Lock))
		right := partsOf(l)
		if err := forms.Break(l, defect, time.Now); err != nil {
			t.Error(err)
			continue
		}
		replaces := map[string]string{}
		for i, name := range partsOf(l) {
			if name != right[i] {
				replaces[name] = right[i]
			}
		}
		if quoted := quote.Of(defect).Replaces; len(quoted) == 0 || !maps.Equal(quoted, replaces) {
			t.Errorf("%s: the comments say %v, but the code does %v", defect, quoted, replaces)
		}
	}
}

// partsOf returns the name of the method in each part of a lock.
func partsOf(l *forms.Lock) (names []string) {
	for _, part := range reflect.ValueOf(l).Elem().FieldByName("parts").Fields() {
		name := strings.TrimSuffix(runtime.FuncForPC(part.Pointer()).Name(), "-fm")
		names = append(names, name[strings.LastIndexByte(name, '.')+1:])
	}
	return names
}

// The right forms together pass the default test: all scenarios, and the sweep.
func TestSoundLock(t *testing.T) {
	scenarios := testneeds.Size([]string{"flash-sale", "renewal-fails-once"}, nil)
	for name, lock := range map[string]string{"no-options": "forms/plain/right", "all-options": "forms/all/right"} {
		t.Run(name, func(t *testing.T) { simtest.Test(t, kit.Public(lock), scenarios...) })
	}
}
