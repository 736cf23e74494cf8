package measure

import (
	"cmp"
	"context"
	"crypto/rand"
	"sync"
	"time"

	"github.com/lockchaos/simrun/internal/judge/cause"
	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/sim/internal/strategy"
)

const second = time.Second

// habits describes a lock with a lease of 30 s. Without any, it never renews, and polls each second.
type habits struct {
	work    time.Duration                                              // as declared
	ttl     func(holds, renewals int) time.Duration                    // counts what has come before
	renew   func(renewals, failures int, jitter float64) time.Duration // the time until the next try
	poll    func(refusals int) time.Duration
	steals  bool          // a waiter takes a key that has less than half of its lease left
	pings   bool          // during its work
	patient time.Duration // if not 0, it stops its holder once Redis has been away for so long
	quits   int           // if not 0, it refuses its client after so many holds
	inner   time.Duration // if not 0, the holder can enter again, which sets this TTL
}

// from returns one time before a count is reached, and another from then on.
func from(count, reached int, before, after time.Duration) time.Duration {
	if count < reached {
		return before
	}
	return after
}

func steady(_, failures int, _ float64) time.Duration { return from(failures, 1, 10*second, second) }

// lateLocks have their worst moment where a short look misses it. Each meets one length of a threshold, unless that is
// 0, and misses another.
var lateLocks = map[string]struct {
	habits
	threshold   string
	met, missed time.Duration
}{
	"ttl-grows-with-age": {habits{
		work: 5 * time.Minute, renew: steady, ttl: func(_, renewals int) time.Duration { return from(renewals, 12, 30*second, 50*second) },
	}, "wait", 52 * second, 45 * second},
	"ttl-grows-with-holds": {habits{
		work: 2 * second, ttl: func(holds, _ int) time.Duration { return from(holds, 30, 30*second, 50*second) },
	}, "wait", 52 * second, 45 * second},
	"backs-off": {habits{
		work: 2 * second, poll: func(refusals int) time.Duration { return from(refusals, 60, second, 17*second) },
	}, "wait", 50 * second, 35 * second},
	"slows-down": {habits{
		renew: func(renewals, _ int, _ float64) time.Duration { return from(renewals, 12, 10*second, 20*second) },
	}, "pause", 9 * second, 12 * second},
	"ttl-shrinks-with-holds": {habits{
		work: 2 * second, ttl: func(holds, _ int) time.Duration { return from(holds, 40, 30*second, 16*second) },
	}, "pause", 13 * second, 15 * second},
	"steals":       {habits{work: 2 * second, steals: true}, "pause", 12 * second, 14 * second},
	"enters-twice": {habits{work: 2 * second, inner: 16 * second}, "pause", 14 * second, 16 * second},
	// It has as much of its lease left as before, but then no second try in time.
	"changes-pace": {habits{
		renew: func(renewals, _ int, _ float64) time.Duration { return from(renewals, 12, 5*second, 30*second) },
		ttl:   func(_, renewals int) time.Duration { return from(renewals, 12, 30*second, 56*second) },
	}, "outage", 0, 5 * second},
	"notices-only-long-outages": {habits{
		work: time.Minute, patient: 4 * second,
		renew: func(_, failures int, _ float64) time.Duration { return from(failures, 1, 10*second, 25*second) },
	}, "outage", 0, 10 * second},
	"retries-at-random": {habits{
		work: time.Minute,
		renew: func(_, failures int, jitter float64) time.Duration {
			return from(failures, 1, 10*second, time.Duration(jitter*float64(10*second)))
		},
	}, "outage", 0, 13 * second},
}

func registerLateLocks() {
	for name, l := range lateLocks {
		l.register(name)
	}
	habits{work: 5 * second}.register("plain")
	habits{work: 5 * second, quits: 10}.register("quits")
	habits{work: 5 * second, pings: true}.register("pings")
}

func (h habits) register(name string) {
	strategy.Register(strategy.Strategy{
		Name: name, OnRequest: true, Lease: 30 * second, MaxWork: h.work, Accept: cause.Names(cause.Defect),
		New: func(e strategy.Env) (lock.Locker, error) { return &lateLock{habits: h, Env: e}, nil },
	})
}

