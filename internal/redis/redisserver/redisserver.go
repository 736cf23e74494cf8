// Package redisserver opens the Redis server of a live run: miniredis in a child process (hosted),
// a new redis-server process (spawned), or a server that is already running (external).
//
// An unusable server is rejected with a one-line error before any run. Nothing remains of a server
// that simrun started, and other servers lose only the run's keys. Clusters and TLS are not
// supported.
package redisserver

import (
	"context"
	"errors"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/base/proc"
)

// The specs of the servers that [Open] starts.
const (
	Miniredis   = "miniredis"
	RedisServer = "redis-server"
)

// Reasons why a server cannot be used.
var (
	ErrSpec              = errors.New("unusable redis address")
	ErrList              = errors.New("unusable list of independent redis servers")
	ErrServerMissing     = errors.New("redis-server is not in $PATH")
	ErrServerPort        = errors.New("port is taken")
	ErrServerStart       = errors.New("redis-server does not start")
	ErrServerPassword    = errors.New("redis server refuses access")
	ErrServerOld         = errors.New("redis server is too old")
	ErrServerReplica     = errors.New("redis server is a replica")
	ErrServerWrites      = errors.New("redis server accepts no writes")
	ErrServerUnreachable = errors.New("redis server does not answer")
	ErrServerForeign     = errors.New("redis server holds other keys")
	ErrDown              = errors.New("redis server is down")
	ErrNoReplica         = errors.New("redis server has no replica in step")
	ErrClosed            = errors.New("redis server is closed")

	errReplicated = errors.New("it has a replica")
)

// Options configure [Open].
type Options struct {
	// Shared permits a running server that holds keys simrun did not write.
	Shared bool
	// Prefix begins the run's keys on a running server; one is made up if it is empty.
	// Servers of one run share it.
	Prefix string
	// Dialect names the server that miniredis simulates; a real server ignores it.
	Dialect string
	// Database is the one with the lock's keys. A miniredis reports the use of any other.
	Database int
	// Reaper is told of the processes and directories of a server started
	// here. It may be nil.
	Reaper *proc.Reaper
}

// Server is an open Redis server. Its methods may be called from any goroutine.
type Server interface {
	// Addr returns host:port. A failover may change it, so call Addr before each connection.
	Addr() string
	// Version returns the product and its version, such as "redis-server 7.0.15".
	Version() string
	// Prefix begins every key of this run. It is empty if simrun started the server.
	Prefix() string
	// Options configure an admin connection, with the password and a dialer that follows Addr.
	Options() *redis.Options
	// Harm returns a finding if clients have overwhelmed a miniredis, or if a server that simrun did not
	// start has restarted or evicted keys since Open.
	Harm() (class, what string)
	// Harmed is closed once harm by clients makes the rest of the run pointless.
	Harmed() <-chan struct{}
	// JumpClock steps the server's clock by d. On a real server it moves the expiry of each key
	// under Prefix by -d instead. TIME and the expiry of hash fields do not move there. A shared server
	// may be too large to search while clients wait, so only the known keys move on it.
	JumpClock(ctx context.Context, d time.Duration, known []string) (proof string, err error)
	// CountRealTimeReads returns how often any client or script has called a TIME that JumpClock cannot move.
	CountRealTimeReads() (int, error)
	// SetRate sets the speed of the clock. A real server returns chaos.ErrUnsupported.
	SetRate(rate float64) (restore func(), proof string, err error)
	// Close ends the server, or removes the run's keys if simrun did not start the server.
	Close() error

	// The remaining methods return chaos.ErrUnsupported if simrun did not start the server.

	// Stop ends the server with all its connections, subscriptions and loaded scripts.
	Stop(ctx context.Context, keepData bool) (proof string, err error)
	// Start brings a stopped server back at the same address.
	Start(ctx context.Context) (proof string, err error)
	// Replicate adds a replica and waits until it has caught up. Miniredis makes no link.
	Replicate(ctx context.Context, lag time.Duration, link Linker) error
	// ServeReplica lets clients read the replica. The server must not fail over afterwards.
	ServeReplica(ctx context.Context) (addr string, err error)
	// Promote kills the server and puts the replica in its place. The new primary has no replica.
	Promote(ctx context.Context) (proof string, err error)
	// Refuse makes the server refuse writes, also in scripts. The first call for an error is slow.
	Refuse(ctx context.Context, r chaos.Refusal) (end func(), proof string, err error)
}

// Link is a replica's connection to its primary, which can be made slow: data in
// flight when the primary dies never arrives.
type Link interface {
	// Addr is where the replica connects to.
	Addr() string
	// Delay holds back what the primary sends by lag and reports how that was
	// verified.
	Delay(lag time.Duration) (proof string, err error)
	Close() error
}

// Linker makes the link to the primary at upstream.
type Linker func(upstream string) (Link, error)
