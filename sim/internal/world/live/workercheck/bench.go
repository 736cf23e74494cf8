package workercheck

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/lockchaos/simrun/internal/redis/redisserver"
	"github.com/lockchaos/simrun/sim/internal/strategy"
	"github.com/lockchaos/simrun/sim/internal/world/live/worker"
)

const (
	lease      = 30 * time.Second       // outlasts every rule
	shortLease = 2 * time.Second        // for the rule that loses the lease
	patient    = 5 * time.Second        // the wait for a free lock
	briefWait  = 300 * time.Millisecond // the wait for a held lock
)

// bench runs the workers under test, which rules address by name.
//
// It keeps the first failure of a rule and ignores all later requests. So a rule reads as a plain
// sequence of steps, and its own error counts only if no step has failed.
type bench struct {
	ctx     context.Context
	o       Options
	server  redisserver.Server
	redis   *redis.Client
	err     error // an error of Redis, which is not the worker's fault
	failure error // the first failed step of the current rule
	key     string
	keys    int                        // how many keys were used
	workers map[string]*worker.Process // the running workers
	owners  map[string]string          // the owner that each worker was given
	all     []*worker.Process          // every worker that was started
	lock    strategy.Strategy          // as the workers declare it
	starved atomic.Int64               // nanoseconds that workers waited for a core during this rule
}

func (b *bench) fail(err error) { b.failure = cmp.Or(b.failure, err) }

func newBench(ctx context.Context, o Options, server redisserver.Server) *bench {
	b := &bench{ctx: ctx, o: o, server: server, redis: redis.NewClient(server.Options()), workers: map[string]*worker.Process{}, owners: map[string]string{}}
	b.clear()
	return b
}

func (b *bench) close() {
	b.clear()
	_ = b.redis.Close()
}

// clear ends all workers and moves on to a fresh key.
func (b *bench) clear() {
	for name := range b.workers {
		b.end(name)
	}
	b.keys++
	b.key = fmt.Sprintf("%sworker-check:%d", b.server.Prefix(), b.keys)
}

func (b *bench) end(name string) {
	if p := b.workers[name]; p != nil {
		p.Close()
		delete(b.workers, name)
	}
}

// start replaces the named worker with a new process. adjust changes its start request.
// A refusal is returned, because some rules expect it. Any other error fails the rule.
func (b *bench) start(name string, adjust func(*worker.Config)) (refusal error) {
	b.end(name)
	p, err := worker.Start(b.ctx, b.o.Command, b.o.Worker)
	if err != nil {
		b.fail(err)
		return nil
	}
	b.workers[name], b.all = p, append(b.all, p)
	b.owners[name] = fmt.Sprint(name, len(b.all))
	go b.watch(p)
	c := worker.Config{
		Version: 1, Redis: b.server.Addr(), Password: b.server.Options().Password, Key: b.key,
		Owner: b.owners[name], Strategy: b.o.Strategy,
		LeaseMS: worker.Millis(lease), RenewMS: worker.Millis(lease / 3), Cap: 5, Scale: 1, JitterSeed: uint64(len(b.all)),
	}
	adjust(&c)
	if err = p.Start(b.ctx, c); errors.Is(err, worker.ErrRefused) {
		return timed{err} // its connection may have timed out
	}
	if err == nil && b.server.Prefix() != "" {
		err = p.Declared.Confined()
	}
	if b.fail(err); err == nil {
		b.lock = p.Declared.Apply(strategy.Strategy{Name: b.o.Strategy})
	}
	return nil
}

// ready starts the named worker if it does not run yet. It reports false after a failure.
func (b *bench) ready(name string) bool {
	if b.failure == nil && b.workers[name] == nil {
		b.fail(b.start(name, func(*worker.Config) {}))
	}
	return b.failure == nil
}

func (b *bench) ask(name string, r worker.Request) (a worker.Answer) {
	if b.ready(name) {
		a, b.failure = b.workers[name].Ask(b.ctx, r)
	}
	return a
}

