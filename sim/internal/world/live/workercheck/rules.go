package workercheck

import (
	"errors"
	"fmt"
	"runtime"
	"time"

	"github.com/lockchaos/simrun/internal/base/proc"
	"github.com/lockchaos/simrun/internal/judge/explain"
	"github.com/lockchaos/simrun/sim/internal/strategy/errclass"
	"github.com/lockchaos/simrun/sim/internal/world/live/worker"
)

func tryStart(b *bench) error {
	b.ready("A")
	return nil
}

func tryUnknownVersion(b *bench) error {
	defer b.end("B")
	if refusal := b.start("B", func(c *worker.Config) { c.Version = 1000 }); refusal == nil {
		return errors.New(`version 1000 was accepted; answer start with "ok":false and an "error" unless you know its "version"`)
	}
	return nil
}

func tryAcquire(b *bench) error {
	return b.held(func() error {
		switch left := b.left(); {
		case !b.byKey():
			return b.checkHolders(b.owners["A"])
		case left == gone:
			return b.missingKey()
		case left < 0:
			return fmt.Errorf(`the key %q never expires, so that a holder that dies keeps the lock; let it expire after "lease_ms"`, b.lock.Watched(b.key)[0])
		case left > lease+time.Second || left < lease/2:
			return fmt.Errorf(`the key expires after %v instead of %v; take the lease from "lease_ms", which is in milliseconds`, left, lease)
		}
		return nil
	})
}

// workTime is how long the process is told to work.
const workTime = 400 * time.Millisecond

func tryWork(b *bench) error {
	a := b.ask("A", worker.Request{Do: worker.DoWork, MS: worker.Millis(workTime)})
	if errors.Is(b.failure, worker.ErrProtocol) { // an early answer gives this error
		b.failure = fmt.Errorf(`%w; spend "ms" milliseconds before you answer`, b.failure)
	} else if !a.OK {
		return fmt.Errorf("work without a lease was answered with %q; just spend the time", a.Lost)
	}
	return nil
}

// tryPause stops the process during its work. The rest of the work must follow after the pause.
func tryPause(b *bench) error {
	if !b.ready("A") {
		return b.failure
	}
	p, done := b.workers["A"], make(chan error, 1)
	begun := time.Now()
	go func() {
		_, err := p.Ask(b.ctx, worker.Request{Do: worker.DoWork, MS: worker.Millis(workTime)})
		done <- err
	}()
	time.Sleep(workTime / 4)
	if _, err := p.Pause(); errors.Is(err, proc.ErrDied) {
		return err
	} else if err != nil {
		return timed{fmt.Errorf("%w; stay in the process group that you were started in", err)}
	}
	worked := time.Since(begun)
	time.Sleep(2 * workTime)
	resumed := time.Now()
	if err := p.Resume(); err != nil {
		return err
	}
	if err := <-done; err != nil {
		return err
	}
	if rest, took := workTime-worked, time.Since(resumed); took < rest-workTime/10-20*time.Millisecond {
		return fmt.Errorf("after a pause %v of work were left, and were done in %v; work in slices of 5 ms, and count none as more than 10 ms",
			rest.Round(time.Millisecond), took.Round(time.Millisecond))
	}
	return nil
}

func tryCheck(b *bench) error {
	b.take("A")
	if a := b.ask("A", worker.Request{Do: worker.DoCheck}); !a.OK {
		return fmt.Errorf("a lease of %v is said to be lost at once: %q", lease, a.Lost)
	}
	b.give("A")
	return nil
}

func trySend(b *bench) error {
	b.take("A")
	b.ask("A", worker.Request{Do: worker.DoSend})
	b.give("A")
	return nil
}

func tryRelease(b *bench) error {
	b.pass("A")
	if b.byKey() && b.left() != gone {
		return fmt.Errorf("the release was answered with ok, but Redis still has the key %q; answer once the lock is released", b.lock.Watched(b.key)[0])
	}
	return b.checkHolders()
}

func trySecondRelease(b *bench) error {
	b.pass("A")
	switch a := b.ask("A", worker.Request{Do: worker.DoRelease}); {
	case a.OK:
		return fmt.Errorf(`a release without a lease was answered with ok; answer "ok":false,"error":%q`, errclass.NotHeld)
	case a.Error != errclass.NotHeld:
		return fmt.Errorf("a release without a lease was answered with %q; answer %q", a.Error, errclass.NotHeld)
	}
	return nil
}

// maxPermits is the largest semaphore that is filled, with one process for each place.
const maxPermits = 16

