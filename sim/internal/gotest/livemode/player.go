// Package livemode plays the live runs of a go test.
//
// A lock from elsewhere has intervals of its own, which no scale shortens, and the machine may be
// busy. Neither may lead to blame. So only long scenarios run faster than real time, and a failure
// counts only after an undisturbed run in real time has shown it.
package livemode

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"sync"
	"time"

	"github.com/redis/go-redis/v9/logging"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/redis/redisserver"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/sim/internal/gotest"
	"github.com/lockchaos/simrun/sim/internal/strategy"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
	"github.com/lockchaos/simrun/sim/internal/world/live"
	"github.com/lockchaos/simrun/sim/internal/world/live/worker"
)

// Mode is live mode for [gotest.TestLive]. The test binary must call [ServeHelper] at its start.
var Mode = gotest.Live{Serve: worker.RunInTest, Open: open}

// ServeHelper does not return in a process that was started as a Redis server.
func ServeHelper() {
	if redisserver.IsHost(os.Args[1:]) {
		redisserver.RunHost()
	}
}

// playFunc is [live.Session.Play].
type playFunc func(ctx context.Context, j engine.Job, scale float64, peek func(live.Played)) (live.Played, error)

// player implements [gotest.Player].
type player struct {
	session *live.Session
	play    playFunc
	probe   *prober
	seen    sightings
	log     func(string)
	linger  time.Duration // before a repetition, because many runs are judged at once when the probe ends

	mu      sync.Mutex
	leftOut time.Duration // the length of the longest scenario that did not fit

	end     context.CancelFunc // ends the probe
	probing sync.WaitGroup
}

// patience is how long a call into the lock may outlast its context. A lock that ignores its
// context returns when the others are done, which may take minutes.
const patience = 8 * time.Minute

func open(ctx context.Context, s strategy.Strategy, client *exec.Cmd, log func(string)) (gotest.Player, error) {
	if s.Serve != nil {
		return nil, errors.New("a lock with Serve runs only in virtual time; use simtest.Test")
	}
	logging.Disable() // the results report what happens to simrun's own connections
	session, err := live.Open(ctx, live.Options{Scale: 1, Worker: worker.OfTest(client), Bound: patience})
	if err != nil {
		return nil, err
	}
	p := &player{session: session, play: session.Play, log: log, linger: time.Second}
	ctx, p.end = context.WithCancel(ctx)
	if p.probe, err = startProbe(ctx, s, p.play, &p.probing); err != nil {
		return nil, errors.Join(err, p.Close())
	}
	return p, nil
}

func (p *player) Setup() *results.Setup { return p.session.Setup() }

func (p *player) Traits() *history.Traits {
	if !engine.Closed(p.probe.done) {
		return nil
	}
	return p.probe.exact.traits
}

func (p *player) ProvedIn(defect string) string { return p.seen.solidIn(failure{cause: defect}) }

func (p *player) Notes() []string {
	p.mu.Lock()
	defer p.mu.Unlock()
	notes := []string{p.seen.note()}
	if p.leftOut > 0 {
		enough := (p.leftOut*3/2 + 5*time.Minute).Round(time.Minute) // for the probe and a repetition too
		notes = append(notes, fmt.Sprintf("to leave nothing out, pass -timeout %.0fm to this test alone, or let the lock use Env.Lease", enough.Minutes()))
	}
	return notes
}

// leaveOut notes the length of a scenario that did not fit.
func (p *player) leaveOut(length time.Duration) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.leftOut = max(p.leftOut, length)
}

func (p *player) Close() error {
	p.end()
	p.probing.Wait()
	return p.session.Close()
}
