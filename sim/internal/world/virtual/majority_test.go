package virtual_test

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/sim/internal/strategy"
)

var compareAndExpire = redis.NewScript(`if redis.call('get',KEYS[1])==ARGV[1] then return redis.call('pexpire',KEYS[1],ARGV[2]) end return 0`)

// majority is Redlock as the Redis documentation has it: SET NX PX of one token on all
// servers at once, held from a majority on, valid by the client's own clock from before
// the first request, less a margin for drift, and given up on all servers if a try fails.
// The fields are the mistakes that people make.
type majority struct {
	e strategy.Env
	n int

	need      int  // servers; 0: a majority
	late      bool // it counts its lease from after the answers
	noDrift   bool // it takes all clocks to run alike
	noCleanUp bool // it leaves the keys of a failed try
	timid     bool // it does not renew
}

// answerTime is how long a try waits for its answers.
const answerTime = 3 * time.Second

// all asks all servers at once, and returns as soon as enough have agreed, or cannot any
// more, or time is up. undo is called for each server that did not refuse, or may not
// have, where the others have not agreed.
func (m *majority) all(ask func(r *redis.Client) (bool, error), undo func(r *redis.Client)) (agreed bool) {
	need := m.need
	if need == 0 {
		need = len(m.e.Servers)/2 + 1
	}
	var mu sync.Mutex
	yes, no := 0, 0
	over := make(chan struct{})
	decide := sync.OnceFunc(func() {
		agreed = yes >= need
		close(over)
	})
	for _, r := range m.e.Servers {
		go func() {
			ok, err := ask(r)
			mu.Lock()
			if ok {
				yes++
			} else {
				no++
			}
			if yes >= need || no > len(m.e.Servers)-need {
				decide()
			}
			mu.Unlock()
			if <-over; !agreed && undo != nil && (ok || err != nil) {
				undo(r)
			}
		}()
	}
	timeout := time.AfterFunc(answerTime, func() {
		mu.Lock()
		defer mu.Unlock()
		decide()
	})
	defer timeout.Stop()
	<-over
	return agreed
}

func (m *majority) until(sent time.Time) time.Time {
	if m.late {
		sent = time.Now()
	}
	if m.noDrift {
		return sent.Add(m.e.Lease)
	}
	return sent.Add(m.e.Lease - m.e.Lease/100 - 2*time.Millisecond)
}

// run asks with a script that answers 1 for yes.
func (m *majority) run(script *redis.Script, args ...any) func(*redis.Client) (bool, error) {
	return func(r *redis.Client) (bool, error) {
		n, err := script.Run(context.Background(), r, []string{m.e.Key}, args...).Int()
		return n == 1, err
	}
}

func (m *majority) Acquire(ctx context.Context) (lock.Lease, error) {
	for {
		m.n++
		token, sent := fmt.Sprint(m.e.Owner, m.n), time.Now()
		take := func(r *redis.Client) (bool, error) { return takeNX(ctx, r, m.e, token) }
		drop := func(r *redis.Client) { _, _ = m.run(compareAndDelete, token)(r) }
		if m.noCleanUp {
			drop = nil
		}
		if m.all(take, drop) {
			if until := m.until(sent); time.Now().Before(until) {
				return m.hold(token, until), nil
			}
			m.all(m.run(compareAndDelete, token), nil)
		}
		select {
		case <-time.After(200*time.Millisecond + time.Duration(m.e.Jitter()*float64(time.Second))):
		case <-ctx.Done():
			return nil, lock.ErrNotAcquired
		}
	}
}

// hold renews the lease at a third of its life, and tells of its loss by its own clock.
func (m *majority) hold(token string, until time.Time) lock.Lease {
	l := pollingLease{token: token, lost: make(chan struct{})}
	released := make(chan struct{})
	guard := time.AfterFunc(time.Until(until), func() { close(l.lost) })
	go func() {
		for !m.timid {
			select {
			case <-time.After(m.e.Renew):
			case <-released:
				return
			}
			sent := time.Now()
			if m.all(m.run(compareAndExpire, token, m.e.Lease.Milliseconds()), nil) && guard.Stop() {
				guard.Reset(time.Until(m.until(sent)))
			}
		}
	}()
	l.release = func(context.Context) error {
		close(released)
		guard.Stop()
		if !m.all(m.run(compareAndDelete, token), nil) {
			return lock.ErrNotHeld
		}
		return nil
	}
	return l
}
