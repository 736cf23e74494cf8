package simtest_test

import (
	"context"
	"fmt"
	"testing"

	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/sim/simtest"
)

// t stands for the argument of your test function.
var t *testing.T

func ExampleTest() {
	guarded := simtest.Strategy{New: func(e simtest.Env) (lock.Locker, error) {
		return lock.NewGuarded(e.Redis, e.Key, lock.WithLease(e.Lease), lock.WithJitter(e.Jitter))
	}}
	simtest.Test(t, guarded, "crash") // without names, it plays all scenarios
}

func ExampleFile() {
	simtest.Test(t, simtest.File(t, "../../examples/gotest/lock.yaml"), "late-grant")
}

// TestExamples runs the examples that need a test.
func TestExamples(test *testing.T) {
	t = test
	ExampleTest()
	ExampleFile()
}

func ExampleMethods() {
	// These two stand for the methods of your lock.
	take := func(context.Context) error {
		fmt.Println("locked")
		return nil
	}
	free := func(context.Context) error {
		fmt.Println("unlocked")
		return nil
	}
	var l lock.Locker = &simtest.Methods{Lock: take, Unlock: free}

	// A simulated client does this in each critical section.
	lease, err := l.Acquire(context.Background())
	if err == nil {
		err = lease.Release(context.Background())
	}
	fmt.Println(err)
	// Output:
	// locked
	// unlocked
	// <nil>
}
