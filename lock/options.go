package lock

import (
	"strings"
	"time"
)

// Option configures a lock. See [WithStrictOptions] for options that a lock does not use.
type Option func(*config) error

// set makes an option that cannot fail.
func set(apply func(*config)) Option {
	return func(c *config) error {
		apply(c)
		return nil
	}
}

// invalid makes an option that fails the constructor.
func invalid(option, format string, args ...any) Option {
	return func(*config) error { return optionError(option, format, args...) }
}

// WithLease sets how long the key lives without renewal, rounded down to whole
// milliseconds. Default 30 s.
func WithLease(d time.Duration) Option {
	if d < time.Millisecond {
		return invalid("WithLease", "%v is shorter than 1ms", d)
	}
	return set(func(c *config) { c.lease = d.Truncate(time.Millisecond) })
}

// WithRenewEvery sets the time between renewals, which must be shorter than the
// lease. Default: a third of the lease.
func WithRenewEvery(d time.Duration) Option {
	if d <= 0 {
		return invalid("WithRenewEvery", "%v is not positive", d)
	}
	return set(func(c *config) { c.renewEvery = d })
}

// WithoutRenewal lets a lease end when its time is over, whatever its holder does, as
// lock(leaseTime) does in Redisson. The lease is then lost, and the work of [Do] is cancelled.
// The holder can call Extend before that.
func WithoutRenewal() Option {
	return set(func(c *config) { c.renewEvery = -1 })
}

// WithMaxRenewals sets how often a lease is renewed, and so gives a lock a cap; see [Capped].
// Default: 5 for [NewCapped], and no cap for [NewGuarded] and [NewFenced].
func WithMaxRenewals(n int) Option {
	if n < 1 {
		return invalid("WithMaxRenewals", "%d is less than 1", n)
	}
	return set(func(c *config) { c.maxRenewals = n })
}

// WithWait limits how long one Acquire waits before it fails, with
// [ErrNotAcquired] if another owner holds the lock. Default 0: only the context
// limits it.
func WithWait(d time.Duration) Option {
	if d < 0 {
		return invalid("WithWait", "%v is negative", d)
	}
	return set(func(c *config) { c.wait = d })
}

// WithReleaseWait limits how long Release waits for Redis, whatever its context and the
// client's timeouts are. Release then fails with [ErrNoAnswer], and goes on in the background.
// Default 0: only the context and the lease limit it.
func WithReleaseWait(d time.Duration) Option {
	if d < 0 {
		return invalid("WithReleaseWait", "%v is negative", d)
	}
	return set(func(c *config) { c.releaseWait = d })
}

// WithClockFences draws each fencing token as Redis's time in microseconds, or as the last
// token plus one if that is greater. Tokens then keep growing after Redis has lost its data,
// and the counter expires a minute after its last use. Default: tokens count from 1.
//
// While the counter is missing, the tokens rely on the clock: it must not be behind the last
// token, also on a replica that takes over. The store needs 64 bits for a token. Set the
// option in all clients of a key, and keep it: without it, an expired counter restarts at 1.
func WithClockFences() Option {
	return set(func(c *config) { c.clockFences = true })
}

// WithPoll sets the shortest and longest pause between attempts; the pause doubles
// from one to the other. Naive, token and Redlock always poll, the other strategies only
// after errors and while they have no subscription. Default 50 ms to 1 s.
func WithPoll(shortest, longest time.Duration) Option {
	if shortest <= 0 || longest < shortest {
		return invalid("WithPoll", "%v to %v is not a range of positive pauses", shortest, longest)
	}
	return set(func(c *config) { c.pollMin, c.pollMax = shortest, longest })
}

// WithOwner sets a readable prefix of the holder's id in Redis, such as a host name. It must not
// contain '#'. It need not be unique: the lock appends random digits and a counter.
func WithOwner(name string) Option {
	if name == "" || strings.Contains(name, "#") {
		return invalid("WithOwner", "%q is empty or contains #", name)
	}
	return set(func(c *config) { c.owner = name })
}

// WithPrefix prepends prefix to the key, such as the name of the service.
func WithPrefix(prefix string) Option {
	return set(func(c *config) { c.prefix = prefix })
}

// WithObserver calls observe for every [Event] of the lock. The call is synchronous, so it must
// return quickly. See [LogTo].
func WithObserver(observe func(Event)) Option {
	if observe == nil {
		return invalid("WithObserver", "the function is nil")
	}
	return set(func(c *config) { c.observe = observe })
}

// WithDrift sets by how much a guarded lock ends its lease early to allow for
// clock drift: a fraction of the lease plus a fixed time. Default 0.01 and 2 ms.
func WithDrift(fraction float64, fixed time.Duration) Option {
	if !(fraction >= 0 && fraction < 1) || fixed < 0 {
		return invalid("WithDrift", "%v and %v are not a fraction below 1 and a time", fraction, fixed)
	}
	return set(func(c *config) { c.driftFraction, c.driftFixed, c.driftSet = fraction, fixed, true })
}

// WithJitter sets the source of random numbers in [0,1) for pauses and for the
// holders' ids, so that a simulation can repeat them. A lock never calls it
// concurrently. Locks of one key need different numbers or different owners.
// Default: the pauses get a seed from math/rand, and the ids from crypto/rand.
func WithJitter(draw func() float64) Option {
	if draw == nil {
		return invalid("WithJitter", "the source is nil")
	}
	return set(func(c *config) { c.jitter = draw })
}

// WithStrictOptions makes the constructor fail with [ErrInvalidOption] if another option has no
// effect on its kind of lock. Without it, the default logger of log/slog gets one warning for
// each such option in the life of the process.
func WithStrictOptions() Option {
	return set(func(c *config) { c.strict = true })
}
