package miniserver

import (
	"fmt"
	"maps"
	"time"

	"github.com/lockchaos/simrun/internal/base/dialect"
)

// replica is lag behind its primary, unless WAIT has confirmed more or it has stalled. The primary's
// mutex guards its changing fields.
type replica struct {
	lag     time.Duration
	held    []moment  // the first is the replica's state, the last the primary's
	steady  bool      // clients read it, so WAIT does not hurry it
	stalls  int       // in force
	stalled time.Time // when the first of them began

	began     time.Time // its periodic acknowledgements count from here
	confirmed time.Time // of the latest write that WAIT has confirmed
}

// moment is a state of the primary, and when it began.
type moment struct {
	since time.Time
	snapshot
}

// newReplica returns a replica that is in sync with the state s.
func newReplica(lag time.Duration, now time.Time, s snapshot) *replica {
	return &replica{lag: lag, held: []moment{{now, s}}, began: now}
}

// note records what the primary holds from now on.
func (r *replica) note(now time.Time, s snapshot) {
	if last := r.held[len(r.held)-1]; maps.EqualFunc(last.snapshot, s, value.equal) {
		return
	}
	r.held = append(r.held, moment{now, s})
	r.catchUp(now)
}

// catchUp drops the states that the replica has passed.
func (r *replica) catchUp(now time.Time) { r.receive(now.Add(-r.lag)) }

// receive gives the replica the writes up to a time, as far as it can get them.
func (r *replica) receive(until time.Time) {
	for len(r.held) > 1 && !r.held[1].since.After(until) && r.gets(r.held[1].since) {
		r.held[0] = moment{}
		r.held = r.held[1:]
	}
}

// gets reports whether a write of that time can reach the replica now.
func (r *replica) gets(written time.Time) bool { return r.stalls == 0 || !written.After(r.stalled) }

// delay is how long after a write the replica confirms it to WAIT. The lag of a failover is only the
// worst that can happen to a write that nobody asked about.
func (r *replica) delay() time.Duration {
	if r.steady {
		return r.lag
	}
	return min(r.lag, time.Millisecond)
}

// ackPeriod is how often a replica reports its progress unasked. Only a WAIT that blocks asks it.
const ackPeriod = time.Second

// acknowledged reports whether the primary knows, without asking, that the replica has a write of that time.
func (r *replica) acknowledged(written, now time.Time) bool {
	arrived := written.Add(r.delay())
	lastAck := r.began.Add(now.Sub(r.began).Truncate(ackPeriod))
	return r.gets(written) && !arrived.After(now) && (!written.After(r.confirmed) || !arrived.After(lastAck))
}

// promote returns the replica's state, and how it differs from last, the primary's state.
// The server's clock shows clock.
func (r *replica) promote(now, clock time.Time, last snapshot) (s snapshot, loss Loss) {
	r.catchUp(now)
	s = r.held[0].alive(clock)
	loss.Keys = len(last)
	for k, v := range last {
		old, there := s[k]
		switch {
		case !there:
			loss.Gone++
		case !v.equal(old):
			loss.Older++
		}
	}
	for k := range s {
		if _, there := last[k]; !there {
			loss.Back++
		}
	}
	return s, loss
}

// Loss counts what a failover lost.
type Loss struct {
	Keys  int // keys on the primary
	Gone  int // keys that never reached the replica
	Older int // keys that have an older value
	Back  int // removed keys that the replica still had
}

func (l Loss) String() string {
	return fmt.Sprintf("of %d keys %d are lost and %d as they were before; %d that were gone are back", l.Keys, l.Gone, l.Older, l.Back)
}

// Replicate gives the server a new replica, which starts in sync and gets changes after lag, or when
// WAIT asks for them.
func (s *Server) Replicate(lag time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.replica.Store(newReplica(lag, time.Now(), take(s.Mini, s.tick())))
}

// EnsureReplica gives the server a replica without lag, unless it has one.
func (s *Server) EnsureReplica() {
	if s.replica.Load() == nil {
		s.Replicate(0)
	}
}

// Lag returns the replica's lag, if there is a replica.
func (s *Server) Lag() (lag time.Duration, ok bool) {
	if r := s.replica.Load(); r != nil {
		return r.lag, true
	}
	return 0, false
}

// Note must follow each change through Mini. It passes the change on to the replica.
func (s *Server) Note() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.version.Add(1)
	s.note()
}

func (s *Server) note() {
	if r := s.replica.Load(); r != nil {
		now := time.Now()
		r.note(now, take(s.Mini, s.tick()))
		for _, c := range s.writers {
			c.wrote = now
		}
	}
	s.writers = nil
}

// Promote replaces the data with those of the replica, which must exist. The server has no
// replica afterwards. Connections stay open.
func (s *Server) Promote() (lag time.Duration, loss Loss, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	r := s.replica.Swap(nil)
	s.failovers.Add(1)
	s.boot()
	held, loss := r.promote(time.Now(), s.now, take(s.Mini, s.now))
	if err := held.restore(s.Mini, s.now); err != nil {
		return 0, Loss{}, fmt.Errorf("promote the replica: %w", err)
	}
	return r.lag, loss, nil
}

// Follow makes s a read-only view of primary's replica. Call it after primary's
// [Server.Replicate], and before s gets a command.
func (s *Server) Follow(primary *Server) {
	s.primary, s.dialect = primary, primary.dialect
	primary.mu.Lock()
	primary.follower, primary.replica.Load().steady = s, true
	primary.mu.Unlock()
	s.Refuse(dialect.Refusal{Error: "READONLY"}, nil)
}

// catchUp loads what has reached the replica, before a command. The mutex is held.
func (s *Server) catchUp() {
	if s.primary == nil {
		return
	}
	s.primary.mu.Lock()
	defer s.primary.mu.Unlock()
	r := s.primary.replica.Load()
	r.catchUp(time.Now())
	if err := r.held[0].restore(s.Mini, s.tick()); err != nil {
		s.Lack("replication of " + err.Error())
	}
}
