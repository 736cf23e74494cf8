package live

import (
	"errors"
	"fmt"
	"net"
	"regexp"
	"strings"
	"sync/atomic"
	"time"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/redis/redisserver"
)

// This file finds out whether the servers of a run have done what its faults asked for.

// timeWatch follows whether a lock has read a clock that a jump could not move. The server counts those reads, also in
// scripts, but other clients may share it.
type timeWatch struct {
	readsBefore        int
	mayRead, hasJumped atomic.Bool
}

var callsTime = regexp.MustCompile(`(?i)['"]time['"]`)

// note takes a command. Its Text is its script, unless the server knew that before the run.
func (t *timeWatch) note(e history.Event) {
	isUnknownCode := strings.HasPrefix(e.Detail, "evalsha") && e.Text == "" || strings.HasPrefix(e.Detail, "fcall")
	if e.Kind == history.Command && (e.Detail == "time" || isUnknownCode || callsTime.MatchString(e.Text)) {
		t.mayRead.Store(true)
	}
}

var errUnmovedTime = errors.New("the lock reads TIME, which a clock jump cannot move on a real server; use miniredis, or virtual time")

func (t *timeWatch) err(s redisserver.Server) error {
	if !t.mayRead.Load() || !t.hasJumped.Load() {
		return nil
	}
	switch reads, err := s.CountRealTimeReads(); {
	case err != nil:
		return fmt.Errorf("a clock jump cannot move TIME, and the server does not say whether the lock reads it: %w", err)
	case reads != t.readsBefore:
		return errUnmovedTime
	}
	return nil
}

// err fails if a toxic has not lasted, or if the proxy no longer passes a connection on to the tap.
func (r route) err() error {
	if lost := r.proxy.lostToxic.Load(); lost != nil {
		return *lost
	}
	before := r.tap.Accepted()
	conn, err := net.DialTimeout("tcp", r.proxy.Addr(), monitorTimeout)
	if err != nil {
		return fmt.Errorf("the proxy %s has stopped serving: %w", r.proxy.p.Name, err)
	}
	defer func() { _ = conn.Close() }() // nothing was sent
	for end := time.Now().Add(monitorTimeout); r.tap.Accepted() == before; time.Sleep(time.Millisecond) {
		if time.Now().After(end) {
			return fmt.Errorf("the proxy %s has stopped serving; check Toxiproxy's log, and its limit on open files", r.proxy.p.Name)
		}
	}
	return nil
}
