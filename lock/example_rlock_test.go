package lock_test

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/alicebob/miniredis/v2"
	"github.com/redis/go-redis/v9"

	"github.com/lockchaos/simrun/lock"
)

// The examples of this file are the counterparts of the methods of RLock in Redisson 2.2.12.

// openRedis connects to a Redis of the example's own. A service makes its client
// once, for all its locks.
func openRedis() (rdb redis.UniversalClient, server *miniredis.Miniredis, end func()) {
	server, err := miniredis.Run()
	if err != nil {
		panic(err)
	}
	rdb = redis.NewClient(&redis.Options{Addr: server.Addr()})
	return rdb, server, func() {
		_ = rdb.Close()
		server.Close()
	}
}

// stockLock is the lock that the examples share.
func stockLock(rdb redis.UniversalClient, opts ...lock.Option) *lock.Watchdog {
	stock, err := lock.NewWatchdog(rdb, "stock:42", opts...)
	if err != nil {
		panic(err) // an option is wrong, and the error names it
	}
	return stock
}

// lock() and unlock(): the lease is renewed until it is released.
func Example_rlockLock() {
	rdb, _, end := openRedis()
	defer end()
	ctx, stock := context.Background(), stockLock(rdb)

	lease, err := stock.Acquire(ctx)
	fmt.Println("acquired:", err)
	err = lease.Release(ctx)
	fmt.Println("released:", err)
	// Output:
	// acquired: <nil>
	// released: <nil>
}

// lock(10, SECONDS): the lease ends after 10 s, whatever its holder does. Redisson
// 2.2.12 then tells unlock that all is well; Release tells that the lock was lost.
func Example_rlockLockWithLease() {
	rdb, server, end := openRedis()
	defer end()
	ctx, stock := context.Background(), stockLock(rdb, lock.WithLease(10*time.Second), lock.WithoutRenewal())

	lease, err := stock.Acquire(ctx)
	fmt.Println("acquired:", err)
	server.FastForward(11 * time.Second)
	err = lease.Release(ctx)
	fmt.Println("too late:", errors.Is(err, lock.ErrNotHeld))
	// Output:
	// acquired: <nil>
	// too late: true
}

// lockInterruptibly(): the end of the context is the interrupt.
func Example_rlockLockInterruptibly() {
	rdb, _, end := openRedis()
	defer end()
	stock := stockLock(rdb)
	held, err := stock.Acquire(context.Background())
	fmt.Println("somebody else acquired:", err)
	defer func() { _ = held.Release(context.Background()) }()

	ctx, interrupt := context.WithCancel(context.Background())
	time.AfterFunc(20*time.Millisecond, interrupt)
	_, err = stock.Acquire(ctx)
	fmt.Println("interrupted:", errors.Is(err, context.Canceled))
	// Output:
	// somebody else acquired: <nil>
	// interrupted: true
}

// tryLock() asks once.
func Example_rlockTryLock() {
	rdb, _, end := openRedis()
	defer end()
	ctx, stock := context.Background(), stockLock(rdb)

	lease, err := stock.TryAcquire(ctx)
	fmt.Println("acquired:", err)
	_, err = stock.TryAcquire(ctx)
	fmt.Println("somebody else holds it:", errors.Is(err, lock.ErrNotAcquired))
	_ = lease.Release(ctx)
	// Output:
	// acquired: <nil>
	// somebody else holds it: true
}

// tryLock(500, MILLISECONDS) waits no longer than that. A context with a timeout does
// the same for one call.
func Example_rlockTryLockWithWait() {
	rdb, _, end := openRedis()
	defer end()
	ctx := context.Background()

	lease, err := stockLock(rdb).Acquire(ctx)
	fmt.Println("acquired:", err)
	patient := stockLock(rdb, lock.WithWait(500*time.Millisecond))
	_, err = patient.Acquire(ctx)
	fmt.Println("somebody else holds it:", errors.Is(err, lock.ErrNotAcquired))
	_ = lease.Release(ctx)
	// Output:
	// acquired: <nil>
	// somebody else holds it: true
}

// tryLock(100, 10, SECONDS) waits up to 100 s, and holds the lock for at most 10 s.
func Example_rlockTryLockWithWaitAndLease() {
	rdb, server, end := openRedis()
	defer end()
	ctx := context.Background()
	stock := stockLock(rdb, lock.WithWait(100*time.Second), lock.WithLease(10*time.Second), lock.WithoutRenewal())

	_, err := stock.Acquire(ctx)
	fmt.Println("acquired:", err)
	server.FastForward(11 * time.Second) // the holder never releases
	lease, err := stock.Acquire(ctx)
	fmt.Println("the next one acquired:", err)
	_ = lease.Release(ctx)
	// Output:
	// acquired: <nil>
	// the next one acquired: <nil>
}

