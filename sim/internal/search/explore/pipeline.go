package explore

import (
	"context"
	"sync"
)

// window is how many runs may start before the oldest result is needed. The nth run depends
// only on the runs up to n - window, so the number and speed of the processes change no search.
const window = 32

// pipeline plays runs on several cores, and learns from them in the order of their start.
type pipeline[R any] struct {
	procs int
	next  func(pending int) (run R, ok bool) // it may have more runs once it has learned from the pending ones
	play  func(R) error
	learn func(R) error
}

// work goes on until there is no next run, or ctx ends. An interrupted run does not count, nor do
// the runs after it.
func (p pipeline[R]) work(ctx context.Context) error {
	type started struct {
		run  R
		done chan error
	}
	var workers sync.WaitGroup
	defer workers.Wait()
	var pending []started
	busy := make(chan struct{}, p.procs)
	for {
		if ctx.Err() == nil && len(pending) < window {
			if run, ok := p.next(len(pending)); ok {
				done := make(chan error, 1)
				pending = append(pending, started{run, done})
				busy <- struct{}{}
				workers.Go(func() {
					done <- p.play(run)
					<-busy
				})
				continue
			}
		}
		if len(pending) == 0 {
			return nil
		}
		oldest := pending[0]
		pending = pending[1:]
		err := <-oldest.done
		if err == nil {
			err = p.learn(oldest.run)
		} else if ctx.Err() != nil {
			return nil
		}
		if err != nil {
			return err
		}
	}
}