// take has a worker acquire the free lock.
func (b *bench) take(name string) (fence int64) {
	a := b.ask(name, worker.Request{Do: worker.DoAcquire, WaitMS: worker.Millis(patient)})
	b.wantOK(name, a, fmt.Sprintf("a free lock was not acquired within %v", patient))
	return a.Fence
}

// give has a worker release the lock that it holds.
func (b *bench) give(name string) {
	b.wantOK(name, b.ask(name, worker.Request{Do: worker.DoRelease}), "the release of a held lock failed")
}

// pass has a worker take the lock and release it.
func (b *bench) pass(name string) (fence int64) {
	defer b.give(name)
	return b.take(name)
}

// wantOK fails the rule with the end of the worker's log, unless the answer is OK.
func (b *bench) wantOK(name string, a worker.Answer, problem string) {
	if b.failure == nil && !a.OK {
		log := []rune(b.workers[name].Log().String())
		b.fail(timed{fmt.Errorf("%s: %q; its log ends with %q", problem, a.Error, string(log[max(0, len(log)-200):]))})
	}
}

// held runs check while worker A holds the lock.
func (b *bench) held(check func() error) error {
	if b.take("A"); b.failure == nil {
		b.fail(check())
	}
	b.give("A")
	return b.failure
}

// gone is PTTL's answer for a key that does not exist.
const gone = -2

// left returns the longest time to live of the lock's keys, as PTTL says it.
func (b *bench) left() time.Duration {
	longest := time.Duration(gone)
	for _, key := range b.lock.Watched(b.key) {
		d, err := b.redis.PTTL(b.ctx, key).Result()
		longest, b.err = max(longest, d), errors.Join(b.err, err)
	}
	return longest
}

// byKey reports whether the lock's key exists exactly as long as a lease.
func (b *bench) byKey() bool { return b.lock.Keyed() && b.lock.Holders == nil }

// missingKey explains a held lock without a key, and names the key that the library used.
func (b *bench) missingKey() error {
	remedy := `lock the "key" of the start request, or declare your "keys" or "by_sections" in the answer to start`
	for alike := range b.redis.Scan(b.ctx, 0, "*"+b.key+"*", 1000).Iterator().Vals(b.ctx) {
		remedy = fmt.Sprintf(`if the library changes the name, answer start with "lock":{"keys":[%q]}`, alike)
		break
	}
	return fmt.Errorf("the lock is held, but Redis has no key %q; %s", b.lock.Watched(b.key)[0], remedy)
}

// checkHolders compares the answer of a declared script with the true holders.
func (b *bench) checkHolders(want ...string) error {
	ask := strategy.Asked(b.lock, []string{b.owners["A"]})
	if ask == nil {
		return nil
	}
	got, err := ask(b.ctx, b.redis, b.lock.Watched(b.key)[0])
	if err == nil && !slices.Equal(got, want) {
		err = fmt.Errorf("the holders are %q, but the script returns %q", want, got)
	}
	return remedied(err, `"holders" must return a list with the holder's "owner"`)
}

// timed marks a failure that a busy machine can cause, because a worker's timeouts use the wall
// clock.
type timed struct{ error }

func (t timed) Unwrap() error { return t.error }

// watch adds the time that a worker waits for a core to b.starved, until the worker ends.
func (b *bench) watch(p *worker.Process) {
	const period = 100 * time.Millisecond
	ticks, watch := time.Tick(period), p.Stopwatch()
	for last, had := time.Now(), watch.Tick(period); ; {
		select {
		case <-p.Done():
			return
		case <-ticks:
		}
		now, has := time.Now(), watch.Tick(period)
		b.starved.Add(int64(now.Sub(last) - (has - had)))
		last, had = now, has
	}
}

func remedied(err error, remedy string) error {
	if errors.Is(err, worker.ErrProtocol) || err == nil {
		return err
	}
	return fmt.Errorf("%w; %s", err, remedy)
}
