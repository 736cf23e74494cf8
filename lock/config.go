package lock

import (
	"cmp"
	"crypto/rand"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"log/slog"
	seedable "math/rand"
	mrand "math/rand/v2"
	"reflect"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/redis/go-redis/v9"
)

// policy is what distinguishes the strategies from each other.
type policy struct {
	plain  bool // a string key, never renewed
	capped bool // stop renewing after maxRenewals
	mayCap bool // capped, if WithMaxRenewals is given
	guard  bool // end the lease on the holder's own clock
	fence  bool // draw fencing tokens
	fair   bool // admit waiters in the order of the queue alone

	clockFences bool // fencing tokens follow the clock of Redis
}

type config struct {
	policy
	key           string // with its prefix
	lease         time.Duration
	renewEvery    time.Duration // 0: not set; negative: never
	maxRenewals   int
	wait          time.Duration // 0: no bound
	releaseWait   time.Duration // 0: no bound
	pollMin       time.Duration
	pollMax       time.Duration
	owner         string // empty: not set
	driftFraction float64
	driftFixed    time.Duration
	jitter        func() float64 // nil: not set
	observe       func(Event)    // may be nil
	prefix        string
	driftSet      bool
	strict        bool // refuse options without an effect

	ids atomic.Int64 // counted, not random, so that a seed fixes a run
}

// newID returns an id that no other acquisition has.
func (c *config) newID() string { return c.owner + "#" + strconv.FormatInt(c.ids.Add(1), 10) }

// renews reports whether leases are renewed.
func (c *config) renews() bool { return c.renewEvery > 0 }

// databaseSwitcher is go-redis's MultiDBClient, which versions before 9.24 lack.
type databaseSwitcher interface{ ActiveDatabaseID() int }

// checkClient rejects the clients that spread keys over independent servers. When one of those is
// down, they move its keys to another, where the lock is free.
func checkClient(rdb redis.UniversalClient) error {
	if isNil(rdb) {
		return fmt.Errorf("%w: the redis client is nil", ErrInvalidOption)
	}
	if _, ring := rdb.(*redis.Ring); ring {
		return fmt.Errorf("%w: a redis.Ring cannot keep a lock", ErrInvalidOption)
	}
	if _, switches := rdb.(databaseSwitcher); switches {
		return fmt.Errorf("%w: a %T cannot keep a lock, because it can move to another database; pass a client of one database", ErrInvalidOption, rdb)
	}
	if !reflect.ValueOf(rdb).Comparable() { // the client is a key of the map of hubs
		return fmt.Errorf("%w: the redis client is a %T, not a pointer", ErrInvalidOption, rdb)
	}
	return nil
}

var errEmptyKey = fmt.Errorf("%w: the key is empty", ErrInvalidOption)

func newConfig(rdb redis.UniversalClient, key string, p policy, opts []Option) (*config, error) {
	if err := checkClient(rdb); err != nil {
		return nil, err
	}
	if key == "" {
		return nil, errEmptyKey
	}
	c := &config{
		policy:        p,
		lease:         30 * time.Second,
		pollMin:       50 * time.Millisecond,
		pollMax:       time.Second,
		driftFraction: 0.01,
		driftFixed:    2 * time.Millisecond,
	}
	for _, opt := range opts {
		if opt == nil {
			return nil, fmt.Errorf("%w: an option is nil", ErrInvalidOption)
		}
		if err := opt(c); err != nil {
			return nil, err
		}
	}
	c.capped = c.capped || c.mayCap && c.maxRenewals > 0
	if err := c.checkUnused(); err != nil {
		return nil, err
	}
	c.key = c.prefix + key
	c.maxRenewals = cmp.Or(c.maxRenewals, 5)
	c.renewEvery = cmp.Or(c.renewEvery, c.lease/3)
	drawID := c.jitter
	if c.jitter == nil {
		var seed [32]byte
		rand.Read(seed[:]) // never fails
		drawID = mrand.New(mrand.NewChaCha8(seed)).Float64
		// A simulation can seed this generator, and so repeat the pauses. An id must be unique even then.
		c.jitter = mrand.New(mrand.NewPCG(seedable.Uint64(), seedable.Uint64())).Float64
	}
	c.jitter = serialized(c.jitter)
	if c.owner != "" {
		c.owner += ":"
	}
	// The keys k and {k} share their tombstones, so their locks need different ids, even if
	// their sources of jitter are equal.
	sum := sha256.Sum256([]byte(c.key))
	salt := binary.BigEndian.Uint64(sum[:]) >> 12
	for range 2 { // 104 random bits
		c.owner += fmt.Sprintf("%013x", uint64(drawID()*(1<<52))^salt)
	}
	return c, c.checkRenewal()
}

// margin is the time by which a guarded holder shortens its lease.
func (c *config) margin() time.Duration {
	return driftMargin(c.lease, c.driftFraction, c.driftFixed)
}

// checkRenewal validates what only a renewed lock needs.
func (c *config) checkRenewal() error {
	if c.guard && c.lease <= c.margin() {
		return optionError("WithDrift", "nothing is left of a lease of %v less %v", c.lease, c.margin())
	}
	if c.plain || !c.renews() {
		return nil
	}
	if c.renewEvery >= c.lease {
		return optionError("WithRenewEvery", "%v is not shorter than the lease of %v", c.renewEvery, c.lease)
	}
	if c.guard && c.renewEvery >= c.lease-c.margin() {
		return optionError("WithDrift", "a lease of %v less %v ends before its first renewal after %v",
			c.lease, c.margin(), c.renewEvery)
	}
	return nil
}

func serialized(draw func() float64) func() float64 {
	var mu sync.Mutex
	return func() float64 {
		mu.Lock()
		defer mu.Unlock()
		return draw()
	}
}

func optionError(option, format string, args ...any) error {
	return fmt.Errorf("%w: %s: %s", ErrInvalidOption, option, fmt.Sprintf(format, args...))
}

// warned holds the names of the options that checkUnused has logged.
var warned sync.Map

// checkUnused reports the options that have no effect. It runs before defaults are filled in.
func (c *config) checkUnused() error {
	for _, o := range []struct {
		unused      bool
		name, needs string
	}{
		{c.plain && c.renewEvery > 0, "WithRenewEvery", "a renewed lock, such as NewGuarded"},
		{c.plain && c.driftSet, "WithDrift", "a renewed lock, such as NewGuarded"},
		{c.maxRenewals > 0 && (!c.capped || c.renewEvery < 0), "WithMaxRenewals", "NewCapped, NewGuarded or NewFenced with renewal"},
		{c.clockFences && !c.fence, "WithClockFences", "NewFenced or NewFair"},
	} {
		if !o.unused {
			continue
		}
		if c.strict {
			return optionError(o.name, "it has no effect on this lock; it needs %s", o.needs)
		}
		if _, before := warned.LoadOrStore(o.name, true); !before {
			slog.Warn("lock option has no effect", "option", o.name, "needs", o.needs)
		}
	}
	return nil
}
