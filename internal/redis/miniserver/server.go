// Package miniserver makes miniredis behave like Redis, for the virtual and the live world.
// Miniredis holds the data and applies plain commands. This package adds the clock, restarts,
// a replica, Sentinel, a Cluster of one shard, refusals, transactions, scripts, blocking and newer commands.
//
// The replica is a series of snapshots of the watched database. It has no streams or HyperLogLogs,
// because locks do not use them.
package miniserver

import (
	"fmt"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/alicebob/miniredis/v2"

	"github.com/lockchaos/simrun/internal/base/dialect"
	"github.com/lockchaos/simrun/internal/redis/keyobserver"
	"github.com/lockchaos/simrun/internal/redis/luaeval"
)

// Server is a simulated Redis. It is safe for concurrent use.
type Server struct {
	// Mini holds the data. Call [Server.Tick] before using it, and [Server.Note] after a change.
	Mini *miniredis.Miniredis
	// InScript, if set before the first command, gets each command that a script calls.
	// It must not call the server.
	InScript func(name string, args []string)
	// OnWrite is like InScript, for each command that may change data, in a script or not.
	OnWrite func(name string, args []string)
	// OnAtomic is like InScript, and gets the keys of each command, script and transaction.
	OnAtomic func(keys []string)
	// AssumesReplica lets WAIT count one healthy replica where none is simulated, because no fault needs it.
	// It also lets the replica stand for as many as a WAIT asks for.
	AssumesReplica bool

	mu           sync.Mutex // held for a whole command; taken before miniredis's lock
	dialect      *dialect.Dialect
	store        *store
	watchedDB    int // see Watch
	clients      map[*Client]bool
	lastID       int                        // of a client
	scripts      map[string]*luaeval.Script // by SHA-1
	random       luaeval.Random
	refusals     []*refusal
	waiters      []*waiter // oldest first
	written      []string  // arguments of writes that the waiters have not seen
	writers      []*Client // whose writes of the current command go to the replica
	watched      bool      // a client has sent WATCH
	polled       polled
	started, now time.Time // by the server's clock; now is the time of the current command
	clock        clock
	rates        []*float64 // set by SetRate and not restored; the last one applies

	version      atomic.Uint64 // see Version
	fieldsExpire atomic.Bool   // a hash field has had a TTL
	drifts       atomic.Bool   // the clock's rate is not 1

	replica atomic.Pointer[replica] // nil if there is none
	primary *Server                 // set by Follow; it gets the findings of both servers

	successor *Server // of the old primary that Split has made; it gets the findings too

	follower     *Server       // the server that has called Follow, or nil
	relayed      []publication // on their way to the follower, oldest first
	broadcasting sync.Mutex    // keeps broadcasts apart; taken before mu

	failovers atomic.Int64
	sentinel  atomic.Pointer[Server] // nil until a client needs it
	monitored *Server                // set if this server is a Sentinel
	asked     []string               // the groups that clients have asked this Sentinel about

	harm, lack atomic.Pointer[harm] // set by SetHarm and Lack
	harmed     chan struct{}
}

// New returns a server whose clock shows time.Now. It does not listen: see [Server.Serve].
func New() (*Server, error) {
	s := &Server{Mini: miniredis.NewMiniRedis(), clock: newClock(time.Now()), harmed: make(chan struct{})}
	s.dialect, s.clients = dialect.Default, map[*Client]bool{}
	s.boot()
	s.started = s.now.Add(-uptime)
	s.Mini.ClockTTL(true)
	conn, err := s.Mini.Dial() // starts miniredis without a listener
	if err != nil {
		return nil, fmt.Errorf("start miniredis: %w", err)
	}
	s.store = newStore(s.Mini.Server())
	return s, conn.Close()
}

// uptime is the age of a new server: some locks distrust a server that has just started.
const uptime = 24 * time.Hour

// Simulate chooses the product and version to imitate.
func (s *Server) Simulate(d *dialect.Dialect) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.dialect = d
}

// boot resets the state that Redis never persists. The mutex is held.
func (s *Server) boot() {
	s.version.Add(1)
	s.scripts, s.random, s.started = map[string]*luaeval.Script{}, luaeval.Unseeded, s.tick()
}

// Version returns a number that changes when the result of [Server.Key] may have changed,
// except by the key's expiry.
func (s *Server) Version() uint64 {
	if s.fieldsExpire.Load() || s.drifts.Load() { // time alone changes the value, or the rounding of the expiry
		s.version.Add(1)
	}
	return s.version.Load()
}

// Key reads a key as it is now.
func (s *Server) Key(key string) keyobserver.State {
	s.mu.Lock()
	defer s.mu.Unlock()
	now := s.tick()
	db := s.Mini.DB(0) // removes expired keys
	if !db.Exists(key) {
		return keyobserver.State{}
	}
	v, _ := read(db, key, now) // the value of an unsupported type stays empty
	v.Ranked = slices.Collect(maps.Keys(v.scores))
	state := v.Held()
	if !v.expires.IsZero() {
		state.Expires = time.Now().Add(s.clock.real(v.expires.Sub(now)))
	}
	return state
}

// Restart drops the scripts, and the keys unless keepData is set. It returns a text such as
// "2 keys lost". Connections stay open.
func (s *Server) Restart(keepData bool) (keys string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.boot()
	n := len(s.Mini.Keys())
	if keepData {
		return fmt.Sprintf("%d keys kept", n)
	}
	s.Mini.FlushAll()
	s.note()
	return fmt.Sprintf("%d keys lost", n)
}
