package worker

import (
	"testing"
	"time"

	"github.com/lockchaos/simrun/sim/internal/strategy/errclass"
)

// While one thread waits for the lock, another works and releases it.
func TestThreads(t *testing.T) {
	m := redisServer(t)
	c := config(m.Addr(), "token", "A")
	c.Version, c.Threads = 2, 2
	p, must := open(t, command(t, ""), Options{Threads: 2}), must(t)
	if err := p.Start(t.Context(), c); err != nil {
		t.Fatal(err)
	}
	first, second := p.Of(0), p.Of(1)
	want(t, "acquire", must(first.Ask(t.Context(), Request{Do: DoAcquire, WaitMS: Millis(time.Minute)})), Answer{OK: true})
	waiting := make(chan Answer)
	go func() {
		a, _ := second.Ask(t.Context(), Request{Do: DoAcquire, WaitMS: Millis(time.Minute)})
		waiting <- Answer{OK: a.OK, Error: a.Error}
	}()
	want(t, "work", must(first.Ask(t.Context(), Request{Do: DoWork, MS: Millis(50 * time.Millisecond)})), Answer{OK: true})
	want(t, "release", must(first.Ask(t.Context(), Request{Do: DoRelease})), Answer{OK: true})
	want(t, "the other's acquire", <-waiting, Answer{OK: true})
	want(t, "a release of what the other has", must(first.Ask(t.Context(), Request{Do: DoRelease})), Answer{Error: errclass.NotHeld})
	want(t, "the other's release", must(second.Ask(t.Context(), Request{Do: DoRelease})), Answer{OK: true})
	if err := p.Stop(t.Context()); err != nil {
		t.Error(err)
	}
}

// What a client may ask of its lease, of a lock that has it and of one that has not.
func TestRequestsOfVersion2(t *testing.T) {
	m := redisServer(t)
	for strategy, has := range map[string]bool{"token": true, "naive": false} {
		t.Run(strategy, func(t *testing.T) {
			p, must := begin(t, config(m.Addr(), strategy, "A")), must(t)
			ok := func(otherwise Answer) Answer {
				if has {
					return Answer{OK: true}
				}
				return otherwise
			}
			want(t, "try", must(p.Ask(t.Context(), Request{Do: DoAcquire, WaitMS: 60_000, Once: true})), Answer{OK: true})
			want(t, "extend", must(p.Ask(t.Context(), Request{Do: DoExtend, MS: 60_000})), ok(Answer{Error: errclass.Unsupported}))
			want(t, "held", must(p.Ask(t.Context(), Request{Do: DoHeld})), ok(Answer{Lost: errclass.Unsupported}))
			if _, err := p.Ask(t.Context(), Request{Do: DoClose}); err != nil {
				t.Error(err)
			}
			want(t, "release without a connection", must(p.Ask(t.Context(), Request{Do: DoRelease})), Answer{Error: errclass.Other + `: release lock "lock:item": no answer from redis: redis: client is closed`})
			m.FlushAll()
		})
	}
}
