package lock_test

import (
	"context"
	"errors"
	"fmt"
	"log"
	"log/slog"
	"os"
	"sync"
	"time"

	"github.com/lockchaos/simrun/lock"
)

// The examples of this file show common patterns.

// One lock serves all goroutines of a process, as a sync.Mutex does: make it once, as a
// package variable or a field of the service.
func Example_manyGoroutines() {
	rdb, _, end := openRedis()
	defer end()
	ctx, stock := context.Background(), stockLock(rdb)

	sold := 0
	var all sync.WaitGroup
	for range 8 {
		all.Go(func() {
			err := lock.Do(ctx, stock, func(context.Context) error {
				sold++
				return nil
			})
			if err != nil {
				fmt.Println(err)
			}
		})
	}
	all.Wait()
	fmt.Println("sold", sold)
	// Output: sold 8
}

// The context of the work ends when the lease is lost: what takes a context stops by
// itself.
func Example_workThatEndsWithTheLease() {
	rdb, _, end := openRedis()
	defer end()
	stock := stockLock(rdb, lock.WithRenewEvery(50*time.Millisecond))

	err := lock.Do(context.Background(), stock, func(ctx context.Context) error {
		_, _ = stock.ForceRelease(ctx) // somebody takes the lock away
		<-ctx.Done()                   // the work would go on for hours
		return context.Cause(ctx)
	})
	fmt.Println("lost:", errors.Is(err, lock.ErrLeaseLost))
	// Output: lost: true
}

// A job runs once a night, however far apart the replicas start it. The key names the night, and
// stays after the job has succeeded. If a replica crashes in the job, that night's run is lost.
func Example_onlyOneWorker() {
	rdb, _, end := openRedis()
	defer end()
	ctx := context.Background()

	once := func(night string, job func() error) error {
		nightly, err := lock.NewToken(rdb, "report:"+night, lock.WithLease(48*time.Hour))
		if err != nil {
			return err
		}
		lease, err := nightly.TryAcquire(ctx)
		if errors.Is(err, lock.ErrNotAcquired) {
			return nil
		}
		if err != nil {
			return err
		}
		if err := job(); err != nil {
			return errors.Join(err, lease.Release(ctx)) // another replica may try
		}
		return nil
	}
	for replica := range 3 {
		err := once("2026-03-01", func() error {
			fmt.Println("replica", replica, "runs the job")
			return nil
		})
		if err != nil {
			fmt.Println(err)
		}
	}
	// Output: replica 0 runs the job
}

// A capped lock cancels work that hangs, so that others get the lock.
func ExampleNewCapped() {
	rdb, _, end := openRedis()
	defer end()
	stock, err := lock.NewCapped(rdb, "stock:42", lock.WithRenewEvery(10*time.Millisecond), lock.WithMaxRenewals(5))
	if err != nil {
		panic(err)
	}

	err = lock.Do(context.Background(), stock, func(ctx context.Context) error {
		<-ctx.Done() // the work hangs
		return ctx.Err()
	})
	fmt.Println("capped:", errors.Is(err, lock.ErrRenewalCapped))
	// Output: capped: true
}

// TryDo skips work that is running elsewhere at this moment.
func ExampleTryDo() {
	rdb, _, end := openRedis()
	defer end()
	refresh := stockLock(rdb)

	fmt.Println(lock.TryDo(context.Background(), refresh, func(ctx context.Context) error {
		fmt.Println(lock.TryDo(ctx, refresh, func(context.Context) error { return nil }))
		return nil
	}))
	// Output:
	// false <nil>
	// true <nil>
}

