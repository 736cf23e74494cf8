package kit

import (
	"cmp"
	"context"
	"crypto/rand"
	"sync"
	"time"

	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/sim/simtest"
)

// lua has the scripts of one side of a lock. Each returns whether it succeeded.
type lua struct{ take, renew, free string }

const prelude = `local key, readers, token, lease = KEYS[1], KEYS[1] .. ':readers', ARGV[1], tonumber(ARGV[2])
	local function r(...) return redis.call(...) end
	local now = r('time')[1] * 1000; `

var writing = lua{
	take:  `return r('set', key, token, 'NX', 'PX', lease) and 1 or 0`,
	renew: `return r('get', key) == token and r('pexpire', key, lease) or 0`,
	free:  `return r('get', key) == token and r('del', key) or 0`,
}

// side runs such scripts. It renews, and tells its holder if a renewal fails.
type side struct {
	simtest.Env
	lua
	token string
	lost  chan struct{}
	stop  func() // ends the renewals and tells the holder
}

func (s *side) eval(ctx context.Context, script, token string) (bool, error) {
	return s.Redis.Eval(ctx, prelude+script, []string{s.Key}, token, s.Lease.Milliseconds()).Bool()
}

func (s *side) try(ctx context.Context) (bool, error) {
	token := rand.Text()
	if won, err := s.eval(ctx, s.take, token); !won {
		return false, err
	}
	held, cancel := context.WithCancel(context.Background())
	lost := make(chan struct{})
	stop := sync.OnceFunc(func() { cancel(); close(lost) })
	s.token, s.lost, s.stop = token, lost, stop
	go func() {
		for s.renew != "" && sleep(held, s.Renew) == nil {
			if kept, _ := s.eval(held, s.renew, token); !kept {
				stop()
			}
		}
	}()
	return true, nil
}

func (s *side) lock(ctx context.Context) error {
	for {
		if won, err := s.try(ctx); won || err != nil {
			return err
		}
		if err := sleep(ctx, time.Duration((0.5+s.Jitter())*float64(500*time.Millisecond))); err != nil {
			return err
		}
	}
}

func (s *side) unlock(ctx context.Context) error {
	s.stop()
	if freed, err := s.eval(ctx, s.free, s.token); !freed {
		return cmp.Or(err, lock.ErrNotHeld)
	}
	return nil
}

func (s *side) loss() <-chan struct{} { return s.lost }

// readWrite makes a lock whose writer may enter if the condition holds and the key is free.
func readWrite(noReader string, reading lua) simtest.Strategy {
	return simtest.Strategy{New: func(e simtest.Env) (lock.Locker, error) {
		w, r := &side{Env: e, lua: writing}, &side{Env: e, lua: reading}
		w.take = `if not (` + noReader + `) then return 0 end; ` + w.take
		return &simtest.Methods{Lock: w.lock, Unlock: w.unlock, Lost: w.loss, RLock: r.lock, RUnlock: r.unlock, RLost: r.loss}, nil
	}}
}

func readWriteLocks() map[string]simtest.Strategy {
	const (
		noWriter = `if r('exists', key) == 1 then return 0 end; `
		noLive   = `r('zcount', readers, now, '+inf') == 0`
		enlist   = `r('zadd', readers, now + lease, token); return r('pexpire', readers, lease)`
		noCount  = `r('exists', readers) == 0`
		uncount  = `if r('decr', readers) <= 0 then r('del', readers) end; return 1`
		inRead   = `local mode = r('get', key); if mode and mode ~= 'read' then return 0 end; `
		listed   = `if r('hexists', readers, token) == 0 then return 0 end; `
		mark     = `r('set', key .. token, 1, 'PX', lease); `
		prolong  = `r('pexpire', readers, lease); return r('pexpire', key, lease)`
	)
	sorted := lua{noWriter + enlist, `if not r('zscore', readers, token) then return 0 end; ` + enlist, `return r('zrem', readers, token)`}
	// As in Redisson, a hash lists the readers, and the lock lives as long as the youngest mark.
	marks := lua{
		take:  inRead + `r('set', key, 'read'); r('hset', readers, token, 1); ` + mark + prolong,
		renew: listed + mark + prolong,
		free: listed + `r('hdel', readers, token); r('del', key .. token); local life = 0
			for _, other in ipairs(r('hkeys', readers)) do life = math.max(life, r('pttl', key .. other)) end
			if life == 0 then r('del', key, readers) else r('pexpire', key, life); r('pexpire', readers, life) end; return 1`,
	}
	tries := readWrite(noLive, sorted)
	tries.New = func(e simtest.Env) (lock.Locker, error) {
		l, err := readWrite(noLive, sorted).New(e)
		m, r := l.(*simtest.Methods), &side{Env: e, lua: sorted}
		m.RLock, m.TryRLock, m.RUnlock, m.RLost = nil, simtest.Try(r.try), r.unlock, nil
		return m, err
	}
	return map[string]simtest.Strategy{
		"sorted-set":        readWrite(noLive, sorted),
		"sorted-set-tries":  tries,
		"marks":             readWrite("true", marks),
		"marks-not-renewed": readWrite("true", lua{marks.take, listed + prolong, marks.free}),
		"readers-unrenewed": readWrite(noLive, lua{sorted.take, "", sorted.free}),
		"first-frees-all":   readWrite(noLive, lua{sorted.take, sorted.renew, `return r('del', readers)`}),
		"frees-unrenewed":   readWrite(noLive, lua{sorted.take, "", `return r('del', readers)`}),
		"readers-ignored":   readWrite("true", sorted),
		"writer-ignored":    readWrite(noLive, lua{enlist, sorted.renew, sorted.free}),
		"exclusive-readers": readWrite("true", writing),
		"shared-count":      readWrite(noCount, lua{noWriter + `r('incr', readers); return r('pexpire', readers, lease)`, `return r('pexpire', readers, lease)`, uncount}),
		"count-outlives-key": readWrite("true", lua{
			take:  `if not (r('get', readers) or r('set', key, 'read', 'NX', 'PX', lease)) then return 0 end; r('incr', readers); return 1`,
			renew: `if r('get', readers) == '1' then r('pexpire', key, lease) end; return 1`,
			free:  `if r('decr', readers) == 0 then r('del', key, readers) end; return 1`,
		}),
	}
}
