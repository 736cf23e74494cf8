package simtest_test

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"maps"
	"os"
	"time"

	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/sim/simtest"
)

// This file has locks whose finding is easily given a wrong name, line or fix.

func init() { maps.Copy(shapes, findings) }

// releasesInBackground deletes the key after Unlock has returned, under a context that it derives from that of Lock.
func releasesInBackground(derive func(context.Context) context.Context) func(*plain) *simtest.Methods {
	return func(p *plain) *simtest.Methods {
		var job context.Context
		return &simtest.Methods{
			KeepContext: true,
			Lock: func(ctx context.Context) error {
				job, p.token = ctx, rand.Text()
				return p.lock(ctx)
			},
			Unlock: func(context.Context) error {
				hold, ctx := *p, derive(job)
				go func() { _ = hold.eval(ctx, remove) }()
				return nil
			},
		}
	}
}

func leaks(m *simtest.Methods) *simtest.Methods {
	unlock := m.Unlock
	m.Unlock = func(ctx context.Context) error {
		go func() { <-make(chan struct{}) }()
		return unlock(ctx)
	}
	return m
}

// renewsBy stops its holder when a renewal is refused, or when none has succeeded for most of the lease.
func renewsBy(p *plain, renew func(context.Context) error) *simtest.Methods {
	var held context.Context
	var end context.CancelFunc
	keep := func(held context.Context, end func()) {
		deadline := time.AfterFunc(p.Lease*9/10, end)
		defer deadline.Stop()
		for sleep(held, p.Renew) {
			sent := time.Now()
			if err := renew(held); err == nil {
				deadline.Reset(p.Lease*9/10 - time.Since(sent))
			} else if errors.Is(err, lock.ErrNotHeld) {
				end()
			}
		}
	}
	return &simtest.Methods{
		Lock: func(ctx context.Context) error {
			err := p.lock(ctx)
			if err == nil {
				held, end = context.WithCancel(context.Background())
				go keep(held, end)
			}
			return err
		},
		Unlock: func(ctx context.Context) error {
			end()
			return p.unlock(ctx)
		},
		Lost: func() <-chan struct{} { return held.Done() },
	}
}

func readsThenSets(p *plain) *simtest.Methods {
	return renewsBy(p, func(ctx context.Context) error {
		if owner, _ := p.Redis.Get(ctx, p.Key).Result(); owner != p.token {
			return lock.ErrNotHeld
		}
		return p.Redis.Set(ctx, p.Key, p.token, p.Lease).Err()
	})
}

// scripted takes and frees its key by two scripts.
func scripted(p *plain, take, free string) *simtest.Methods {
	return &simtest.Methods{
		Lock: func(ctx context.Context) error {
			for {
				if err := p.eval(context.WithoutCancel(ctx), take); !errors.Is(err, lock.ErrNotHeld) {
					return err
				}
				if !sleep(ctx, p.poll) {
					return ctx.Err()
				}
			}
		},
		Unlock: func(ctx context.Context) error { return p.eval(context.WithoutCancel(ctx), free) },
	}
}

// deadlineInValue has a key without a TTL, which the next client takes over when it is overdue.
func deadlineInValue(p *plain) *simtest.Methods {
	const (
		read = `local owner, due = string.match(redis.call('GET', KEYS[1]) or '', '(.+) (%d+)') `
		take = read + `local now = redis.call('TIME')[1] * 1000
			if owner and tonumber(due) > now then return 0 end
			redis.call('SET', KEYS[1], string.format('%s %d', ARGV[1], now + ARGV[2])) return 1`
	)
	return scripted(p, take, read+`return owner == ARGV[1] and redis.call('DEL', KEYS[1]) or 0`)
}

// keepsOwnKey never removes its key, and acquires again over it.
func keepsOwnKey(p *plain) *simtest.Methods {
	const take = `if (redis.call('GET', KEYS[1]) or ARGV[1]) ~= ARGV[1] then return 0 end
		redis.call('SET', KEYS[1], ARGV[1], 'PX', ARGV[2]) return 1`
	return scripted(p, take, "return 1")
}

