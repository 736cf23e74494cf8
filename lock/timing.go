package lock

import "time"

// Time limits, and arithmetic on times without timers, so that tests can tabulate it.

const (
	// tombstoneLife outlasts every copy of a command that the client or the
	// network may still deliver. By default go-redis gives up after four
	// attempts of five seconds; a partition that holds bytes back can add much
	// to that.
	tombstoneLife = time.Minute
	// replyGrace is how long after a deadline the reply to a command is still read.
	replyGrace = 100 * time.Millisecond
	// lateRelease is how long Release waits if its context was over before it began.
	lateRelease = 5 * time.Second
	// undoWait is how long a failed Acquire, or a Release whose context has ended,
	// waits for the lock to be freed. After that, the work goes on in the background.
	undoWait = time.Second
)

// recheck is the longest time for which a waiter relies on messages, and the length of a turn in
// the queue of a fair lock.
func recheck(lease time.Duration) time.Duration {
	return min(max(lease/10, 100*time.Millisecond), 3*time.Second)
}

// backoff is the pause after failed attempt n, counted from 0. It doubles from
// shortest to longest.
func backoff(n int, shortest, longest time.Duration, jitter float64) time.Duration {
	d := shortest
	for ; n > 0 && d < longest; n-- {
		d *= 2
	}
	return spread(min(d, longest), jitter)
}

// spread returns a time from d/2 to d, so that clients that failed together do not return
// together. jitter is in [0,1).
func spread(d time.Duration, jitter float64) time.Duration {
	return d/2 + time.Duration(float64(d/2)*jitter)
}
