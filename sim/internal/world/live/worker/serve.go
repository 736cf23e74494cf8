package worker

import (
	"bufio"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"runtime/debug"
	"strings"
	"sync"
	"time"

	"github.com/redis/go-redis/v9"
	"github.com/redis/go-redis/v9/maintnotifications"

	"github.com/lockchaos/simrun/internal/base/limits"
	"github.com/lockchaos/simrun/internal/base/proc"
	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/sim/internal/strategy"
	"github.com/lockchaos/simrun/sim/internal/strategy/errclass"
	"github.com/lockchaos/simrun/sim/internal/strategy/lockers"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
)

// Run serves the process that started this one, and never returns. Call it if
// [Is], after all strategies are registered and before flags are parsed. The
// standard input and output belong to the protocol; see [proc.TakeStreams].
func Run() {
	debug.SetMaxStack(limits.GoStack)
	in, out := proc.TakeStreams()
	os.Exit(Main(in, out, os.Stderr))
}

// RunInTest is [Run] for the lock of a test. The test may have printed before, so a greeting marks
// where the protocol begins.
func RunInTest(own strategy.Strategy) {
	debug.SetMaxStack(limits.GoStack)
	in, out := proc.TakeStreams()
	fmt.Fprint(out, "\n", greeting)
	os.Exit(Main(in, out, os.Stderr, own))
}

// Main serves requests with the lock of a registered strategy, or of one in own. It returns after a stop request or at
// the end of the input, even if the lock is busy. The result is the exit code: 0, or 2 for a
// malformed request.
func Main(in io.Reader, out, log io.Writer, own ...strategy.Strategy) int {
	proc.AnswerPings()
	ctx, end := context.WithCancelCause(context.Background())
	s := &server{ctx: ctx, out: json.NewEncoder(out), log: log, own: own}
	requests := make(chan Request)
	go func() { end(s.read(in, requests)) }()
	go s.serve(requests, end)
	<-ctx.Done()
	if err := context.Cause(ctx); !errors.Is(err, context.Canceled) {
		fmt.Fprintf(log, "worker: %v\n", err)
		return 2
	}
	return 0
}

// server is the worker's side of the protocol.
type server struct {
	ctx context.Context // ends with Main
	log io.Writer
	own []strategy.Strategy

	answering sync.Mutex // guards out
	out       *json.Encoder

	redis   lockers.Clients
	threads []*engine.Holder
	depth   int // how deep a thread may enter its lock
	keys    int // that each thread locks
	release releaseSite
	atStart []string // the goroutines that were there when the locks had been made
}

// read reads ahead, to notice the end of in during a request.
func (s *server) read(in io.Reader, requests chan<- Request) error {
	lines := bufio.NewScanner(in)
	lines.Buffer(nil, limits.Answer)
	for lines.Scan() {
		r, err := parseRequest(lines.Bytes())
		if err != nil {
			return fmt.Errorf("request %.120q: %w", lines.Bytes(), err)
		}
		select {
		case requests <- r:
		case <-s.ctx.Done():
			return nil
		}
	}
	if err := lines.Err(); err != nil {
		return fmt.Errorf("reading a request: %w", err)
	}
	return nil
}

// serve answers requests, concurrently if the worker has several threads. It calls end after a
// stop request or an error.
func (s *server) serve(requests <-chan Request, end func(error)) {
	defer s.closeClients()
	for s.ctx.Err() == nil {
		select {
		case r := <-requests:
			if len(s.threads) > 1 && r.Do != DoStop {
				go s.reply(r, end)
			} else {
				s.reply(r, end)
			}
		case <-s.ctx.Done():
		}
	}
}

// reply answers a request.
func (s *server) reply(r Request, end func(error)) {
	a := s.answer(r)
	a.ID = r.ID
	s.answering.Lock()
	defer s.answering.Unlock()
	if err := s.out.Encode(a); err != nil {
		end(fmt.Errorf("answering: %w", err))
	} else if r.Do == DoStop {
		end(nil)
	}
}

