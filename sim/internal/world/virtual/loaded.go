package virtual

import (
	"sync"
	"sync/atomic"
	"time"
)

// loaded has what the projects around an interpreted lock have put into Redis while they loaded, such as the
// keys of a job queue. The lock has not left that behind.
type loaded struct {
	isCurrent                atomic.Bool // the current command comes from loading
	keys, channels, patterns sync.Map
}

// loadingTime is how long after a process's start the requests of its loading may arrive.
const loadingTime = time.Second

// hear notes a connection's next command.
func (l *loaded) hear(c *conn, name string, args []string) {
	loads := c.process.interpreted && c.current.IsUncalled() && time.Since(c.process.began) < loadingTime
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
