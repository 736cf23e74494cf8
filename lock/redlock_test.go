package lock_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/lockchaos/simrun/lock"
)

// redlock makes a client's lock over several servers, with its link to each.
func redlock(servers []*world, owner string, opts ...lock.Option) (*lock.Redlock, []*link) {
	t := servers[0].t
	t.Helper()
	var clients []redis.UniversalClient
	var links []*link
	for _, w := range servers {
		rdb, l := w.client()
		clients, links = append(clients, rdb), append(links, l)
	}
	opts = append([]lock.Option{lock.WithOwner(owner), lock.WithJitter(func() float64 { return 0.5 })}, opts...)
	k, err := lock.NewRedlock(clients, key, opts...)
	if err != nil {
		t.Fatal(err)
	}
	return k, links
}

// onServers calls f in a world with each number of servers.
func onServers(t *testing.T, numbers []int, f func(servers []*world)) {
	t.Helper()
	for _, n := range numbers {
		t.Run(fmt.Sprintf("%d servers", n), func(t *testing.T) { inWorlds(t, n, f) })
	}
}

// minority is as many servers as a redlock can do without.
func minority(servers []*world) int { return (len(servers) - 1) / 2 }

// owners are those who hold the key, by server.
func owners(servers []*world) string {
	var all []string
	for _, w := range servers {
		all = append(all, w.owner())
	}
	return strings.Join(all, ",")
}

// take lets somebody else hold the key on the first n servers.
func take(servers []*world, n int) {
	for _, w := range servers[:n] {
		w.m.HSet(key, "z:", "1")
		w.m.SetTTL(key, time.Hour)
	}
}

func TestRedlockExcludesOthers(t *testing.T) {
	onServers(t, []int{1, 2, 3, 5}, func(servers []*world) {
		w := servers[0]
		a, _ := redlock(servers, "a")
		b, _ := redlock(servers, "b")
		held := w.acquire(a)
		_, err := b.TryAcquire(context.Background())
		w.wantErr(err, lock.ErrNotAcquired)
		time.AfterFunc(45*time.Second, func() { w.release(held) })
		next := w.acquire(b)
		if at := w.now(); at < 45*time.Second || at > 47*time.Second {
			w.t.Errorf("b acquired after %v, a released after 45s", at)
		}
		w.release(next)
		time.Sleep(time.Second)
		for i, w := range servers {
			if keys := w.m.Keys(); len(keys) > 0 {
				w.t.Errorf("server %d is left with %v", i, keys)
			}
		}
	})
}

// A minority that is dead, slow, without its data or out of order changes nothing.
func TestRedlockNeedsAMajorityOnly(t *testing.T) {
	for name, spoil := range map[string]func(w *world, l *link){
		"dead":    func(_ *world, l *link) { l.setCut(true) },
		"slow":    func(_ *world, l *link) { l.setLatency(2 * time.Second) },
		"refuses": func(w *world, _ *link) { w.refuse("EVALSHA") },
	} {
		t.Run(name, func(t *testing.T) {
			onServers(t, []int{3, 5}, func(servers []*world) {
				w := servers[0]
				a, links := redlock(servers, "a")
				for i := range minority(servers) {
					spoil(servers[i], links[i])
				}
				l := w.acquire(a)
				if at := w.now(); at > 100*time.Millisecond {
					w.t.Errorf("it took %v", at)
				}
				time.Sleep(55 * time.Second)
				if isLost(l) {
					w.t.Fatalf("lost: %v", cause(l))
				}
				before := w.now()
				w.release(l)
				if took := w.now() - before; took > 100*time.Millisecond {
					w.t.Errorf("the release took %v", took)
				}
			})
		})
	}
}

// Each renewal puts the key back where it is missing, so one restart after the other does no
// harm; a majority that is lost at once is lost.
func TestRedlockOutlivesWipedMinorities(t *testing.T) {
	onServers(t, []int{3, 5}, func(servers []*world) {
		w := servers[0]
		a, _ := redlock(servers, "a")
		l := w.acquire(a)
		n := minority(servers)
		for i := range servers {
			servers[i].m.FlushAll()
			time.Sleep(11 * time.Second)
			if isLost(l) {
				w.t.Fatalf("lost with server %d: %v", i, cause(l))
			}
			if got := owners(servers); strings.Contains(","+got+",", ",,") {
				w.t.Errorf("after the renewal the key is held by %q", got)
			}
		}
		for _, w := range servers[:n+1] {
			w.m.FlushAll()
		}
		before := w.now()
		w.lostBy(l, w.now()+11*time.Second) // at the next renewal
		if w.now() == before {
			w.t.Error("it was lost before the majority was")
		}
		w.wantErr(cause(l), lock.ErrLeaseLost)
		w.wantErr(l.Release(context.Background()), lock.ErrNotHeld)
	})
}