func (s *server) answer(r Request) Answer {
	switch {
	case r.Do == DoStop:
		return Answer{OK: true}
	case r.Do == DoStart:
		if err := s.start(r.Config); err != nil {
			return Answer{Error: err.Error()}
		}
		return Answer{OK: true}
	case s.threads == nil:
		return Answer{Error: "not started"}
	case r.Thread >= len(s.threads):
		return Answer{Error: "no such thread"}
	}
	return s.do(s.threads[r.Thread], r)
}

// do carries out a thread's request.
func (s *server) do(h *engine.Holder, r Request) (a Answer) {
	switch r.Do {
	case DoAcquire:
		if h.Depth() == s.depth && h.Reenters() {
			fmt.Fprintln(s.log, "worker: acquire: a lease is already held")
			return Answer{Error: errclass.Other}
		}
		a.Fence, a.Error = h.Acquire(engine.Try{Wait: duration(r.WaitMS), Ends: r.ends(), Cancelled: r.Cancelled, Once: r.Once})
		a.Silent = a.Error == "" && h.Silent()
	case DoWork, DoCheck: // a check is work that takes no time
		if l, ok := h.Lease().(interface{ LostStartsGoroutine() bool }); !ok || !l.LostStartsGoroutine() {
			h.AskLost()
		}
		switch {
		case r.Do == DoCheck && h.Depth() == 0:
			a.Lost = errclass.NotHeld
		case r.Anyway:
			spend(s.ctx, duration(r.MS), nil)
		case !spend(s.ctx, duration(r.MS), h.Loss()):
			cause, _ := h.Lost()
			a.Lost = cmp.Or(cause, errclass.LeaseLost)
		}
	case DoExtend:
		a.Error = h.Extend(duration(r.MS))
	case DoHeld:
		if held, class := h.Held(); !held || class != "" {
			a.Lost = cmp.Or(class, errclass.NotHeld)
		}
	case DoRelease:
		if r.Again {
			a.Error = h.ReleaseAgain()
		} else {
			a.Stack = s.release.during(func() { a.Error = h.Release(r.Cancelled, r.ends()) })
		}
	case DoOccupy:
		h.Occupy(duration(r.MS))
	case DoClose:
		h.Close()
	case DoCloseLock:
		if closeLock := lockers.Closer(h.Lock); closeLock != nil && !h.LockClosed.Swap(true) {
			_ = closeLock()
		}
	case DoLeaks:
		a.Stack = s.leaked()
	case DoSend:
	default:
		a.Error = "unknown request"
	}
	a.OK = a.Error == "" && a.Lost == ""
	return a
}

// start makes the locks.
func (s *server) start(c *Config) error {
	switch {
	case s.threads != nil:
		return errors.New("started already")
	case c == nil || c.Version < 1 || c.Version > Version:
		return fmt.Errorf("this worker speaks versions 1 to %d of the protocol", Version)
	case !(c.Scale >= 1):
		return fmt.Errorf("the scale is %v, less than 1", c.Scale)
	}
	st, ok := strategy.Lookup(c.Strategy, s.own...)
	if !ok {
		return fmt.Errorf("unknown strategy %q", c.Strategy)
	}
	addrs := append([]string{c.Redis}, c.Servers[min(1, len(c.Servers)):]...)
	s.depth = max(1, c.Depth)
	maker := strategy.Maker{
		Strategy: st, Servers: len(addrs), Keys: c.Keys, Opposite: c.Opposite,
		Env: strategy.Env{
			Key: c.Key, Owner: c.Owner, Lease: duration(c.LeaseMS), Renew: duration(c.RenewMS),
			Cap: c.Cap, Margin: duration(c.MarginMS), Depth: s.depth, Scale: c.Scale,
		},
		Jitter: func(thread int, _ string) *rand.Rand { return rand.New(rand.NewPCG(c.JitterSeed, uint64(thread))) },
	}
	if c.Replica != "" {
		addrs = append(addrs, c.Replica)
	}
	for _, addr := range addrs {
		o := redisOptions(c, addr)
		if c.Sites {
			announceSites(o)
			o.Limiter = &s.release
		}
		s.redis = append(s.redis, redis.NewClient(o))
	}
	threads := make([]*engine.Holder, max(1, c.Threads))
	for i := range threads {
		threads[i] = &engine.Holder{Context: s.ctx, Clients: s.redis, Timeout: scaled(releaseTimeout, c.Scale), Returned: s.logError}
	}
	maker.Clients = s.redis
	if err := (engine.LockPlan{Depth: s.depth, OwnLocks: c.OwnLocks}).Make(threads, maker.New); err != nil {
		s.closeClients()
		return err
	}
	s.threads, s.keys, s.atStart = threads, max(1, c.Keys), goroutineIDs()
	return nil
}