// A lease that is not renewed is extended before each step that it must cover, so a
// worker that hangs loses the lock.
func Example_extendBeforeEachStep() {
	rdb, server, end := openRedis()
	defer end()
	ctx := context.Background()
	export, err := lock.NewToken(rdb, "export", lock.WithLease(time.Minute))
	if err != nil {
		fmt.Println(err)
		return
	}
	lease, err := export.Acquire(ctx)
	if err != nil {
		fmt.Println(err)
		return
	}
	defer func() { _ = lease.Release(ctx) }()
	for _, step := range []string{"read", "convert", "write"} {
		if err := lock.Extend(ctx, lease, time.Minute); err != nil {
			fmt.Println(err) // ErrNotHeld: another worker may have begun
			return
		}
		fmt.Println(step)
		server.FastForward(50 * time.Second) // that is how long it takes
	}
	// Output:
	// read
	// convert
	// write
}

// row is a row of a table. docs/choosing.md has the SQL of its methods; each must be atomic.
type row struct{ amount, fence int64 }

var errOldToken = errors.New("the lock has had another holder since")

// read raises the row's token. Otherwise the row would accept an earlier holder's write until this
// holder writes, and one of the two sales would be lost.
func (r *row) read(token int64) (amount int64, err error) {
	if token < r.fence {
		return 0, errOldToken
	}
	r.fence = token
	return r.amount, nil
}

func (r *row) write(amount, token int64) error {
	if token != r.fence {
		return errOldToken
	}
	r.amount = amount
	return nil
}

// The store refuses a writer that has lost the lock and does not know it yet. Both the read and the
// write carry the token. Inside [lock.Do], the token is lock.FromContext(ctx).Fence().
func Example_fence() {
	rdb, server, end := openRedis()
	defer end()
	ctx, r := context.Background(), row{amount: 100}
	beginSale := func() (finish func() error) {
		stock, err := lock.NewFenced(rdb, "stock:42")
		if err != nil {
			log.Fatal(err)
		}
		lease, err := stock.Acquire(ctx)
		if err != nil {
			log.Fatal(err)
		}
		amount, err := r.read(lease.Fence())
		if err != nil {
			log.Fatal(err)
		}
		return func() error {
			defer func() { _ = lease.Release(ctx) }() // the store's answer decides whether the sale counts
			return r.write(amount-1, lease.Fence())
		}
	}
	first := beginSale()
	server.FastForward(time.Minute) // the first holder pauses, and its lease ends
	second := beginSale()
	fmt.Println("first:", first())
	fmt.Println("second:", second())
	fmt.Println("left:", r.amount)
	// Output:
	// first: the lock has had another holder since
	// second: <nil>
	// left: 99
}

// What all locks of a service have in common is one slice of options.
func Example_optionsOfAService() {
	rdb, server, end := openRedis()
	defer end()
	logger := slog.New(slog.NewTextHandler(os.Stdout, &slog.HandlerOptions{
		Level: slog.LevelDebug, ReplaceAttr: onlyWords,
	}))

	common := []lock.Option{
		lock.WithPrefix("shop:"),                // no other service's keys
		lock.WithLease(10 * time.Second),        // how long a crash blocks the others
		lock.WithWait(5 * time.Second),          // then the user hears "too busy"
		lock.WithObserver(lock.LogTo(logger)),   // or a function that counts events
		lock.WithOwner("checkout-7/" + "pid-9"), // for people who look into Redis
	}
	stock, err := lock.NewWatchdog(rdb, "stock:42", common...)
	if err != nil {
		fmt.Println(err)
		return
	}
	fmt.Println(lock.Do(context.Background(), stock, func(context.Context) error {
		fmt.Println(server.Keys())
		return nil
	}))
	// Output:
	// level=DEBUG msg="lock acquired" key=shop:stock:42
	// [shop:stock:42]
	// level=DEBUG msg="lock released" key=shop:stock:42
	// <nil>
}

// onlyWords leaves out what differs from run to run.
func onlyWords(_ []string, a slog.Attr) slog.Attr {
	if a.Key == slog.TimeKey || a.Key == "took" || a.Key == "id" {
		return slog.Attr{}
	}
	return a
}