// tryExclusion lets one more worker try to acquire the lock while all its places are taken.
func tryExclusion(b *bench) error {
	if b.lock.Permits > maxPermits {
		return notOffered(fmt.Sprintf("the check fills at most %d places", maxPermits))
	}
	if b.lock.Permits > 1 {
		defer b.clear()
	}
	for place := 1; place < b.lock.Permits; place++ {
		b.take(string(rune('B' + place)))
	}
	b.ready("B")
	return b.held(func() error {
		begun := time.Now()
		a, err := b.workers["B"].Ask(b.ctx, worker.Request{Do: worker.DoAcquire, WaitMS: worker.Millis(briefWait)})
		switch {
		// The lease may have ended meanwhile.
		case errors.Is(err, worker.ErrSilent) || err == nil && time.Since(begun) > lease/2:
			return fmt.Errorf(`an acquire with "wait_ms":%d went on for more than %v; give up when that time is over`, briefWait.Milliseconds(), lease/2)
		case err != nil:
			return err
		case a.OK && b.lock.Permits > 1:
			return fmt.Errorf(`%d workers hold the lock at once, but "permits" is %d`, b.lock.Permits+1, b.lock.Permits)
		case a.OK:
			return errors.New("two workers hold the lock at once; each must lock the same key, and respect the other's")
		case a.Error != errclass.NotAcquired:
			return timed{fmt.Errorf("an acquire of a held lock was answered with %q; answer %q", a.Error, errclass.NotAcquired)}
		}
		return nil
	})
}

func tryHandOver(b *bench) error {
	b.pass("A")
	b.pass("B")
	return nil
}

func tryFences(b *bench) error {
	switch first, second := b.pass("A"), b.pass("B"); {
	case first == 0 && second == 0:
		return notOffered(`no "fence" comes with a lease`)
	case second <= first:
		return fmt.Errorf("the fencing tokens were %d, then %d; each must be greater than all before it", first, second)
	}
	return nil
}

// tryLostLease deletes the key of a lease. Afterwards the worker must be able to go on.
func tryLostLease(b *bench) error {
	defer b.clear()
	shorten := func(c *worker.Config) { c.LeaseMS, c.RenewMS = worker.Millis(shortLease), worker.Millis(shortLease/5) }
	if refusal := b.start("A", shorten); refusal != nil {
		return notOffered(fmt.Sprintf("with a lease of %v the %v", shortLease, refusal))
	}
	b.take("A")
	b.err = errors.Join(b.err, b.redis.Del(b.ctx, b.lock.Watched(b.key)...).Err())
	worked := b.ask("A", worker.Request{Do: worker.DoWork, MS: worker.Millis(shortLease * 3 / 2)})
	check := b.ask("A", worker.Request{Do: worker.DoCheck})
	b.ask("A", worker.Request{Do: worker.DoRelease}) // any answer will do
	if b.failure != nil {
		return b.failure
	}
	if b.take("A"); b.failure != nil {
		b.failure = fmt.Errorf("after a lost lease: %w", b.failure)
	}
	switch {
	case !worked.OK && check.OK:
		return fmt.Errorf("work was ended by %q, but check still believes in the lease; answer both alike", worked.Lost)
	case !worked.OK:
		return nil
	case !check.OK:
		return timed{fmt.Errorf(`check knows that the lease is lost, but work went on to its end; answer work with "lost":%q as soon as that is known`, explain.Lost)}
	}
	return notOffered("the lock does not notice that its key is gone")
}

// tryVersion2 enters the lock twice, and releases it with a context that has ended.
func tryVersion2(b *bench) error {
	defer b.clear()
	if refusal := b.start("A", func(c *worker.Config) { c.Version, c.Depth = 2, 2 }); refusal != nil {
		return notOffered("scenarios that need it go on with version 1")
	}
	b.take("A")
	if again := b.ask("A", worker.Request{Do: worker.DoAcquire, WaitMS: worker.Millis(briefWait)}); again.OK {
		b.give("A")
	} else if again.Error != errclass.NotAcquired {
		return timed{fmt.Errorf("an acquire by the holder was answered with %q; grant it, or answer %q", again.Error, errclass.NotAcquired)}
	}
	if b.byKey() && b.left() == gone {
		return errors.New("the holder asked for the lock again, and has lost it; keep the lease that there is")
	}
	b.ask("A", worker.Request{Do: worker.DoRelease, Cancelled: true}) // any answer will do
	return nil
}

// tryOutput leaves the worker idle. The next request fails if the worker has printed anything.
func tryOutput(b *bench) error {
	b.ready("A")
	time.Sleep(100 * time.Millisecond)
	b.ask("A", worker.Request{Do: worker.DoSend})
	return nil
}

func tryStop(b *bench) error {
	if !b.ready("A") {
		return b.failure
	}
	defer b.end("A")
	return remedied(b.workers["A"].Stop(b.ctx), "exit with status 0 once you have answered stop")
}

func tryEndOfInput(b *bench) error {
	defer b.clear() // the key is still locked
	if b.take("A"); b.failure != nil {
		return b.failure
	}
	return remedied(b.workers["A"].Leave(), "exit with status 0 when your input ends, whatever the lock's own threads do")
}

// tryNothingLeft looks for processes that had left their worker's group, where a pause or a
// crash does not reach them.
func tryNothingLeft(b *bench) error {
	b.clear()
	if runtime.GOOS != "linux" {
		return notOffered("this system does not show who has started a process")
	}
	for _, p := range b.all {
		if left := p.Strays(); len(left) > 0 {
			return fmt.Errorf("pid %d went on after the worker had ended; end what you have started, and let it stay in your process group", left[0])
		}
	}
	return nil
}

// notOffered is the error of a check for something that a worker may leave out.
type notOffered string

func (n notOffered) Error() string { return "not offered: " + string(n) }
