package gotest

import (
	"reflect"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/lockchaos/simrun/internal/base/stack"
	"github.com/lockchaos/simrun/sim/internal/runner/pool"
)

// Each child repeats the set-up of TestMain and of its test. This file lets it run their teardown too.

// children has those of all tests, because tests share fixtures.
var children = &pool.Children{MostRetired: mostRetired}

// mostRetired weighs memory, about 7 MB for each child, against a fixture of TestMain that later tests still need.
func mostRetired() int {
	if hasTestMain() {
		return 100
	}
	return 10
}

// ownerOfSetUp returns the test after which nothing in this process needs the set-up that a child of t repeats.
// That is the root of all tests if the package has a TestMain, and otherwise the function at the top.
func ownerOfSetUp(t *testing.T) *testing.T {
	outward := ancestry(t)
	if hasTestMain() || len(outward) == 1 {
		return outward[len(outward)-1]
	}
	return outward[len(outward)-2]
}

var hasTestMain = sync.OnceValue(func() bool {
	isTestMain := func(f stack.Frame) bool { return strings.HasSuffix(f.Func, ".TestMain") }
	return slices.ContainsFunc(stack.Parse(stack.All()), func(g stack.Goroutine) bool { return slices.ContainsFunc(g.Frames, isTestMain) })
})

// skipToTeardown ends the calling test and those that wait for it. They run their deferred calls and cleanups, and
// then TestMain goes on.
func skipToTeardown(t *testing.T) {
	outward := ancestry(t)
	for i, test := range outward {
		isParallel := reflect.ValueOf(test).Elem().FieldByName("isParallel")
		isAtTop := i >= len(outward)-2
		if isAtTop || !isParallel.IsValid() || isParallel.Bool() { // the function around a parallel test has ended
			test.SkipNow()
		}
	}
}

// ancestry returns t, the tests around it, and at last the root that runs all functions. Package testing has no
// function for this. If its fields change, only t is left.
func ancestry(t *testing.T) []*testing.T {
	outward := []*testing.T{t}
	for {
		common := reflect.ValueOf(t).Elem().Field(0)
		parent := reflect.ValueOf(t).Elem().FieldByName("parent")
		if !parent.IsValid() || parent.Type() != reflect.PointerTo(common.Type()) || parent.IsNil() {
			return outward
		}
		t = (*testing.T)(parent.UnsafePointer()) // a T begins with its common part
		outward = append(outward, t)
	}
}
