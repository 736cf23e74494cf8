package lock

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/redis/go-redis/v9"
)

// Redlock is a lock over several independent Redis servers (antirez, "Distributed locks
// with Redis"): its holder has the key on a majority of them. It is renewed and
// tracks its lease on its own clock, as [Guarded] does, so it survives the loss of a
// minority of the servers.
//
// It has no fencing tokens. A server that restarts without its data may let a second
// holder in: keep it down for longer than a lease, or have it write every command to
// disk before it answers. Waiters poll; see [WithPoll]. The goroutines that share one
// Redlock queue in their process, and only the first of them polls.
//
// A request waits for a majority for a tenth of the lease, but at least for a second, or for half
// of a lease that is shorter than 2 s. It stops waiting 0.1 s after its context has ended. Unless a majority
// has answered, it fails with [ErrNoAnswer] or the context's error, and never with [ErrNotAcquired].
//
// Give all clients the servers in the same order: if contenders split the servers among them, the one
// that has the first server asks again, and the others give way.
type Redlock struct{ base *base }

// NewRedlock makes a lock over independent servers, usually five: not the nodes of one
// cluster, nor a primary and its replicas. It fails with [ErrInvalidOption].
func NewRedlock(servers []redis.UniversalClient, key string, opts ...Option) (*Redlock, error) {
	if len(servers) == 0 {
		return nil, fmt.Errorf("%w: a redlock needs at least one server", ErrInvalidOption)
	}
	b, err := newBase(servers[0], key, policy{guard: true}, opts)
	if err != nil {
		return nil, err
	}
	q := &quorum{}
	for _, rdb := range servers {
		if err := checkClient(rdb); err != nil {
			return nil, err
		}
		q.servers = append(q.servers, &member{store: &store{rdb, b.store.names, b.cfg}})
	}
	b.keeper, b.line.oneAsks, b.line.freed = q, true, make(chan struct{}, 1)
	return &Redlock{b}, nil
}

// Acquire polls for the lock; see [Locker].
func (r *Redlock) Acquire(ctx context.Context) (Lease, error) { return r.take(ctx, false) }

// TryAcquire tries once; see [Trier]. If the servers disagree or one of them hangs, it may take a few
// hundred milliseconds longer.
func (r *Redlock) TryAcquire(ctx context.Context) (Lease, error) { return r.take(ctx, true) }

func (r *Redlock) take(ctx context.Context, once bool) (Lease, error) {
	if r == nil {
		return nil, errNilLock
	}
	return r.base.acquire(ctx, nil, once)
}

// quorum keeps the lock on a majority of servers.
type quorum struct{ servers []*member }

func (q *quorum) patience() time.Duration { return patience(q.servers[0].cfg.lease) }

// quorumClient keeps the retries of a whole quorum apart from those of its first server, which may be
// the one that is down.
type quorumClient struct{ first redis.UniversalClient }

func (q *quorum) client() any { return quorumClient{q.servers[0].rdb} }

// member is one of a quorum's servers. It tracks the ids whose requests may still arrive,
// because only their releases need a tombstone.
type member struct {
	*store
	requests sync.Map // by id: the latest *request, unless it was granted beyond doubt

	releases atomic.Int32 // that are under way
}

// request is one call of a member's enter.
type request struct {
	returned chan struct{}
	refused  atomic.Bool // the server refused it or never got it, so there is nothing to leave
}

// patience is how long a quorum waits for its servers: a tenth of the lease. That would be too short for
// a distant server if the lease is short, so it is at least a second, or half of such a lease.
func patience(lease time.Duration) time.Duration {
	return max(lease/10, min(lease/2, time.Second), 3*time.Millisecond)
}

// prepare returns the function that asks for the lock. From now on leave waits for that
// function, even if its goroutine has not started yet.
func (m *member) prepare(id string) (enter func(context.Context) (bool, error)) {
	r := &request{returned: make(chan struct{})}
	earlier, ok := m.requests.Swap(id, r)
	doubted := ok && !earlier.(*request).refused.Load()
	return func(ctx context.Context) (bool, error) {
		defer close(r.returned)
		c := &claim{id: id}
		got, err := m.enter(ctx, c)
		if copies := c.copies.Load(); !doubted && (copies == 0 || copies == 1 && err == nil) {
			r.refused.Store(!got.held)
			if got.held {
				m.requests.CompareAndDelete(id, r)
			}
		}
		return got.held, err
	}
}

// await waits a while for the id's pending request, and reports whether that was refused.
func (m *member) await(id string, limit time.Duration) (refused bool) {
	latest, ok := m.requests.Load(id)
	if !ok {
		return false
	}
	r := latest.(*request)
	select {
	case <-r.returned:
	case <-time.After(limit):
	}
	return r.refused.Load()
}

// leave waits a while for a pending enter, and then releases the id.
func (m *member) leave(ctx context.Context, id string) (bool, error) {
	if refused := m.await(id, patience(m.cfg.lease)); refused {
		m.requests.Delete(id)
		return false, nil
	}
	_, late := m.requests.Load(id)
	held, err := m.store.leave(ctx, &claim{id: id}, late)
	switch {
	case err == nil:
		m.requests.Delete(id)
	case late: // another try needs the request, but none comes if a majority has answered
		time.AfterFunc(max(m.cfg.lease, tombstoneLife), func() { m.requests.Delete(id) })
	}
	return held, err
}

