// Package adapter defines [Strategy] and [Env], which connect a lock to simrun. A first test sets only
// Strategy.New, and reads Env.Redis, Env.Key and Env.Lease. Packages sim and simtest have aliases for both
// types, so a test need not import this package.
package adapter

import (
	"context"
	"net"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/lockchaos/simrun/internal/base/host"
	"github.com/lockchaos/simrun/lock"
)

// Env holds the settings from which a strategy makes a client's lock.
type Env struct {
	// Redis is the client's own connection pool. A strategy that needs a client
	// of another library dials with Redis.Options().Dialer.
	Redis *redis.Client
	// Servers has the client's pool for each independent server. The first is Redis.
	Servers []*redis.Client
	Key     string        // the lock's key
	Owner   string        // the client's name, unique among the running clients
	Lease   time.Duration // how long the key lives
	Renew   time.Duration // between renewals
	Cap     int           // the most renewals, for a lock that caps them
	// Margin is how long before the end of its lease a lock with its own deadline stops the holder; 0 means its default.
	Margin time.Duration
	// Depth is how deep the client enters the lock; 0 means 1. If the lock is not re-entrant and
	// refuses its own holder, the client continues without the inner entry.
	Depth  int
	Jitter func() float64 // in [0,1), from the client's own seeded generator
	// Now is the client's wall clock, which the fault client-clock steps. Pass it to a lock that sends
	// times to Redis or compares them with stored ones. Measure durations with time.Now and time.Since.
	Now func() time.Time
	// Scale is the speed-up of a live run; 0 means 1. Lease and Renew are already scaled.
	// A strategy must divide its own pauses by Scale.
	Scale float64
	// Replica is the client's pool for a read-only replica that lags by the scenario's
	// replica-lag. In a scenario without a replica it equals Redis.
	Replica *redis.Client
	// SentinelAddr is the address of the simulated Sentinel, which knows Redis by any name. A Cluster client starts
	// from Redis.Options().Addr instead. It is empty in live mode.
	SentinelAddr string
	// Dial connects the client to the server of [Strategy].Serve, whatever the address. It is
	// nil for a strategy without Serve.
	Dial func(ctx context.Context, network, address string) (net.Conn, error)
	// Transact runs f on a record that all clients of the run share. Call it through simtest.Shared,
	// which gives the record a type. It works in virtual time only.
	Transact func(key string, f func(record *any))
	// Violated reports that a rule of your application is broken. The rule is a sentence such as "no
	// order is charged twice", and the format says what happened. The test then fails for the defect
	// "rule-no-order-is-charged-twice", unless a known risk or a defect of the lock explains it.
	// It works in virtual time only.
	Violated func(rule, format string, args ...any)
	// Host lets simrun's own shims take part in virtual time. A lock has no use for it.
	Host host.Process
}

