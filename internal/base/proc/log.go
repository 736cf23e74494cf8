package proc

import (
	"cmp"
	"sync"

	"github.com/lockchaos/simrun/internal/base/limits"
	"github.com/lockchaos/simrun/internal/base/secret"
)

// Log keeps the first Head and the last Tail bytes written to it. The zero Log
// keeps the last [limits.Stack] bytes. It is safe for concurrent use.
type Log struct {
	Head, Tail int

	mu         sync.Mutex
	head, tail []byte
	cut        bool // something between head and tail was dropped
}

func (l *Log) Write(b []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	k := min(l.Head-len(l.head), len(b))
	l.head = append(l.head, b[:k]...)
	l.tail = append(l.tail, b[k:]...)
	if len(l.tail) > 2*l.tailSize() { // not at each write, because it copies the tail
		l.trim()
	}
	return len(b), nil
}

func (l *Log) tailSize() int { return cmp.Or(l.Tail, limits.Stack) }

func (l *Log) trim() {
	if over := len(l.tail) - l.tailSize(); over > 0 {
		l.cut = true
		l.tail = append(l.tail[:0], l.tail[over:]...)
	}
}

// String returns what was kept, with a mark where a Log with a Head was cut. It masks secrets.
func (l *Log) String() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.trim()
	if l.cut && l.Head > 0 {
		return secret.Mask(string(l.head) + "\n… cut\n" + string(l.tail))
	}
	return secret.Mask(string(l.head) + string(l.tail))
}
