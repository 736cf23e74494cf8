package kit

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"
)

// eval is like script, but needs only one command the first time too.
func (m *mutex) eval(source string) step {
	return func(ctx context.Context, token string) (bool, error) {
		return m.Redis.Eval(ctx, source, []string{m.Key}, token, m.Lease.Milliseconds()).Bool()
	}
}

// takesLong lets the key expire between two steps of A's first acquire.
func takesLong(read func(step) step) func(*mutex) {
	return func(m *mutex) {
		once := m.Owner == "A"
		lapse := func(ctx context.Context, _ string) (bool, error) {
			if once {
				once = false
				m.Redis.PExpire(ctx, m.Key, 500*time.Millisecond)
				time.Sleep(time.Second)
			}
			return true, nil
		}
		m.take = both(m.take, both(lapse, read(m.extend)))
	}
}

// handsOver passes the key to the last waiter, which looks every so often.
func handsOver(every time.Duration) func(*mutex) {
	return func(m *mutex) {
		m.take = either(m.take, m.script(`redis.call('set', KEYS[1] .. ':next', ARGV[1], 'px', 5000) return 0`))
		m.free = m.script(when(m.layout.mine, `local heir = redis.call('getdel', KEYS[1] .. ':next')
if heir then redis.call('set', KEYS[1], heir, 'px', ARGV[2]) else `+luaDelete+` end `))
		m.wait = func(ctx context.Context, try attempt) error {
			return repeat(try, func() error { return sleep(ctx, every) })
		}
	}
}

// queues serves waiters in order. A ticket counts for a time after its last try.
func queues(ticket time.Duration) func(*mutex) {
	return func(m *mutex) {
		m.take = m.script(fmt.Sprintf(`local line = KEYS[1] .. ':line'
redis.call('set', line .. ARGV[1], 1, 'px', %d)
if not redis.call('lpos', line, ARGV[1]) then redis.call('rpush', line, ARGV[1]) end
redis.call('expire', line, 100)
while redis.call('exists', line .. redis.call('lindex', line, 0)) == 0 do redis.call('lpop', line) end `, ticket.Milliseconds()) +
			when(luaAbsent+` and redis.call('lindex', line, 0) == ARGV[1]`, `redis.call('lpop', line) `+m.layout.put+luaExpire))
	}
}

func remembersError(m *mutex) {
	failed := false
	m.Lock = func(ctx context.Context) error {
		if failed = failed || m.lock(ctx) != nil; failed {
			return errors.New("no connection")
		}
		return nil
	}
}

// staysHeld refuses its own process until a release has succeeded.
func staysHeld(m *mutex) {
	held := false
	m.Lock = func(ctx context.Context) error {
		if held {
			return errors.New("already held")
		}
		err := m.lock(ctx)
		held = err == nil
		return err
	}
	m.Unlock = func(ctx context.Context) error {
		err := m.unlock(ctx)
		held = err != nil
		return err
	}
}

// renewsOnly stops the renewals of a hold after n. Its timer still tells the holder.
func renewsOnly(n int) func(*mutex) {
	return func(m *mutex) {
		m.Lock = func(ctx context.Context) error {
			err := m.lock(ctx)
			if err == nil {
				time.AfterFunc(time.Duration(n)*m.every+time.Second, m.hold.stop)
			}
			return err
		}
	}
}

// spins waits for the clock without sleeping, if the lease is a minute.
func spins(m *mutex) {
	m.Lock = func(ctx context.Context) error {
		for end := time.Now().Add(time.Second); m.Lease == time.Minute && time.Now().Before(end); {
			m.tokens++
		}
		return m.lock(ctx)
	}
}

func expiresByOwnClock(m *mutex) {
	m.take = func(ctx context.Context, token string) (bool, error) {
		reply, err := m.Redis.Do(ctx, "set", m.Key, token, "nx", "pxat", time.Now().Add(m.Lease).UnixMilli()).Text()
		return reply == "OK", unlessNil(err)
	}
}

func expiresByEnvClock(m *mutex) {
	m.take = func(ctx context.Context, token string) (bool, error) {
		reply, err := m.Redis.Do(ctx, "set", m.Key, token, "nx", "pxat", m.Now().Add(m.Lease).UnixMilli()).Text()
		return reply == "OK", unlessNil(err)
	}
}

func timesGrantByEnvClock(m *mutex) {
	var asked int64
	take := m.take
	m.take = func(ctx context.Context, token string) (bool, error) {
		asked = m.Now().UnixNano()
		return take(ctx, token)
	}
	m.grantedAt = func(time.Time) time.Time { return time.Now().Add(time.Duration(asked - m.Now().UnixNano())) }
}

// timesHoldByEnvClock replaces the timer by a look at the wall clock.
func timesHoldByEnvClock(m *mutex) {
	var end atomic.Int64
	m.renewedAt = func(sent time.Time) time.Time {
		end.Store(m.Now().Add(m.left(sent)).UnixNano())
		return sent.Add(24 * time.Hour)
	}
	m.grantedAt = func(sent time.Time) time.Time { m.renewedAt(sent); return sent }
	m.Lock = func(ctx context.Context) error {
		if err := m.lock(ctx); err != nil {
			return err
		}
		m.hold.guard.Stop()
		go func(h *hold) {
			for sleep(h.ctx, m.Lease/100) == nil {
				if m.Now().UnixNano() >= end.Load() {
					h.lose()
				}
			}
		}(m.hold)
		return nil
	}
}

// namesTokenByEnvClock reads the wrong clock, and does not depend on it.
func namesTokenByEnvClock(m *mutex) {
	unique := m.newToken
	m.newToken = func() string { return fmt.Sprint(unique(), m.Now().UnixMilli()) }
}

// reusesToken releases by one command, so that a delayed release meets the client's next key.
func reusesToken(m *mutex) {
	byScripts(m)
	m.free = m.eval(when(m.layout.mine, luaDelete))
	usesOwnerAsToken(m)
}

func usesOwnerAsToken(m *mutex) { m.newToken = func() string { return m.Owner } }

func takesInSeconds(m *mutex) {
	m.take = m.script(when(luaAbsent, `redis.call('set', KEYS[1], ARGV[1], 'ex', tostring(ARGV[2] / 1000)) `))
}

// digest outlives a run, as a package variable of a service does.
var digest string

func keepsDigestInPackage(m *mutex) {
	m.take = func(ctx context.Context, token string) (bool, error) {
		if digest == "" {
			digest = m.Redis.ScriptLoad(ctx, when(m.layout.available(), m.layout.put+luaExpire)).Val()
		}
		return m.Redis.EvalSha(ctx, digest, []string{m.Key}, token, m.Lease.Milliseconds()).Bool()
	}
}
