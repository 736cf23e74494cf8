package virtual

import (
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/history"
)

// loaded has what the projects around an interpreted lock have put into Redis while they loaded, such as the
// keys of a job queue. The lock has not left that behind.
type loaded struct {
	isCurrent                atomic.Bool // the current command comes from loading
	keys, channels, patterns sync.Map
}

// loadingTime is how long after a process's start the requests of its loading may arrive.
const loadingTime = time.Second

func (p *process) isLoading() bool { return time.Since(p.began) < loadingTime }

// noteOutage lets the processes that are still loading do so at any later time, because their clients may wait long
// before they connect again.
func (w *world) noteOutage(fired *history.Event) {
	spec, _ := chaos.Lookup(history.FaultName(fired.Fault))
	for _, p := range w.Processes() {
		if isHit := fired.Client == "" || history.Process(fired.Client) == p.Name; isHit && p.isLoading() && slices.Contains(spec.Effects, chaos.Blocks) {
			p.loadsLate.Store(true)
		}
	}
}

// hear notes a connection's next command.
func (l *loaded) hear(c *conn, name string, args []string) {
	loads := c.process.interpreted && c.current.IsUncalled() && (c.process.isLoading() || c.process.loadsLate.Load())
	if l.isCurrent.Store(loads); !loads && !c.current.IsOfService() {
		return
	}
	for _, arg := range args {
		switch name {
		case "subscribe":
			l.channels.Store(arg, true)
		case "psubscribe":
			l.patterns.Store(arg, true)
		}
	}
}

// keepKey notes a key that the current command may make.
func (l *loaded) keepKey(key string) {
	if l.isCurrent.Load() {
		l.keys.Store(key, true)
	}
}

func has(set *sync.Map, name string) bool {
	_, found := set.Load(name)
	return found
}

func isEmpty(set *sync.Map) bool {
	for range set.Range {
		return false
	}
	return true
}
