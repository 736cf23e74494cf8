package virtual

import (
	"fmt"
	"math"
	"strconv"
	"sync/atomic"
	"time"

	"github.com/lockchaos/simrun/internal/history"
)

// wallClock is a client's wall clock. It belongs to the machine, and so outlives a process.
type wallClock struct {
	offset atomic.Int64
	unread atomic.Bool // the lock has not read it since its last step
}

func (w view) StepClientClock(client string, d time.Duration) (string, error) {
	p, err := w.Living(client)
	if err != nil {
		return "", err
	}
	p.clock.offset.Add(int64(d))
	p.clock.unread.Store(true)
	return fmt.Sprintf("its wall clock stepped by %v", d), nil
}

// nowOf returns a process's Env.Now. The history notes when the lock first reads a wrong time.
func (w *world) nowOf(p *process) func() time.Time {
	return func() time.Time {
		offset := p.clock.offset.Load()
		if offset != 0 && p.clock.unread.Swap(false) {
			e := history.Event{Kind: history.Misread, Client: p.Name, Dur: offset, Detail: history.Ahead}
			if offset < 0 {
				e.Dur, e.Detail = -offset, history.Behind
			}
			w.Emit(e)
		}
		return time.Now().Add(time.Duration(offset))
	}
}

// isNow reports whether an argument is a Unix time near time.Now, in s, ms, µs or ns.
func isNow(arg string) bool {
	const near = time.Hour // a deadline counts, too
	n, err := strconv.ParseFloat(arg, 64)
	for unit := time.Nanosecond; err == nil && unit <= time.Second; unit *= 1000 {
		if math.Abs(n*float64(unit)-float64(time.Now().UnixNano())) < float64(near) {
			return true
		}
	}
	return false
}