// unlock() of a lock that is not held fails, as in Java.
func Example_rlockUnlock() {
	rdb, _, end := openRedis()
	defer end()
	ctx, stock := context.Background(), stockLock(rdb)

	lease, err := stock.Acquire(ctx)
	fmt.Println("acquired:", err)
	fmt.Println("released:", lease.Release(ctx))
	fmt.Println("once more:", errors.Is(lease.Release(ctx), lock.ErrNotHeld))
	// Output:
	// acquired: <nil>
	// released: <nil>
	// once more: true
}

// forceUnlock() frees the lock, whoever holds it, and reports whether anybody did.
func Example_rlockForceUnlock() {
	rdb, _, end := openRedis()
	defer end()
	ctx, stock := context.Background(), stockLock(rdb)

	_, err := stock.Acquire(ctx)
	fmt.Println("acquired:", err)
	held, err := stock.ForceRelease(ctx)
	fmt.Println(held, err)
	held, err = stock.ForceRelease(ctx)
	fmt.Println(held, err)
	// Output:
	// acquired: <nil>
	// true <nil>
	// false <nil>
}

// isLocked() and remainTimeToLive() are one question: how long will the key live?
func Example_rlockIsLocked() {
	rdb, _, end := openRedis()
	defer end()
	ctx, stock := context.Background(), stockLock(rdb)

	ttl, err := stock.TTL(ctx)
	fmt.Println("locked:", ttl != 0, err)
	lease, _ := stock.Acquire(ctx)
	ttl, err = stock.TTL(ctx)
	fmt.Println("locked:", ttl != 0, err)
	_ = lease.Release(ctx)
	// Output:
	// locked: false <nil>
	// locked: true <nil>
}

// getHoldCount() and isHeldByCurrentThread(): an owner stands for the thread. It
// enters the lock again while it holds it; nobody else does.
func Example_rlockGetHoldCount() {
	rdb, _, end := openRedis()
	defer end()
	ctx, stock := context.Background(), stockLock(rdb)

	me, other := stock.Owner(), stock.Owner()
	outer, _ := me.Acquire(ctx)
	inner, _ := me.Acquire(ctx)
	mine, err := me.HoldCount(ctx)
	fmt.Println("mine:", mine, err)
	theirs, err := other.HoldCount(ctx)
	fmt.Println("held by the other:", theirs > 0, err)
	fmt.Println(inner.Release(ctx), outer.Release(ctx))
	// Output:
	// mine: 2 <nil>
	// held by the other: false <nil>
	// <nil> <nil>
}

// expire(1, MINUTES) makes the lease last for at least another minute.
func Example_rlockExpire() {
	rdb, server, end := openRedis()
	defer end()
	ctx, stock := context.Background(), stockLock(rdb, lock.WithLease(10*time.Second), lock.WithoutRenewal())

	lease, _ := stock.Acquire(ctx)
	err := lease.(lock.Extender).Extend(ctx, time.Minute)
	fmt.Println("extended:", err)
	server.FastForward(50 * time.Second)
	fmt.Println("released:", lease.Release(ctx))
	// Output:
	// extended: <nil>
	// released: <nil>
}

// lockAsync() and tryLockAsync(): a goroutine asks, and its channel is the future.
func Example_rlockLockAsync() {
	rdb, _, end := openRedis()
	defer end()
	ctx, stock := context.Background(), stockLock(rdb)

	type result struct {
		lease lock.Lease
		err   error
	}
	future := make(chan result, 1)
	go func() {
		lease, err := stock.Acquire(ctx) // or TryAcquire
		future <- result{lease, err}
	}()
	got := <-future
	fmt.Println("acquired:", got.err)
	_ = got.lease.Release(ctx)
	// Output:
	// acquired: <nil>
}

// unlockAsync() and forceUnlockAsync(): any goroutine may release a lease.
func Example_rlockUnlockAsync() {
	rdb, _, end := openRedis()
	defer end()
	ctx, stock := context.Background(), stockLock(rdb)

	lease, err := stock.Acquire(ctx)
	fmt.Println("acquired:", err)
	future := make(chan error, 1)
	go func() { future <- lease.Release(ctx) }()
	fmt.Println("released:", <-future)
	// Output:
	// acquired: <nil>
	// released: <nil>
}
