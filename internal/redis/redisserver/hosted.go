package redisserver

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"net/rpc"
	"os"
	"os/exec"
	"strings"
	"sync/atomic"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/base/limits"
	"github.com/lockchaos/simrun/internal/base/proc"
	"github.com/lockchaos/simrun/internal/history"
)

// hosted is a miniredis in a child process, where a lock can overwhelm it without harming simrun.
type hosted struct {
	child *proc.Child
	calls *rpc.Client // calls the methods of host
	addr  string      // does not change

	closed atomic.Bool
	harmed chan struct{} // closed once harm is set
	harm   harm
}

// openHosted starts a server. It tries once more if the process is killed from outside.
func openHosted(ctx context.Context, o Options) (Server, error) {
	s, err := startHosted(ctx, o)
	if ended := (*proc.ExitError)(nil); errors.As(err, &ended) && ended.Outside() {
		s, err = startHosted(ctx, o)
	}
	if err != nil {
		return nil, fmt.Errorf("start miniredis: %w", err)
	}
	return s, nil
}

func startHosted(ctx context.Context, o Options) (*hosted, error) {
	if IsHost(os.Args[1:]) { // or it would start itself without end
		return nil, errors.New("the program does not call redisserver.RunHost first in main or TestMain")
	}
	exe, err := os.Executable()
	if err != nil {
		return nil, err
	}
	child, err := proc.Start(context.Background(), exec.Command(exe, HostVerb), proc.Options{
		Piped: true, SharesGroup: !proc.HasGroups, Reaper: o.Reaper, Memory: limits.Process(),
		Log: &proc.Log{Head: limits.Message}, // a Go crash begins with its cause
	})
	if err != nil {
		return nil, err
	}
	replies := &afterGreeting{Closer: child.Out, lines: bufio.NewReader(child.Out)}
	s := &hosted{child: child, calls: rpc.NewClient(duplex{replies, child.In}), harmed: make(chan struct{})}
	if s.addr, err = requestWithin[string](ctx, startTimeout, s, "Open", opening{o.Dialect, o.Database}); err != nil {
		if ctx.Err() == nil && !errors.Is(err, context.DeadlineExceeded) {
			<-child.Done() // Close would hide why it ended
		}
		_ = s.Close()
		return nil, fmt.Errorf("%w: %w", child.Exit(), err)
	}
	go s.watch()
	return s, nil
}

// request calls a method of the process's host.
func request[T any](ctx context.Context, s *hosted, method string, arg any) (T, error) {
	return requestWithin[T](ctx, adminTimeout, s, method, arg)
}

func requestWithin[T any](ctx context.Context, timeout time.Duration, s *hosted, method string, arg any) (answer T, err error) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	reply := new(T)
	call := s.calls.Go(service+"."+method, arg, reply, make(chan *rpc.Call, 1))
	select {
	case <-call.Done:
		return *reply, meant(call.Error)
	case <-ctx.Done(): // the pending call may still write its reply
		return answer, fmt.Errorf("miniredis does not answer: %w", ctx.Err())
	}
}

// meant restores the identity of an error that package rpc has turned into text.
func meant(err error) error {
	for _, known := range []error{ErrServerPort, ErrNoReplica, errReplicated} {
		if rest, is := strings.CutPrefix(fmt.Sprint(err), known.Error()); is {
			return fmt.Errorf("%w%s", known, rest)
		}
	}
	return err
}

// watch waits for harm. An unexpected end of the process is harm too.
func (s *hosted) watch() {
	defer close(s.harmed)
	if s.calls.Call(service+".Harm", true, &s.harm) == nil || s.closed.Load() {
		return
	}
	switch ended := s.child.Exit(); {
	case ended.Grown > 0:
		s.harm = harm{history.ClassMemory, fmt.Sprintf("commands of the lock made an embedded Redis use more than %d MiB", ended.Grown>>20)}
	case ended.Outside():
		s.harm = harm{history.ClassKilled, "miniredis, " + ended.Error()}
	default:
		s.harm = harm{history.ClassCrashed, "miniredis, " + ended.Error()}
	}
}

func (s *hosted) Harmed() <-chan struct{} { return s.harmed }

func (s *hosted) Harm() (class, what string) {
	// Ask again: watch may not have seen the latest harm yet.
	now, err := request[harm](context.Background(), s, "Harm", false)
	if err == nil {
		return now.Class, now.What
	}
	select {
	case <-s.harmed:
		return s.harm.Class, s.harm.What
	case <-time.After(adminTimeout):
		return history.ClassUnwatched, err.Error()
	}
}

func (s *hosted) Addr() string            { return s.addr }
func (s *hosted) Prefix() string          { return "" }
func (s *hosted) Options() *redis.Options { return quiet(&redis.Options{Addr: s.addr}) }

func (s *hosted) Version() string {
	return "miniredis " + proc.ModuleVersion("github.com/alicebob/miniredis/v2")
}

func (s *hosted) JumpClock(ctx context.Context, d time.Duration, _ []string) (proof string, err error) {
	return request[string](ctx, s, "JumpClock", d)
}

func (s *hosted) CountRealTimeReads() (int, error) { return 0, nil }

func (s *hosted) SetRate(rate float64) (restore func(), proof string, err error) {
	return s.begin(context.Background(), "SetRate", rate)
}

func (s *hosted) Refuse(ctx context.Context, r chaos.Refusal) (end func(), proof string, err error) {
	return s.begin(ctx, "Refuse", r)
}

// begin starts an effect that lasts until end is called.
func (s *hosted) begin(ctx context.Context, method string, arg any) (end func(), proof string, err error) {
	e, err := request[effect](ctx, s, method, arg)
	if err != nil {
		return nil, "", err
	}
	// End fails only if the process has ended, and the effect with it.
	return func() { _, _ = request[bool](context.Background(), s, "End", e.ID) }, e.Proof, nil
}

func (s *hosted) Stop(ctx context.Context, keepData bool) (proof string, err error) {
	return request[string](ctx, s, "Stop", keepData)
}

func (s *hosted) Start(ctx context.Context) (proof string, err error) {
	return request[string](ctx, s, "Start", true)
}

func (s *hosted) Replicate(ctx context.Context, lag time.Duration, _ Linker) error {
	_, err := request[bool](ctx, s, "Replicate", lag)
	return err
}

func (s *hosted) ServeReplica(ctx context.Context) (addr string, err error) {
	return request[string](ctx, s, "ServeReplica", true)
}

func (s *hosted) Promote(ctx context.Context) (proof string, err error) {
	return request[string](ctx, s, "Promote", true)
}

func (s *hosted) Close() error {
	s.closed.Store(true)
	s.child.End()
	<-s.child.Done()
	_ = s.calls.Close() // its pipes have ended
	return nil
}
