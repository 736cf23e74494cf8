package virtual

import (
	"errors"
	"reflect"
	"runtime"
	"strings"
	"sync/atomic"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/lockchaos/simrun/sim/internal/world/engine"
)

// deadSwitch cuts a crashed process off from Redis. Its goroutines cannot be killed, so their
// calls fail with [redis.ErrClosed], which makes most locks return.
//
// Closing the go-redis client would do that too, but would also close the channel of each
// subscription. No real process sees that happen, and a sound lock may spin on such a channel.
type deadSwitch struct {
	life       *engine.Life
	issued     func()       // if not nil, it is called for each command of the living process
	report     func(error)  // gets the result of each try of a command
	hasChannel atomic.Bool  // the dead process had a subscription with a channel
	second     atomic.Int64 // of the latest refused command
	refused    atomic.Int64 // how many commands were refused in that second
}

// maxRefusalsPerSecond tells a retry loop without a pause from a lock that cleans up.
const maxRefusalsPerSecond = 1000

// Allow implements [redis.Limiter], which go-redis asks before each command, and before it dials
// for a subscription.
func (d *deadSwitch) Allow() error {
	if d.life.Alive() {
		if d.issued != nil {
			d.issued()
		}
		return nil
	}
	if err := d.refusal(); errors.Is(err, errDead) {
		return err
	}
	if d.refused.Load() > maxRefusalsPerSecond {
		time.Sleep(time.Second) // the loop would stop the bubble's clock, or nearly so
	} else if now := time.Now().Unix(); d.second.Swap(now) == now {
		d.refused.Add(1)
	} else {
		d.refused.Store(1)
	}
	return redis.ErrClosed
}

func (d *deadSwitch) ReportResult(err error) { d.report(err) }

// refusal returns the error for a call of the dead process. The goroutine that feeds a
// subscription's channel must not get redis.ErrClosed, or it would close the channel.
func (d *deadSwitch) refusal() error {
	if feedsChannel() {
		d.hasChannel.Store(true)
		return errDead
	}
	return redis.ErrClosed
}

// feedsChannel reports whether this goroutine is go-redis's own, and is inside a [redis.PubSub].
func feedsChannel() bool {
	goRedis := reflect.TypeFor[redis.PubSub]().PkgPath() + "."
	var callers [64]uintptr
	frames := runtime.CallersFrames(callers[:runtime.Callers(0, callers[:])])
	subscribes, outermost := false, ""
	// The loop leaves out the last frame, which is the runtime's.
	for f, more := frames.Next(); more; f, more = frames.Next() {
		subscribes = subscribes || strings.HasPrefix(f.Function, goRedis+"(*PubSub).")
		outermost = f.Function
	}
	return subscribes && strings.HasPrefix(outermost, goRedis)
}

var errDead = errors.New("process is dead")