type lateLock struct {
	habits
	strategy.Env
	holds int
	held  *lateLease
}

const (
	takeKey   = `if redis.call('pttl', KEYS[1]) > tonumber(ARGV[3]) then return 0 end redis.call('set', KEYS[1], ARGV[1], 'px', ARGV[2]) return 1`
	extendKey = `if redis.call('get', KEYS[1]) ~= ARGV[1] then return 0 end return redis.call('pexpire', KEYS[1], ARGV[2])`
	freeKey   = `if redis.call('get', KEYS[1]) ~= ARGV[1] then return 0 end return redis.call('del', KEYS[1])`
)

func (l *lateLock) life(holds, renewals int) int64 {
	if l.ttl == nil {
		return (30 * second).Milliseconds()
	}
	return l.ttl(holds, renewals).Milliseconds()
}

func (l *lateLock) Acquire(ctx context.Context) (lock.Lease, error) {
	keys := []string{l.Key}
	if l.quits > 0 && l.holds == l.quits {
		<-ctx.Done()
		return nil, ctx.Err()
	}
	if l.held != nil && l.inner > 0 {
		if kept, _ := l.Redis.Eval(ctx, extendKey, keys, l.held.token, l.inner.Milliseconds()).Bool(); !kept {
			return nil, lock.ErrNotHeld
		}
		return &lateLease{lateLock: l, lost: l.held.lost}, nil
	}
	token, oldEnough := rand.Text(), int64(-1)
	if l.steals {
		oldEnough = (15 * second).Milliseconds()
	}
	for refusals := 0; ; refusals++ {
		if won, _ := l.Redis.Eval(ctx, takeKey, keys, token, l.life(l.holds, 0), oldEnough).Bool(); won {
			return l.enter(token), nil
		}
		pause := second
		if l.poll != nil {
			pause = l.poll(refusals)
		}
		if !sleep(ctx, pause) {
			return nil, ctx.Err()
		}
	}
}

func (l *lateLock) enter(token string) *lateLease {
	holding, end := context.WithCancel(context.Background())
	lost := make(chan struct{})
	lose := sync.OnceFunc(func() { close(lost) })
	l.held = &lateLease{l, token, lost, end}
	if l.renew != nil {
		go l.keepRenewing(holding, token, l.holds, lose)
	}
	if l.pings || l.patient > 0 {
		go l.keepPinging(holding, lose)
	}
	l.holds++
	return l.held
}

func (l *lateLock) keepRenewing(ctx context.Context, token string, holds int, lose func()) {
	for renewals, failures := 0, 0; sleep(ctx, l.renew(renewals, failures, l.Jitter())); {
		switch kept, err := l.Redis.Eval(ctx, extendKey, []string{l.Key}, token, l.life(holds, renewals+1)).Bool(); {
		case err != nil:
			failures++
		case kept:
			renewals, failures = renewals+1, 0
		default:
			lose()
			return
		}
	}
}

func (l *lateLock) keepPinging(ctx context.Context, lose func()) {
	patience := cmp.Or(l.patient, time.Hour)
	alarm := time.AfterFunc(patience, lose)
	defer alarm.Stop()
	for sleep(ctx, 900*time.Millisecond) {
		if l.Redis.Ping(ctx).Err() == nil {
			alarm.Reset(patience)
		}
	}
}

// lateLease is one entry. An inner one has no token.
type lateLease struct {
	*lateLock
	token string
	lost  chan struct{}
	end   func()
}

func (l *lateLease) Lost() <-chan struct{} { return l.lost }
func (l *lateLease) Fence() int64          { return 0 }

func (l *lateLease) Release(ctx context.Context) error {
	if l.token == "" {
		return nil
	}
	l.end()
	l.held = nil
	return l.Redis.Eval(ctx, freeKey, []string{l.Key}, l.token).Err()
}

func sleep(ctx context.Context, d time.Duration) bool {
	select {
	case <-time.After(d):
	case <-ctx.Done():
	}
	return ctx.Err() == nil
}