// undo leaves in the background after a try that won no majority. The server may have the key, or get it
// from a request that go-redis is still trying to send. The result is nil if there is nothing to wait for.
func (m *member) undo(ctx context.Context, id string) *pending {
	forget := func() { m.requests.Delete(id) }
	if r, ok := m.requests.Load(id); ok && r.(*request).refused.Load() {
		forget()
		return nil
	}
	return release{
		cfg: m.cfg, client: m.rdb, id: id, retry: isTransient, expiry: time.Now().Add(max(m.cfg.lease, tombstoneLife)),
		send: func(ctx context.Context) (bool, error) { return m.leave(ctx, id) }, finished: forget,
	}.startUndo(ctx)
}

// ask asks all servers at once. It returns as soon as a majority has said yes, or none
// can any more.
func (q *quorum) ask(ctx context.Context, do func(*member) (bool, error)) (yes, no int, err error) {
	return q.collect(ctx, do, func(yes, _, due int) bool { return q.won(yes + due) })
}

// confirm asks all servers whether the lock is held. After an error, it also waits for the votes
// that can still prove a loss, so that the holder need not wait for the next renewal to learn of it.
func (q *quorum) confirm(ctx context.Context, do func(*member) (bool, error)) (bool, error) {
	return q.decide(q.collect(ctx, do, func(yes, no, due int) bool { return q.won(yes+due) || !q.lost(no) && q.lost(no+due) }))
}

// collect counts the servers' votes until a majority has said yes, or the due ones no longer matter.
func (q *quorum) collect(ctx context.Context, do func(*member) (bool, error), matter func(yes, no, due int) bool) (yes, no int, err error) {
	if len(q.servers) == 1 { // needs no goroutine or timer
		switch held, err := do(q.servers[0]); {
		case err != nil:
			return 0, 0, err
		case held:
			return 1, 0, nil
		default:
			return 0, 1, nil
		}
	}
	votes := make(chan outcome, len(q.servers))
	for _, m := range q.servers {
		go func() {
			held, err := do(m)
			votes <- outcome{held, err}
		}()
	}
	late, limit := time.After(q.patience()), newCutoff(ctx)
	var errs []error
	for due := len(q.servers); matter(yes, no, due) && !q.won(yes); due-- {
		switch v, inTime := receive(votes, late, limit); {
		case !inTime:
			return yes, no, q.failure(append(errs, limit.reason()))
		case v.err != nil:
			errs = append(errs, v.err)
		case v.held:
			yes++
		default:
			no++
		}
	}
	return yes, no, q.failure(errs)
}

// failure joins the servers' errors. While a majority can still answer, it keeps only their text,
// so that one server's permanent error does not end the Acquire.
func (q *quorum) failure(errs []error) error {
	able := len(q.servers)
	for _, err := range errs {
		if isHopeless(err) {
			able--
		}
	}
	all := errors.Join(errs...)
	if able < len(q.servers) && q.won(able) {
		return errors.New(all.Error())
	}
	return all
}

// won reports whether n servers are a majority.
func (q *quorum) won(n int) bool { return 2*n > len(q.servers) }

// lost reports whether n servers leave no majority.
func (q *quorum) lost(n int) bool { return !q.won(len(q.servers) - n) }

// decide is the majority's answer to whether the lock is held.
func (q *quorum) decide(yes, no int, err error) (bool, error) {
	switch {
	case q.won(yes):
		return true, nil
	case err == nil || q.lost(no):
		return false, nil // no majority can hold it any more
	}
	return false, err
}

// renew also puts the key back where it is missing, as long as a majority has kept it.
// Otherwise one restart after the other would use the majority up (redsync#149).
func (q *quorum) renew(ctx, life context.Context, id string, d time.Duration) (held bool, err error) {
	if len(q.servers) == 1 || hasEnded(ctx) {
		life = ctx
	}
	decided := make(chan struct{})
	defer close(decided)
	// The requests outlast the call, because a server that has just restarted has to be dialled.
	return q.confirm(ctx, func(m *member) (bool, error) {
		kept, failure := m.renew(life, life, id, d)
		if failure == nil && !kept {
			go func() {
				<-decided
				if held {
					_, _ = m.prepare(id)(life) // if it fails, the next renewal tries again
				}
			}()
		}
		return kept, failure
	})
}

func (q *quorum) holds(ctx context.Context, id string) (bool, error) {
	return q.confirm(ctx, func(m *member) (bool, error) { return m.holds(ctx, id) })
}

// leave sends the release to every server, but waits only for a majority.
func (q *quorum) leave(ctx context.Context, c *claim, _ bool) (bool, error) {
	ctx = context.WithoutCancel(ctx)
	c.copies.Add(1)
	for _, m := range q.servers {
		m.releases.Add(1)
	}
	return c.left(q.decide(q.ask(ctx, func(m *member) (bool, error) {
		defer m.releases.Add(-1)
		held, err := m.leave(ctx, c.id)
		if errors.Is(err, errReplyLost) {
			c.copies.Add(1)
			return false, nil
		}
		return held, err
	})))
}