// Half of the servers is not enough, and is given back.
func TestRedlockIsNotHeldOnAMinority(t *testing.T) {
	onServers(t, []int{2, 3, 4, 5}, func(servers []*world) {
		w := servers[0]
		a, _ := redlock(servers, "a")
		taken := (len(servers) + 1) / 2 // the rest is no majority
		take(servers, taken)
		_, err := a.TryAcquire(context.Background())
		w.wantErr(err, lock.ErrNotAcquired)
		w.wantNotErr(err, lock.ErrNoAnswer)
		time.Sleep(time.Second)
		if got, want := owners(servers), strings.Repeat("z,", taken)+strings.Repeat(",", len(servers)-taken-1); got != want {
			w.t.Errorf("the key is held by %q, want %q", got, want)
		}
	})
}

func TestRedlockWithoutAMajorityHasNoAnswer(t *testing.T) {
	onServers(t, []int{1, 2, 3, 5}, func(servers []*world) {
		w := servers[0]
		a, links := redlock(servers, "a", lock.WithWait(20*time.Second))
		dead := len(servers) - minority(servers)
		for _, l := range links[:dead] {
			l.setCut(true)
		}
		_, err := a.Acquire(context.Background())
		w.wantErr(err, lock.ErrNoAnswer)
		w.wantNotErr(err, lock.ErrNotAcquired, context.DeadlineExceeded)
		if at := w.now(); at < 20*time.Second || at > 30*time.Second {
			w.t.Errorf("Acquire took %v", at)
		}
		for _, l := range links[:dead] {
			l.setCut(false)
		}
		time.Sleep(20 * time.Second) // what was under way arrives
		if got := owners(servers); strings.Trim(got, ",") != "" {
			w.t.Errorf("the key is held by %q", got)
		}
	})
}

// The replies to the acquire take 2.5 s: the holder must hear of its loss before the
// servers free the key.
func TestRedlockCountsFromBeforeTheFirstRequest(t *testing.T) {
	onServers(t, []int{1, 3, 5}, func(servers []*world) {
		w := servers[0]
		a, links := redlock(servers, "a")
		w.warm(a)
		time.Sleep(time.Second)
		for _, l := range links {
			l.delayNextReply(2500 * time.Millisecond)
		}
		l := w.acquire(a)
		for _, l := range links {
			l.setCut(true)
		}
		w.lostBy(l, 2*time.Minute)
		if got := owners(servers); strings.Contains(","+got+",", ",,") {
			w.t.Errorf("a learnt of its loss when the key was held by %q", got)
		}
	})
}

// A cancelled Acquire leaves nothing, wherever its requests are.
func TestRedlockIsCancelledInTheMiddle(t *testing.T) {
	for _, after := range []time.Duration{100, 600, 1100, 1600, 2100, 4100, 6100} {
		t.Run((after * time.Millisecond).String(), func(t *testing.T) {
			inWorlds(t, 3, func(servers []*world) {
				w := servers[0]
				a, links := redlock(servers, "a")
				for i, l := range links {
					l.setLatency(time.Duration(i+1) * 250 * time.Millisecond)
				}
				ctx, cancel := context.WithCancel(context.Background())
				time.AfterFunc(after*time.Millisecond, cancel)
				l, err := a.Acquire(ctx)
				if err == nil {
					w.release(l)
				} else {
					w.wantErr(err, context.Canceled)
				}
				time.Sleep(20 * time.Second)
				if got := owners(servers); got != ",," {
					w.t.Errorf("the key is held by %q", got)
				}
			})
		})
	}
}

// One server will never answer, and another one for a while not: that is no reason to
// give up.
func TestRedlockWaitsForAServerThatMayComeBack(t *testing.T) {
	inWorlds(t, 3, func(servers []*world) {
		w := servers[0]
		a, links := redlock(servers, "a")
		b, _ := redlock(servers, "b")
		servers[0].refuse("EVALSHA")
		links[1].setCut(true)
		time.AfterFunc(15*time.Second, func() { links[1].setCut(false) })
		l := w.acquire(a)
		links[1].setCut(true)
		time.AfterFunc(12*time.Second, func() { links[1].setCut(false) })
		time.Sleep(40 * time.Second)
		if isLost(l) {
			w.t.Fatalf("lost: %v", cause(l))
		}
		_, err := b.TryAcquire(context.Background())
		w.wantErr(err, lock.ErrNotAcquired)
		w.release(l)
	})
}

