package lock_test

import (
	"context"
	"sync/atomic"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/lockchaos/simrun/lock"
)

type errorReply string

func (e errorReply) Error() string { return string(e) }
func (errorReply) RedisError()     {}

// gate is a client that can delay a script, or answer it with an error and not send it.
type gate struct {
	*redis.Client
	before atomic.Pointer[func(keys []string) error]
}

func (g *gate) EvalSha(ctx context.Context, sha string, keys []string, args ...any) *redis.Cmd {
	if before := g.before.Load(); before != nil {
		if err := (*before)(keys); err != nil {
			return redis.NewCmdResult(nil, err)
		}
	}
	return g.Client.EvalSha(ctx, sha, keys, args...)
}

func (g *gate) set(before func(keys []string) error) { g.before.Store(&before) }

// next calls before for the next script only.
func (g *gate) next(before func() error) {
	g.set(func([]string) error {
		g.before.Store(nil)
		return before()
	})
}

func (g *gate) failNext(reply errorReply) { g.next(func() error { return reply }) }

func (w *world) gated(strategy string, opts ...lock.Option) (lock.Locker, *gate) {
	rdb, _ := w.client()
	g := &gate{Client: rdb}
	k, err := newLock(strategy, g, key, opts...)
	w.wantErr(err, nil)
	return k, g
}

func TestReleaseOutlastsAProxysError(t *testing.T) {
	each(t, append([]string{"redlock"}, renewed...), func(w *world, s string) {
		k, g := w.gated(s)
		l := w.acquire(k)
		g.failNext("ERR Connection timed out")
		w.release(l)
		w.wantOwner("")
	})
}

func TestReleaseGivesUpAtAPermanentError(t *testing.T) {
	for _, reply := range []errorReply{
		"ERR unknown command 'evalsha'",
		"ERR Error running script (call to f_0): @user_script:1: oops",
		"ERR oops script: 0, on @user_script:1.",
	} {
		inWorld(t, func(w *world) {
			k, g := w.gated("fenced")
			l := w.acquire(k)
			g.failNext(reply)
			w.wantErr(l.Release(w.t.Context()), lock.ErrNoAnswer, reply)
		})
	}
}

type wrapper struct{ redis.UniversalClient }

func TestWrappedClientThatIsNoMapKeyIsRefused(t *testing.T) {
	type tagged struct {
		redis.UniversalClient
		tags []string
	}
	inWorld(t, func(w *world) {
		rdb, _ := w.client()
		_, err := lock.NewFenced(wrapper{tagged{rdb, []string{"shop"}}}, key)
		w.wantErr(err, lock.ErrInvalidOption)
	})
}

// A wrapper hides a Ring from the constructor, and a Ring's Subscribe can panic.
func TestWaiterOnAWrappedRingPolls(t *testing.T) {
	inWorld(t, func(w *world) {
		rdb, _ := w.client()
		ring := redis.NewRing(&redis.RingOptions{
			Addrs:     map[string]string{"only": "in memory"},
			NewClient: func(*redis.Options) *redis.Client { return rdb },
		})
		defer func() { _ = ring.Close() }()
		k, err := lock.NewFenced(wrapper{ring}, key)
		w.wantErr(err, nil)
		w.m.HSet(key, "other", "1")
		time.AfterFunc(time.Second, func() { w.m.Del(key) })
		w.release(w.acquire(k))
	})
}
