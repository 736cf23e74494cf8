package kit

import (
	"context"
	"crypto/rand"
	"errors"
	"math/big"
	mathrand "math/rand"
	"sync"
	"sync/atomic"
	"time"

	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/sim/simtest"
)

// Each lock under "state/" keeps something in a variable that all clients of a process share. Those under
// "delays/" only seem to, because their timing changes from run to run.
func stateSharers() map[string]simtest.Strategy {
	var inSection, inTry sync.Map
	var latest lock.Lease
	var leads atomic.Bool
	var stopRenewals func()
	var tries atomic.Int64
	return map[string]simtest.Strategy{
		"state/map-during-section": onSoundLock(func(l *tried) { l.excludeBy(&inSection, true) }),
		"state/map-during-try":     onSoundLock(func(l *tried) { l.excludeBy(&inTry, false) }),
		"state/latest-token":       {New: withTokenIn(new(string))},
		"state/leader-flag":        onSoundLock(func(l *tried) { l.leadBy(&leads) }),
		"state/elector":            {New: electorWith(&leads)},
		"state/latest-lease": onSoundLock(func(l *tried) {
			l.TryLock = func(ctx context.Context) error { defer func() { latest = l.held }(); return l.try(ctx) }
			l.Unlock = func(ctx context.Context) error { return latest.Release(ctx) }
		}),
		"state/one-stop-function": onSoundLock(func(l *tried) {
			var job context.Context
			l.TryLock = func(ctx context.Context) error {
				job, stopRenewals = context.WithCancel(context.Background())
				return l.try(ctx)
			}
			l.Lost = func() <-chan struct{} { return job.Done() }
			l.Unlock = func(ctx context.Context) error { stopRenewals(); return l.held.Release(ctx) }
		}),

		"delays/shared-generator": delayed(func() int64 { return mathrand.Int63n(int64(4 * time.Second)) }),
		"delays/shared-counter":   delayed(func() int64 { return tries.Add(1) % 5 * int64(700*time.Millisecond) }),
		"delays/unseeded": delayed(func() int64 {
			n, _ := rand.Int(rand.Reader, big.NewInt(int64(4*time.Second))) // it cannot fail
			return n.Int64()
		}),
	}
}

// excludeBy refuses a try while another client has the key in a map: during its try, or also during its section.
func (l *tried) excludeBy(keys *sync.Map, duringSection bool) {
	l.TryLock = func(ctx context.Context) error {
		if _, taken := keys.LoadOrStore(l.Key, true); taken {
			return lock.ErrNotAcquired
		}
		err := l.try(ctx)
		if err != nil || !duringSection {
			keys.Delete(l.Key)
		}
		return err
	}
	l.Unlock = func(ctx context.Context) error {
		defer keys.Delete(l.Key)
		return l.held.Release(ctx)
	}
}

// leadBy campaigns in the background, and enters as soon as a flag says that it leads.
func (l *tried) leadBy(leads *atomic.Bool) {
	l.Lost = nil
	l.Do = func(ctx context.Context, work func(context.Context) error) error {
		campaign, stop := context.WithCancel(ctx)
		defer stop()
		var running sync.WaitGroup
		running.Go(func() {
			for l.try(campaign) != nil {
				if sleep(campaign, time.Second) != nil {
					return
				}
			}
			leads.Store(true)
			<-campaign.Done()
			leads.Store(false)
			_ = l.held.Release(context.WithoutCancel(ctx)) // the key expires otherwise
		})
		for !leads.Load() {
			if err := sleep(ctx, 200*time.Millisecond); err != nil {
				return err
			}
		}
		return work(ctx)
	}
	l.Unlock = nil
}

// electorWith returns the constructor of an elector that writes the result of each campaign into a flag. A loser
// thus deposes the winner, and nobody may ever enter.
func electorWith(leads *atomic.Bool) func(simtest.Env) (lock.Locker, error) {
	return func(e simtest.Env) (lock.Locker, error) {
		campaign := func(ctx context.Context) {
			for ; ctx.Err() == nil; _ = sleep(ctx, e.Renew) {
				leads.Store(e.Redis.SetNX(ctx, e.Key, e.Owner, e.Lease).Val())
			}
		}
		return &simtest.Methods{Do: func(ctx context.Context, work func(context.Context) error) error {
			term, stop := context.WithCancel(ctx)
			defer stop()
			go campaign(term)
			for sleep(ctx, time.Second) == nil {
				if leads.Load() {
					return work(ctx)
				}
			}
			return ctx.Err()
		}}, nil
	}
}

// withTokenIn returns the constructor of a lock that keeps its token in a variable.
func withTokenIn(token *string) func(simtest.Env) (lock.Locker, error) {
	const release = `return redis.call('GET', KEYS[1]) == ARGV[1] and redis.call('DEL', KEYS[1]) or 0`
	return func(e simtest.Env) (lock.Locker, error) {
		take := func(ctx context.Context) (bool, error) {
			*token = rand.Text()
			return e.Redis.SetNX(ctx, e.Key, *token, e.Lease).Result()
		}
		unlock := func(ctx context.Context) error { return e.Redis.Eval(ctx, release, []string{e.Key}, *token).Err() }
		return &simtest.Methods{TryLock: simtest.Try(take), Unlock: unlock}, nil
	}
}

// delayed returns a sound lock that waits for some nanoseconds before each try.
func delayed(draw func() int64) simtest.Strategy {
	return onSoundLock(func(l *tried) {
		l.TryLock = func(ctx context.Context) error {
			if err := sleep(ctx, time.Duration(draw())); err != nil {
				return errors.Join(lock.ErrNotAcquired, err)
			}
			return l.try(ctx)
		}
	})
}
