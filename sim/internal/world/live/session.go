// Package live runs one seed of a scenario in real time, with a process for each client. A command
// travels from the worker through the client's Toxiproxy proxy and tap to Redis.
//
// A scenario should give the same verdict here as in virtual time, and the history is in the
// scenario's time. A seed fixes the random draws, but not the machine's timing.
package live

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"golang.org/x/sync/semaphore"

	"github.com/lockchaos/simrun/internal/base/proc"
	"github.com/lockchaos/simrun/internal/redis/redisserver"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/sim/internal/world/live/worker"
)

// LeastLease is the shortest real lease that a live run can judge. A Redis client waits at least 50
// ms for a reply, and a machine may stall that long.
const LeastLease = 200 * time.Millisecond

// DefaultScale is the default speed-up of a live run. A lease of 30 s then lasts 1 s, and a guarded
// lock's safety margin of 12 ms still exceeds a busy machine's delays.
const DefaultScale = 30

// Options configure live runs.
type Options struct {
	Scale     float64        // seconds of the scenario per real second; 0: DefaultScale
	Redis     string         // as redisserver.List takes it; "": an embedded miniredis
	Servers   int            // the most servers that a run needs; default 1
	Shared    bool           // permit a server that holds other keys
	Toxiproxy string         // host:port of a Toxiproxy's API; "": an embedded one
	Worker    worker.Command // a zero Command: this program itself
	Bound     time.Duration  // see worker.Options.Bound; default 30 s
}

// Session is what live runs share. Its methods may be called from any goroutine.
//
// No field and no method mentions a world or a server, which reach redis.Client; see Build time in docs/design.md.
type Session struct {
	options Options
	proxies *proxyServer
	stalls  *monitor // of this process
	reaper  *proc.Reaper
	redis   string // product and version
	room    *semaphore.Weighted
	starts  *semaphore.Weighted // one run starts at a time, because starting processes delay others

	crowd          *semaphore.Weighted // the processes of [Session.Play]
	processStalled atomic.Bool         // a client or a server has stalled in some run

	declared map[string]worker.Declaration // each strategy's latest declaration; guarded by starts
}

// capacity bounds the workers of all concurrent runs. A single run may have more.
const capacity = 64

// Open checks the options and opens the shared resources. It returns a one-line error if Redis or
// Toxiproxy is unusable.
func Open(ctx context.Context, o Options) (*Session, error) {
	self, err := worker.Self()
	if err != nil {
		return nil, err
	}
	if o.Worker.Path == "" {
		o.Worker = self
	}
	o.Scale = cmp.Or(o.Scale, DefaultScale)
	o.Redis = cmp.Or(o.Redis, redisserver.Miniredis)
	s := &Session{options: o, stalls: startMonitor(stallInterval, new(stallDetector).look), room: semaphore.NewWeighted(capacity), starts: semaphore.NewWeighted(1)}
	s.crowd = semaphore.NewWeighted(maxProcesses)
	s.declared = map[string]worker.Declaration{}
	if err := s.open(ctx); err != nil {
		return nil, errors.Join(err, s.Close())
	}
	return s, nil
}

func (s *Session) open(ctx context.Context) (err error) {
	if s.reaper, err = proc.StartReaper(); err != nil {
		return err
	}
	if w := &s.options.Worker; w.Test { // it repeats the test's set-up, and faults kill it before any teardown
		temp, err := proc.NewTempFolder(s.reaper) // the reaper removes it
		if err != nil {
			return err
		}
		w.Env = slices.Concat(w.Env, temp.Env())
	}
	if s.proxies, err = openProxyServer(ctx, s.options.Toxiproxy); err != nil {
		return err
	}
	specs, err := redisserver.List(s.options.Redis, max(s.options.Servers, 1))
	if err != nil {
		return err
	}
	password := ""
	for place := range slices.Compact(specs) {
		probe, err := openServer(ctx, s, place, redisserver.Options{})
		if err != nil {
			return err
		}
		s.redis = probe.Version()
		if place == 0 {
			password = probe.Options().Password
		} else if probe.Options().Password != password {
			err = fmt.Errorf("%w: their passwords differ, but workers get only one", redisserver.ErrList)
		}
		if err := errors.Join(err, probe.Close()); err != nil {
			return err
		}
	}
	return nil
}

// openServer opens one Redis of a run. o.Prefix is empty for the run's first server.
func openServer(ctx context.Context, s *Session, place int, o redisserver.Options) (redisserver.Server, error) {
	ctx, cancel := context.WithTimeout(ctx, 15*time.Second)
	defer cancel()
	specs, err := redisserver.List(s.options.Redis, place+1)
	if err != nil {
		return nil, err
	}
	o.Shared, o.Reaper = s.options.Shared, s.reaper
	return redisserver.Open(ctx, specs[place], o)
}

// Setup describes what the runs use.
func (s *Session) Setup() *results.Setup {
	setup := &results.Setup{Redis: s.redis, Toxiproxy: s.proxies.description(), Scale: s.options.Scale}
	if !s.options.Worker.IsSelf() {
		setup.Worker = s.options.Worker.String()
	}
	return setup
}

// Close ends what the runs shared.
func (s *Session) Close() error {
	s.stalls.close()
	var err error
	if s.proxies != nil {
		err = s.proxies.close()
	}
	return errors.Join(err, s.reaper.Close())
}
