// Command kubernetes is simrun with operators that use client-go's leader election.
package main

import (
	"context"
	"os"
	"time"

	"k8s.io/client-go/tools/leaderelection"
	"k8s.io/client-go/tools/leaderelection/resourcelock"

	"github.com/lockchaos/simrun/examples/kubernetes/kubetest"
	"github.com/lockchaos/simrun/sim"
)

func main() {
	register("prompt", "client-go's defaults; the work ends with its context", prompt)
	register("draining", "client-go's defaults; the work goes on for 10 s after its context", draining)
	register("releasing", "prompt, with ReleaseOnCancel", releasing)
	register("exiting", "client-go's defaults; the process exits when it stops leading", exiting)
	register("cautious", "prompt, with a RenewDeadline of 6 s", cautious)
	os.Exit(sim.Main(os.Args[1:], os.Stdout, os.Stderr))
}

func register(name, summary string, run kubetest.Operator) {
	s := kubetest.Strategy(name, run)
	s.Summary = summary
	s.Unguarded = true // it uses no real server or file
	sim.Register(s)
}

func prompt(ctx context.Context, p kubetest.Pod) { leaderelection.RunOrDie(ctx, election(p)) }

// draining finishes its queue before it stops, as in a graceful shutdown.
func draining(ctx context.Context, p kubetest.Pod) {
	config := election(p)
	config.Callbacks.OnStartedLeading = func(leading context.Context) {
		work, stop := context.WithCancel(context.WithoutCancel(leading))
		defer stop()
		context.AfterFunc(leading, func() { time.AfterFunc(10*time.Second, stop) })
		p.Work(work)
	}
	leaderelection.RunOrDie(ctx, config)
}

// releasing learns late of a loss: client-go tries to release the Lease before it cancels the work.
func releasing(ctx context.Context, p kubetest.Pod) {
	config := election(p)
	config.ReleaseOnCancel = true
	leaderelection.RunOrDie(ctx, config)
}

// exiting ignores the work's context, and ends the process instead.
func exiting(ctx context.Context, p kubetest.Pod) {
	config := election(p)
	config.Callbacks.OnStartedLeading = func(context.Context) { p.Work(context.Background()) }
	config.Callbacks.OnStoppedLeading = p.Exit
	leaderelection.RunOrDie(ctx, config)
}

// cautious gives up in time even if its last renewal was answered at the last moment.
func cautious(ctx context.Context, p kubetest.Pod) {
	leaderelection.RunOrDie(ctx, electionWithin(p, p.Lease*6/15))
}

// election scales the defaults (15 s, 10 s, 2 s) to the scenario's lease, so margin can vary them.
func election(p kubetest.Pod) leaderelection.LeaderElectionConfig {
	return electionWithin(p, p.Lease*10/15)
}

// electionWithin has another RenewDeadline. Each request times out after half of it.
func electionWithin(p kubetest.Pod, deadline time.Duration) leaderelection.LeaderElectionConfig {
	lease, err := resourcelock.NewFromKubeconfig(resourcelock.LeasesResourceLock, "default", "operator",
		resourcelock.ResourceLockConfig{Identity: p.Name}, p.Config, deadline)
	if err != nil {
		panic(err) // only for an unknown kind of lock
	}
	return leaderelection.LeaderElectionConfig{
		Lock:          lease,
		LeaseDuration: p.Lease,
		RenewDeadline: deadline,
		RetryPeriod:   p.Lease * 2 / 15,
		Callbacks:     leaderelection.LeaderCallbacks{OnStartedLeading: p.Work, OnStoppedLeading: func() {}},
	}
}