// handles runs a handler of the application under the lock.
func handles(p *plain, handler func(ctx context.Context, work func(context.Context) error) error) *simtest.Methods {
	return &simtest.Methods{Do: func(ctx context.Context, work func(context.Context) error) error {
		if err := p.lock(ctx); err != nil {
			return err
		}
		return errors.Join(handler(ctx, work), p.unlock(ctx))
	}}
}

// meetsOwnLock drops each job as a duplicate, because it finds the job's lock taken.
func meetsOwnLock(p *plain) *simtest.Methods {
	return handles(p, func(ctx context.Context, work func(context.Context) error) error {
		if free, err := p.try(ctx); free || err != nil {
			return work(ctx)
		}
		p.Violated("each job starts", "the job was dropped")
		return nil
	})
}

// readsReplica asks a replica of its database, which is half a second behind, whether the transfer is open.
func readsReplica(p *plain) *simtest.Methods {
	return handles(p, func(ctx context.Context, work func(context.Context) error) error {
		err := work(ctx)
		simtest.Shared(p.Env, "transfer", func(booked *time.Time) {
			if booked.IsZero() {
				*booked = time.Now()
			} else if time.Since(*booked) < 500*time.Millisecond {
				p.Violated("one booking", "the transfer is booked twice")
			}
		})
		return err
	})
}

// elector campaigns in the background until it is stopped.
type elector struct {
	*plain
	leads chan bool // has one value, the present state
	stop  func()
}

func (l *elector) IsLeader() bool {
	leads := <-l.leads
	l.leads <- leads
	return leads
}

func (l *elector) set(leads bool) {
	<-l.leads
	l.leads <- leads
}

func (l *elector) Start() {
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan struct{})
	l.stop = func() { cancel(); <-done }
	go func() {
		defer close(done)
		for l.lock(ctx) == nil {
			l.set(true)
			held, _ := l.renew(ctx)
			<-held.Done()
			if l.set(false); ctx.Err() != nil {
				_ = l.unlock(ctx)
				return
			}
		}
	}()
}

func (l *elector) Stop() { l.stop() }

// elects is the adapter that docs/own-lock.md shows.
func elects(p *plain) *simtest.Methods {
	l := &elector{plain: p, leads: make(chan bool, 1)}
	l.leads <- false
	return &simtest.Methods{Do: func(ctx context.Context, work func(context.Context) error) error {
		l.Start()
		defer l.Stop()
		for !l.IsLeader() {
			if time.Sleep(10 * time.Millisecond); ctx.Err() != nil {
				return ctx.Err()
			}
		}
		leading, stop := context.WithCancel(ctx)
		defer stop()
		go func() {
			for l.IsLeader() && leading.Err() == nil {
				time.Sleep(10 * time.Millisecond)
			}
			stop()
		}()
		return work(leading)
	}}
}

// releasesAgain repeats each release in the background, just as its client's next acquire gets the key.
func releasesAgain(p *plain) *simtest.Methods {
	granted := make(chan chan struct{})
	return &simtest.Methods{
		Lock: func(ctx context.Context) error {
			err, done := p.lock(ctx), make(chan struct{})
			select {
			case granted <- done:
				<-done
			default:
			}
			return err
		},
		Unlock: func(ctx context.Context) error {
			go func() {
				select {
				case done := <-granted:
					_ = p.unlock(ctx)
					close(done)
				case <-time.After(time.Second):
				}
			}()
			return p.unlock(ctx)
		},
	}
}

// strict accepts only the named defects.
func strict(accept ...string) simtest.Strategy {
	return simtest.Strategy{Like: "guarded", Accept: accept, SilentRelease: true}
}

