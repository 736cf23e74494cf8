//go:build ci

package model

import (
	"fmt"
	"math"
	"math/rand/v2"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/runner"
)

// queue is a setup with several clients, whose work takes any time from shortestWork on.
type queue struct {
	setup
	shortestWork float64
	clients      int
}

// drawQueue gives each lock numbers that suit its work.
func drawQueue(seed uint64) queue {
	rng := rand.New(rand.NewPCG(seed, 5))
	q := queue{lock: []string{"token", "watchdog", "capped", "guarded"}[seed%4], fault: []string{"", "crash", "hang"}[seed%3], clients: 2 + rng.IntN(4)}
	q.work = between(rng, 0.005, 7200)
	q.shortestWork = between(rng, max(q.work/1000, 0.005), q.work)
	q.lease = between(rng, max(q.work/100, 3), max(3*q.work, 60))
	if !q.renews() {
		q.lease += q.work
	}
	q.renew = duration(q.lease / 3).Seconds()
	q.renewals = 1 + int(q.work/q.renew) + rng.IntN(4)
	q.at = duration(0.002 + rng.Float64()*(q.shortestWork-0.004)).Seconds()
	q.length = between(rng, q.lease/5, 20*q.lease)
	return q
}

// lockOut returns for how long the others wait while nobody works.
func (q queue) lockOut() float64 {
	switch {
	case q.fault == "":
		return 0
	case !q.renews() && q.fault == "crash":
		return q.lease - q.at
	case !q.renews():
		return min(q.length, q.lease-q.at)
	case q.fault == "crash":
		return math.Floor(q.at/q.renew)*q.renew + q.lease - q.at
	}
	return min(q.length, q.capTime()-q.renew+(1-driftShare)*q.lease-q.at)
}

func (q queue) input(t *testing.T) runner.Input {
	t.Helper()
	source := fmt.Sprintf("name: queue\nsummary: Clients take turns.\nclients: %d\nsections: 1\nthink: 0s\nlease: %v\nrenew: %v\ncap: %d\nwork: %v..%v\n",
		q.clients, duration(q.lease), duration(q.renew), q.renewals, duration(q.shortestWork), duration(q.work))
	switch q.fault {
	case "crash":
		source += fmt.Sprintf("faults: [{crash: {on: entered, after: %v}}]", duration(q.at))
	case "hang":
		source += fmt.Sprintf("faults: [{hang: {on: entered, after: %v, for: %v}}]", duration(q.at), duration(q.length))
	}
	sc, err := scenarios.Parse("queue.yaml", []byte(source))
	if err != nil {
		t.Fatal(err)
	}
	return runner.Input{Scenario: sc}
}

func TestLockOutAgreesWithArithmetic(t *testing.T) {
	const nextTry = 1.2 // of a waiter that polls, or whose acquire has just timed out
	for _, seed := range testneeds.Seeds(36, 400) {
		q := drawQueue(seed)
		cell := judge(t, q.input(t), q.lock, seed)
		ms, _ := cell.ExcessLockOutMS()
		if got, want := ms/1000, q.lockOut(); got < want-travel || got > want+nextTry {
			t.Errorf("seed %d, %+v: the lock-out is %v s, want %v s", seed, q, got, want)
		}
		if q.fault == "" && (len(cell.Violations) > 0 || cell.Price.Finished < q.clients) {
			t.Errorf("seed %d, %+v: without a fault, %d sections finish, with the violations %v", seed, q, cell.Price.Finished, cell.Violations)
		}
	}
}