func (s *server) closeClients() {
	s.redis.Close()
	s.redis = nil
}

// logError logs an error of the lock, unless it is a plain refusal.
func (s *server) logError(call string, err error) {
	if err != nil && !errors.Is(err, lock.ErrNotAcquired) && !errors.Is(err, errors.ErrUnsupported) {
		fmt.Fprintf(s.log, "worker: %s: %v\n", strings.ToLower(call), err)
	}
}

const (
	// The defaults of go-redis.
	poolTimeout  = engine.ReplyTimeout + time.Second
	dialInterval = 100 * time.Millisecond // between attempts to connect

	// releaseTimeout bounds a release, as in the virtual world.
	releaseTimeout = 10 * time.Second

	// leastTimeout is more than a busy machine takes to wake a process and pass a
	// command through two proxies: a shorter timeout would measure the machine
	// rather than the lock.
	leastTimeout = 50 * time.Millisecond
)

// scaled converts a timeout in the scenario's time to the run's.
func scaled(d time.Duration, scale float64) time.Duration {
	return max(time.Duration(float64(d)/scale), leastTimeout)
}

// redisOptions mirror those of the virtual world. The timeouts shrink with the lease, so that their
// ratio stays the same.
func redisOptions(c *Config, addr string) *redis.Options {
	return &redis.Options{
		Addr:                     addr,
		Password:                 c.Password,
		DisableIdentity:          true,
		DialTimeout:              scaled(engine.DialTimeout, c.Scale),
		DialerRetryTimeout:       max(time.Duration(float64(dialInterval)/c.Scale), time.Millisecond),
		ReadTimeout:              scaled(engine.ReplyTimeout, c.Scale),
		WriteTimeout:             scaled(engine.ReplyTimeout, c.Scale),
		PoolTimeout:              scaled(poolTimeout, c.Scale),
		ContextTimeoutEnabled:    c.ContextTimeout,
		MinRetryBackoff:          -1, // as in the virtual world, where backoff cannot be seeded
		MaxRetryBackoff:          -1,
		PoolSize:                 engine.PoolSize(c.Pool),
		MaintNotificationsConfig: &maintnotifications.Config{Mode: maintnotifications.ModeDisabled},
	}
}

// sliceOf returns how long a process works at a stretch. Long work has longer slices, because
// hundreds of workers may share the machine.
func sliceOf(work time.Duration) time.Duration {
	return min(max(work/100, 5*time.Millisecond), 100*time.Millisecond)
}

// spend works for d and reports whether the lease lasted that long. It returns
// early if the lease is lost or ctx is done.
func spend(ctx context.Context, d time.Duration, lost <-chan struct{}) bool {
	slice := sliceOf(d)
	for d > 0 && !engine.Closed(lost) && ctx.Err() == nil {
		begun := time.Now()
		select {
		case <-time.After(min(d, slice)):
		case <-lost:
		case <-ctx.Done():
		}
		d -= counted(time.Since(begun), slice)
	}
	return !engine.Closed(lost)
}

// counted returns the part of a slice's duration d that counts as work. A slice that takes far
// longer than planned means that the process was stopped, and that time is not work.
func counted(d, slice time.Duration) time.Duration { return min(d, 2*slice) }