// The first release was applied, but its replies are lost: the second one must not say
// that the lock was lost before.
func TestRedlockReleaseWithoutRepliesIsNoLoss(t *testing.T) {
	onServers(t, []int{1, 3}, func(servers []*world) {
		w := servers[0]
		a, links := redlock(servers, "a")
		w.warm(a)
		l := w.acquire(a)
		for _, l := range links {
			l.dropReplies(100)
		}
		ctx, cancel := context.WithTimeout(context.Background(), time.Second)
		defer cancel()
		err := l.Release(ctx)
		w.wantErr(err, lock.ErrNoAnswer)
		for _, l := range links {
			l.dropReplies(0)
		}
		err = l.Release(context.Background())
		w.wantErr(err, lock.ErrNoAnswer)
		w.wantNotErr(err, lock.ErrNotHeld)
		time.Sleep(time.Second)
		if got := owners(servers); strings.Trim(got, ",") != "" {
			w.t.Errorf("the key is held by %q", got)
		}
	})
}

// Clients that split the servers among them give up and come back at different times.
func TestRedlockContenders(t *testing.T) {
	onServers(t, []int{2, 3, 5}, func(servers []*world) {
		w := servers[0]
		var inside, most atomic.Int32
		var done sync.WaitGroup
		for i := range 5 {
			k, _ := redlock(servers, fmt.Sprint("client", i), lock.WithJitter(rand.New(rand.NewPCG(uint64(i), 1)).Float64))
			done.Go(func() {
				for range 5 {
					l := w.acquire(k)
					most.Store(max(most.Load(), inside.Add(1)))
					time.Sleep(10 * time.Millisecond)
					inside.Add(-1)
					w.release(l)
				}
			})
		}
		done.Wait()
		if most.Load() != 1 {
			w.t.Errorf("%d were inside at once", most.Load())
		}
		if at := w.now(); at > 30*time.Second {
			w.t.Errorf("25 sections of 10ms took %v", at)
		}
	})
}

// gatedRedlock makes a lock over three servers, with a gate before the first.
func gatedRedlock(servers []*world) (*lock.Redlock, *gate) {
	a, _ := servers[0].client()
	b, _ := servers[1].client()
	c, _ := servers[2].client()
	g := &gate{Client: a}
	k, err := lock.NewRedlock([]redis.UniversalClient{g, b, c}, key)
	servers[0].wantErr(err, nil)
	return k, g
}

func TestRedlockOutlivesAServerThatHangsWhileItsKeyIsPutBack(t *testing.T) {
	inWorlds(t, 3, func(servers []*world) {
		w := servers[0]
		k, g := gatedRedlock(servers)
		l := w.acquire(k)
		time.Sleep(time.Second)
		w.m.Del(key)
		g.set(func(keys []string) error {
			if acquires := len(keys) == 2; acquires {
				time.Sleep(20 * time.Second) // four read timeouts
			}
			return nil
		})
		time.Sleep(time.Minute)
		w.wantErr(cause(l), nil)
		w.release(l)
	})
}

func TestRedlockForgetsItsRequestsToADeadServer(t *testing.T) {
	inWorlds(t, 3, func(servers []*world) {
		k, g := gatedRedlock(servers)
		g.set(func([]string) error {
			time.Sleep(5 * time.Second)
			return context.DeadlineExceeded
		})
		for range 10 {
			servers[0].warm(k)
		}
		time.Sleep(10 * time.Minute)
		if n := k.Remembered(); n > 0 {
			servers[0].t.Errorf("the lock remembers %d requests", n)
		}
	})
}

// The servers grant the key, and are out of reach before their replies arrive.
func TestRedlockUndoesATryUntilTheServersAnswer(t *testing.T) {
	onServers(t, []int{1, 3, 5}, func(servers []*world) {
		w := servers[0]
		a, links := redlock(servers, "a")
		w.warm(a)
		time.Sleep(time.Second)
		for _, l := range links {
			l.delayNextReply(time.Second)
			time.AfterFunc(100*time.Millisecond, func() { l.refuse(true) })
			time.AfterFunc(12*time.Second, func() { l.refuse(false) })
		}
		_, err := a.TryAcquire(context.Background())
		w.wantErr(err, lock.ErrNoAnswer)
		if got := owners(servers); strings.Contains(","+got+",", ",,") {
			w.t.Fatalf("before the servers are back the key is held by %q", got)
		}
		time.Sleep(20*time.Second - w.now())
		if got := owners(servers); strings.Trim(got, ",") != "" {
			w.t.Errorf("at %v the key is held by %q", w.now(), got)
		}
	})
}