// Strategy is a lock under test.
type Strategy struct {
	Name    string // in reports and for -strategy; optional in a test
	Summary string // one line for reports
	// Accept names the defects that you have decided to live with, such as "no-renewal". Any other
	// defect still fails. "NAME:SCENARIO" accepts a defect in one scenario only; "unexplained" and
	// "unknown" need that form. A failing test prints the line to add.
	Accept []string
	// Like accepts the defects of a reference lock, such as "token". Accept is more exact.
	Like string
	// New makes the lock of one client. It is the only field that a test must set.
	New func(Env) (lock.Locker, error)
	// Lease is the lease to which the built-in scenarios are scaled; they also pass it as Env.Lease.
	// simrun finds a fixed lease of 200 ms to 5 minutes by itself. Any other may have the wrong unit,
	// and is a defect until you declare it here.
	Lease time.Duration
	// Quorum means that the lock spans Env.Servers, and its holder has the key on a majority
	// of them. Otherwise the key on the first server decides.
	Quorum bool
	// Keeps, if set, names keys that may outlive the run without expiry, such as a fence counter.
	Keeps func(key string) []string
	// OnRequest means that the lock runs only if -strategy names it or is "all".
	OnRequest bool
	// Watches, if set, names the keys that the lock uses instead of Env.Key: one key, or several
	// of which the holder has a majority. In virtual time, simrun finds a prefixed key by itself.
	Watches func(key string) []string
	// BySections means that the key does not identify the holder, as with a timestamp, a sorted
	// set, a channel or a list. simrun then judges only who is inside.
	BySections bool
	// Holders names the holders of such a lock, as in Env.Owner. simrun can then judge everything
	// except renewals. It calls Holders on a separate connection, before and after each command
	// that may touch the key. Holders must only read; [redis.Nil] means nobody. It is not
	// called with several Permits.
	Holders func(ctx context.Context, rdb *redis.Client, key string) ([]string, error)
	// ByThread means that the lock identifies its holder by the calling thread, as in Java.
	// Go cannot do that, so each thread of a client gets a separate lock object.
	ByThread bool
	// Permits is the number of clients that a semaphore admits at once; 0 means 1.
	// More than 1 implies BySections.
	Permits int
	// Serve replaces Redis with the lock's own server, in virtual time only. It starts without
	// data and serves until l is closed; now is the server's clock. simrun calls it for each
	// run, and again after a restart that loses the data. BySections is implied. Holders
	// reaches the server through rdb.Options().Dialer, also while the server writes a reply.
	Serve func(l net.Listener, now func() time.Time)
	// ShutsDown means that a lock with Serve has a Close method that shuts its client down. Otherwise
	// a scenario that closes the client during the work does not apply to such a lock.
	ShutsDown bool
	// SilentRelease means that the lock's release has no result, so it cannot mislead its caller.
	SilentRelease bool
	// Claim means that the key stays on purpose until it expires, as for a job that must run once
	// in each period. Such a lock needs no Unlock. simrun then checks that the job runs exactly once in
	// each period of four leases.
	Claim bool
	// UntilExit means that a holder keeps the lock until its process ends, as a leader without a Stop does. Such
	// a lock needs no Unlock. Each client holds it once, and then its process ends.
	UntilExit bool
	// MaxHold declares a cap: the lock stops each holder after this time, as a timeout on the work does. The
	// built-in scenarios are fitted to it. If the cap follows Env.Lease, give its value for a lease of 30 s.
	MaxHold time.Duration
	// MaxWork is the longest time for which your service works under the lock. A lock without renewals passes if
	// that is at most 90 % of its lease. A lock that stops its holder earlier fails. If the lock follows
	// Env.Lease, also set Lease.
	MaxWork time.Duration
	// Thresholds is what you need of the lock. The whole test fails if the lock's guarantee is weaker.
	Thresholds Thresholds
	// Processes gives each client a simulated process of its own, in go test. A pause then stops the lock's timers
	// too, and a clock jump reaches time.Now. The test takes several times as long. simrun chooses processes by
	// itself for a lock that needs them, such as one with package variables.
	Processes bool
	// SentinelPorts are further ports at which any host is the simulated Sentinel, besides 26379 to 26381.
	SentinelPorts []int
	// AllowServers lists the real servers to which a run in the bubble may send, such as a test database. Each is
	// HOST:PORT, or the path of a Unix socket. A write to any other server is not sent, and the result is unknown.
	AllowServers []string
	// AllowFiles lists the files and folders that a run may create and change, besides the temporary folder. Any other
	// change is refused, and the result is unknown. A log that your set-up has opened still takes lines.
	AllowFiles []string
	// Unguarded lets the bubble run where simrun cannot guard real servers and files. The lock's code can then
	// change them thousands of times. It has no effect where a guard works.
	Unguarded bool
}

// Thresholds is what a service needs of its lock. Each time is from 1 ms to 24 h, or 0 if it is not to be checked.
type Thresholds struct {
	Pause  time.Duration // the lock keeps one holder through a process pause of this length
	Outage time.Duration // the lock keeps one holder through a network outage of this length
	Wait   time.Duration // after a holder's crash, the next client gets the lock within this time
	Hang   time.Duration // after a holder's work hangs, the next client gets the lock within this time
	Data   time.Duration // no update is lost through a pause, a hang or an outage of this length

	ClockJump time.Duration // the lock keeps one holder if Redis's clock jumps ahead by this much
}
