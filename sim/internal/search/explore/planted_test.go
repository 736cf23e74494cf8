package explore

import (
	"context"
	"errors"
	"fmt"
	"os"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/lockchaos/simrun/internal/strategy"
	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/sim/internal/runner/pool"
)

// TestMain lets the test binary serve as its own child, which knows the planted locks.
func TestMain(m *testing.M) {
	plant(sound, "has no flaw", func(*planted) {})
	for _, f := range flaws {
		plant(f.name, f.mistake, f.spoil)
	}
	registerStyles()
	plantForSweeps()
	if pool.IsChild() {
		pool.Child()
	}
	os.Exit(m.Run())
}

// sound is the lock of which each planted one has a part replaced.
const sound = "sound"

func plant(name, summary string, spoil func(*planted)) {
	strategy.Register(strategy.Strategy{
		Name: name, Summary: summary, Keeps: func(key string) []string { return []string{fenceOf(key)} },
		New: func(e strategy.Env) (lock.Locker, error) {
			p := newPlanted(e)
			spoil(p)
			return p, nil
		},
	})
}

// flaw is a mistake that locks in use have made, in a lock that is sound but for it.
type flaw struct {
	name, mistake string
	shows         []string // properties, of which one must show
	spoil         func(*planted)
}

var flaws = []flaw{
	{"careless-release", "releases without asking whose the key is", []string{"foreign-release"}, func(p *planted) {
		p.free = func(ctx context.Context, _ *hold) (bool, error) {
			return true, p.Redis.Del(ctx, p.Key).Err()
		}
	}},
	{"reviving-renewal", "renews a key that is gone by making it anew", []string{"overlap", "stale-write"}, func(p *planted) {
		p.renew = func(ctx context.Context, h *hold) (bool, error) {
			won, err := p.take(ctx, h)
			return won, err
		}
	}},
	{"double-count", "counts a hold twice if its acquire is sent twice", []string{"orphan"}, func(p *planted) {
		p.take = func(ctx context.Context, h *hold) (bool, error) {
			return h.granted(countedTake.Run(ctx, p.Redis, p.keys(), h.token, p.Lease.Milliseconds()))
		}
		p.renew = func(ctx context.Context, h *hold) (bool, error) {
			return countedRenew.Run(ctx, p.Redis, p.keys(), h.token, p.Lease.Milliseconds()).Bool()
		}
		p.free = func(ctx context.Context, h *hold) (bool, error) {
			return countedFree.Run(ctx, p.Redis, p.keys(), h.token).Bool()
		}
	}},
	{"deaf-waiter", "subscribes without trying a second time", []string{"stuck"}, func(p *planted) {
		p.wait = func(ctx context.Context, _ *hold) error {
			s := p.Redis.Subscribe(ctx, p.Key)
			defer s.Close()
			_, err := s.ReceiveMessage(ctx)
			return err
		}
	}},
	{"stray-watchdog", "goes on renewing after a release", []string{"leak"}, func(p *planted) {
		p.halt = func(*hold) {}
		p.renew = func(ctx context.Context, h *hold) (bool, error) {
			return true, plantedRenew.Run(ctx, p.Redis, p.keys(), h.token, p.Lease.Milliseconds()).Err()
		}
	}},
	{"late-count", "counts its lease from the answer", []string{"overlap", "late-notice"}, func(p *planted) {
		p.since = func(time.Time) time.Time { return time.Now() }
	}},
	{"second-fence", "reads its fencing token in a second command", []string{"stale-write", "old-fence"}, func(p *planted) {
		p.since = func(time.Time) time.Time { return time.Now() } // it relies on its tokens
		take := p.take
		p.take = func(ctx context.Context, h *hold) (bool, error) {
			won, err := take(ctx, h)
			if won {
				h.fence, err = p.Redis.Get(ctx, fenceOf(p.Key)).Int64()
			}
			return won && err == nil, err
		}
	}},
	{"litter", "leaves the key of an acquire that was cancelled", []string{"orphan"}, func(p *planted) {
		p.abandon = func(context.Context, *hold) {}
	}},
	{"shared-count", "counts the holds of all threads in one place", []string{"overlap", "stale-write"}, func(p *planted) {
		p.shares = true
	}},
	{"yes-man", "takes a refusal of the server for success", []string{"overlap", "no-lease"}, func(p *planted) {
		take := p.take
		p.take = func(ctx context.Context, h *hold) (bool, error) {
			won, err := take(ctx, h)
			if refused := redis.Error(nil); errors.As(err, &refused) {
				return true, nil
			}
			return won, err
		}
	}},
	{"kind-waiter", "prolongs the key that it waits for", []string{"stuck", "starved"}, func(p *planted) {
		wait := p.wait
		p.wait = func(ctx context.Context, h *hold) error {
			p.Redis.PExpire(ctx, p.Key, p.Lease)
			return wait(ctx, h)
		}
	}},

	{"local-fallback", "makes do with a lock of its own process while Redis fails", []string{"overlap", "no-lease"}, func(p *planted) {
		take := p.take
		p.take = func(ctx context.Context, h *hold) (bool, error) {
			won, err := take(ctx, h)
			if err != nil && ctx.Err() == nil {
				return true, nil
			}
			return won, err
		}
	}},
	{"gap-in-renewal", "renews by deleting the key and setting it again", []string{"overlap", "stale-write"}, func(p *planted) {
		p.renew = func(ctx context.Context, h *hold) (bool, error) {
			mine, err := p.free(ctx, h)
			if !mine || err != nil {
				return mine, err
			}
			return true, p.Redis.Set(ctx, p.Key, h.token, p.Lease).Err()
		}
	}},
	{"late-unlock", "tries a failed release again later, with a token that is the client's for ever", []string{"overlap", "stale-write"}, func(p *planted) {
		p.token = func() string { return p.Owner }
		free := p.free
		p.free = func(ctx context.Context, h *hold) (bool, error) {
			ctx, cancel := context.WithTimeout(ctx, p.Lease/4)
			defer cancel()
			removed, err := free(ctx, h)
			if err != nil {
				p.later.Go(func() {
					time.Sleep(p.Lease / 4)
					_, _ = free(context.WithoutCancel(ctx), h)
				})
				return true, nil
			}
			return removed, nil
		}
	}},
	{"own-calendar", "has Redis expire the key at a time of the client's clock", []string{"overlap", "stale-write", "stuck"}, func(p *planted) {
		until := func(ctx context.Context) error { return p.Redis.PExpireAt(ctx, p.Key, time.Now().Add(p.Lease)).Err() }
		take, renew := p.take, p.renew
		p.take = func(ctx context.Context, h *hold) (bool, error) {
			won, err := take(ctx, h)
			if won {
				err = until(ctx)
			}
			return won && err == nil, err
		}
		p.renew = func(ctx context.Context, h *hold) (bool, error) {
			kept, err := renew(ctx, h)
			if kept {
				err = until(ctx)
			}
			return kept && err == nil, err
		}
	}},
	{"heir", "takes the news of a release for the lock itself", []string{"overlap", "stale-write"}, func(p *planted) {
		take := p.take
		p.wait = func(ctx context.Context, h *hold) error {
			ctx, cancel := context.WithTimeout(ctx, p.Lease)
			defer cancel()
			s := p.Redis.Subscribe(ctx, p.Key)
			defer s.Close()
			_, err := s.ReceiveMessage(ctx)
			h.told = err == nil
			return nil
		}
		p.take = func(ctx context.Context, h *hold) (bool, error) {
			if h.told {
				h.fence = p.Redis.Incr(ctx, fenceOf(p.Key)).Val()
				return true, p.Redis.Set(ctx, p.Key, h.token, p.Lease).Err()
			}
			return take(ctx, h)
		}
	}},
	{"blind-renewal", "renews without reading the answer", []string{"late-notice", "overlap", "stale-write"}, func(p *planted) {
		renew := p.renew
		p.renew = func(ctx context.Context, h *hold) (bool, error) {
			_, err := renew(ctx, h)
			return err == nil, err
		}
	}},
	{"mortal-fence", "lets the counter of its tokens expire", []string{"old-fence"}, func(p *planted) {
		take := p.take
		p.take = func(ctx context.Context, h *hold) (bool, error) {
			won, err := take(ctx, h)
			if won {
				p.Redis.PExpire(ctx, fenceOf(p.Key), 2*p.Lease)
			}
			return won, err
		}
	}},
	{"one-timer", "has one timer for a process, and stops it when any thread gives up waiting", []string{"late-notice", "overlap", "stale-write"}, func(p *planted) {
		wait := p.wait
		p.wait = func(ctx context.Context, h *hold) error {
			err := wait(ctx, h)
			if held := p.latest.Load(); err != nil && held != nil {
				held.stop()
			}
			return err
		}
	}},
	{"undertaker", "deletes a key that it found expired, though another may have done so", []string{"overlap", "stale-write"}, buries},
	{"second-token", "tells holders apart by the second in which they asked", []string{"foreign-release"}, func(p *planted) {
		p.token = func() string { return fmt.Sprint(time.Now().Unix()) }
	}},
	{"growing-lease", "renews by adding a lease to the time that is left", []string{"stuck", "starved"}, func(p *planted) {
		renew := p.renew
		p.renew = func(ctx context.Context, h *hold) (bool, error) {
			left := p.Redis.PTTL(ctx, p.Key).Val()
			kept, err := renew(ctx, h)
			if kept && left > 0 {
				p.Redis.PExpire(ctx, p.Key, left+p.Lease)
			}
			return kept, err
		}
	}},
	{"whole-seconds", "gives Redis the lease in whole seconds", []string{"overlap", "stale-write", "late-notice"}, func(p *planted) {
		renew := p.renew
		p.renew = func(ctx context.Context, h *hold) (bool, error) {
			kept, err := renew(ctx, h)
			if kept {
				err = p.Redis.Do(ctx, "expire", p.Key, int(p.Lease.Seconds())).Err()
			}
			return kept, err
		}
	}},
}