var findings = map[string]shape{
	"background-release": {
		strategy: strict(), build: releasesInBackground(func(ctx context.Context) context.Context { return ctx }),
		scenarios: "flash-sale", once: []string{"release-under-ended-context: ", "once the release had returned"}, never: "release-leaves-key",
	},
	"background-release-detached": {
		strategy: strict(), build: releasesInBackground(context.WithoutCancel),
		scenarios: "flash-sale cancelled-release", passes: true, part: true,
	},
	"releases-when-its-context-ends": {
		strategy: strict(), scenarios: "flash-sale crash", passes: true, part: true,
		build: func(p *plain) *simtest.Methods {
			return &simtest.Methods{KeepContext: true, Unlock: func(context.Context) error { return nil }, Lock: func(ctx context.Context) error {
				hold := newPlain(p.Env)
				context.AfterFunc(ctx, func() { _ = hold.unlock(ctx) })
				return hold.lock(ctx)
			}}
		},
	},
	"leak-accepted": {
		strategy: simtest.Strategy{Accept: []string{"goroutine-leak"}}, build: func(p *plain) *simtest.Methods { return leaks(p.methods()) },
		scenarios: "planned-failover", passes: true, part: true,
	},
	"leak-beside-ignored-context": {
		build:     func(p *plain) *simtest.Methods { return leaks(deaf(p)) },
		scenarios: "crash failed-acquire", once: []string{"plain_test.go:31: ignores-context: ", "goroutine-leak: ", "2 findings"}, never: "first)",
	},
	"retries-under-ended-context": {
		build: func(p *plain) *simtest.Methods {
			return &simtest.Methods{Unlock: p.unlock, Lock: func(ctx context.Context) error {
				for range 120 {
					if won, _ := p.Redis.SetNX(ctx, p.Key, p.token, p.Lease).Result(); won {
						return nil
					}
					time.Sleep(p.poll)
				}
				return lock.ErrNotAcquired
			}}
		},
		scenarios: "sweep-hasty", once: []string{"ignores-context: "}, never: "unexplained",
	},
	"line-inside-try": {
		strategy: strict(),
		build: func(p *plain) *simtest.Methods {
			m := keepsOwnKey(p)
			return &simtest.Methods{Unlock: m.Unlock, TryLock: simtest.Try(func(ctx context.Context) (bool, error) { return true, m.Lock(ctx) })}
		},
		scenarios: "crash", once: []string{"release-leaves-key: "}, never: "methods.go",
	},
	"earlier-release-removes-the-grant": {
		strategy: strict(), build: releasesAgain, scenarios: "flash-sale", once: []string{"reused-token: "}, never: "enters-without-grant",
	},
	"token-of-the-process": {
		build: func(p *plain) *simtest.Methods {
			p.token = fmt.Sprint("process ", os.Getpid())
			return keepsOwnKey(p)
		},
		scenarios: "crash", once: []string{"shared-token: ", "live mode"},
	},
	"renewal-reads-then-sets": {
		strategy: strict(), build: readsThenSets,
		scenarios: "check-then-extend", once: []string{"check-then-extend: the renewal checks"}, never: "unchecked-renewal",
	},
	"renewal-reads-then-sets-accepted": {
		strategy: strict("check-then-extend"), build: readsThenSets, scenarios: "check-then-extend", passes: true, part: true, seeds: 5,
	},
	"deadline-in-value": {
		build: deadlineInValue, scenarios: "crash long-outage", once: []string{"key-leak: "}, never: "no-expiry",
	},
	"crash-over-own-key": {
		strategy: strict("release-leaves-key"), build: keepsOwnKey, scenarios: "crash", passes: true, part: true, seeds: 5,
	},
	"zero-lease": {
		strategy: strict(),
		build: func(p *plain) *simtest.Methods {
			unset := *p
			unset.Lease = 0
			return renewsBy(p, func(ctx context.Context) error { return unset.eval(ctx, prolong) })
		},
		scenarios: "crash expiry", once: []string{"1 finding", "zero-lease: "},
	},
	"data-in-key": {
		build: func(p *plain) *simtest.Methods {
			return handles(p, func(ctx context.Context, work func(context.Context) error) error {
				return errors.Join(work(ctx), p.Redis.Set(ctx, p.Key, "data", 0).Err())
			})
		},
		scenarios: "expiry failover", once: []string{"1 finding", "data-in-key: "},
	},
	"job-meets-own-lock": {build: meetsOwnLock, once: []string{"rule-each-job-starts: "}, never: "Do must call work"},
	"reads-replica":      {build: readsReplica, scenarios: "flash-sale", once: []string{"rule-one-booking: "}, never: "fix:"},
	"elector":            {strategy: strict(), build: elects, scenarios: "expiry crash", passes: true, part: true},
	"leak-and-fixed-lease": {
		strategy: strict(), build: func(p *plain) *simtest.Methods { return leaks(p.methods()) },
		scenarios: "expiry", once: []string{`"loss-not-reported", "goroutine-leak"`, "MaxWork: 2 * time.Second"},
	},
}
