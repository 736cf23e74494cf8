// Package kubetest tests an operator's leader election with simrun, on a simulated API server.
package kubetest

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	"k8s.io/client-go/rest"
	"k8s.io/klog/v2"

	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/sim/simtest"
)

// Pod is one replica of an operator.
type Pod struct {
	Name   string        // its identity in the election
	Config *rest.Config  // reaches the simulated API server
	Lease  time.Duration // the scenario's lease, rounded up to whole seconds
	// Work simulates the controllers. Call it once, as the leader. When its context ends,
	// it takes the scenario's rollback time to return.
	Work func(context.Context)
	// Exit replaces os.Exit. It ends the work whatever its context, and the pod sends no more
	// requests. Unlike os.Exit it returns, and the work still takes the rollback time to stop.
	Exit func()
}

// Operator runs one election until the leadership is lost or ctx ends, which stands for SIGTERM.
// It must call [Pod.Exit] instead of exiting the process.
type Operator func(ctx context.Context, p Pod)

// Strategy wraps an operator as a lock. Each critical section is one term as the leader.
func Strategy(name string, run Operator) simtest.Strategy {
	return simtest.Strategy{Name: name, Serve: Serve, ByThread: true, ShutsDown: true, New: func(e simtest.Env) (lock.Locker, error) {
		alive, terminate := context.WithCancel(klog.NewContext(context.Background(), klog.Logger{})) // logs nothing
		return candidate{run: run, alive: alive, terminate: terminate, pod: Pod{
			Name:  e.Owner,
			Lease: (e.Lease + time.Second - 1).Truncate(time.Second),
			Config: &rest.Config{
				Host:          fmt.Sprintf("http://%x.invalid", e.Key), // one cluster for each key
				ContentConfig: rest.ContentConfig{ContentType: "application/json"},
				Transport:     &http.Transport{DialContext: e.Dial},
			},
		}}, nil
	}}
}

// network carries the requests of one process.
type network struct {
	http.RoundTripper
	process context.Context // ends when the process exits
}

func (n network) RoundTrip(r *http.Request) (*http.Response, error) {
	// client-go's fifth retry and its RenewDeadline are due at the same instant, and no seed orders
	// the two. Here the deadline always wins, which keeps runs repeatable.
	select {
	case <-r.Context().Done(): // the transport then sends nothing
	case <-time.After(time.Nanosecond):
	}
	if n.process.Err() != nil {
		r = r.WithContext(n.process)
	}
	return n.RoundTripper.RoundTrip(r)
}

type candidate struct {
	run       Operator
	pod       Pod
	alive     context.Context // ends with Close
	terminate context.CancelFunc
}

// Close tells the operator to shut down, as SIGTERM does. A scenario with client: {close: inside}
// calls it during the work.
func (c candidate) Close() error {
	c.terminate()
	return nil
}

// Reenters tells simrun not to start a second election in a leading pod.
func (candidate) Reenters() bool { return false }

// Acquire starts the operator and waits until it calls Work.
func (c candidate) Acquire(ctx context.Context) (lock.Lease, error) {
	running, stop := context.WithCancel(c.alive)
	process, exit := context.WithCancel(context.Background())
	working, finish := context.WithCancel(process)
	t := &term{ended: make(chan struct{}), stop: func() {
		finish()
		stop()
	}}
	leads := make(chan context.Context)
	c.pod.Config = rest.CopyConfig(c.pod.Config)
	c.pod.Config.Transport = network{c.pod.Config.Transport, process}
	c.pod.Exit = func() {
		exit()
		stop()
	}
	c.pod.Work = func(work context.Context) {
		work, kill := context.WithCancel(work)
		context.AfterFunc(process, kill)
		select {
		case leads <- work:
			<-working.Done()
		case <-working.Done():
		}
	}
	go func() {
		defer close(t.ended)
		c.run(running, c.pod)
	}()
	select {
	case work := <-leads:
		t.lost = work.Done()
		return t, nil
	case <-t.ended:
		t.stop()
		return nil, errors.New("the operator returned without calling Work")
	case <-ctx.Done():
		t.stop()
		<-t.ended
		return nil, ctx.Err()
	}
}

// term is one term as the leader.
type term struct {
	lost  <-chan struct{}
	stop  func()        // lets Work return, and shuts the operator down
	ended chan struct{} // closed when the operator has returned
}

func (t *term) Lost() <-chan struct{} { return t.lost }

func (t *term) Fence() int64 { return 0 }

// Release shuts the operator down. Its work has ended by then.
func (t *term) Release(ctx context.Context) error {
	t.stop()
	select {
	case <-t.ended:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}
