package virtual

import (
	"slices"
	"sync"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/redis/miniserver"
	"github.com/lockchaos/simrun/sim/internal/strategy/errclass"
)

// queues follows the entries of the lists and sorted sets that locks keep beside their key, so that a
// history shows whether a waiter has left its entry behind.
type queues struct {
	mu      sync.Mutex
	watched []*queue // those that have entries, or that the present command adds to
	added   int64    // entries so far
}

type queue struct {
	key     string
	entries []queueEntry // the oldest first
	values  []string     // at the last read; equal values can give them another order than the entries
	version uint64       // of the server at the last read
}

type queueEntry struct {
	value, client string
	number        int64
}

// watch notes that the present command adds to a key.
func (qs *queues) watch(key string) {
	qs.mu.Lock()
	defer qs.mu.Unlock()
	if !slices.ContainsFunc(qs.watched, func(q *queue) bool { return q.key == key }) {
		qs.watched = append(qs.watched, &queue{key: key})
	}
}

// changes reads the queues after a client's command, and returns the events for what has changed.
func (qs *queues) changes(client string, server *miniserver.Server) (events []history.Event) {
	qs.mu.Lock()
	defer qs.mu.Unlock()
	for _, q := range qs.watched {
		event := func(kind history.Kind, e queueEntry) history.Event {
			return history.Event{Kind: kind, Client: e.client, Value: e.number, Text: errclass.ScrubKey(q.key)}
		}
		removed, added := q.read(server)
		for _, e := range q.remove(removed) {
			events = append(events, event(history.Dequeued, e))
		}
		for _, value := range added {
			qs.added++
			q.entries = append(q.entries, queueEntry{value, client, qs.added})
			events = append(events, event(history.Queued, q.entries[len(q.entries)-1]))
		}
	}
	qs.watched = slices.DeleteFunc(qs.watched, func(q *queue) bool { return len(q.entries) == 0 })
	return events
}

// read returns the changes since the last read. A lock may add an entry with each poll, so a list is compared only
// after a write, and is not copied for that.
func (q *queue) read(server *miniserver.Server) (removed map[string]int, added []string) {
	lastVersion := q.version
	q.version = server.Version()
	server.Tick()
	values, err := server.Mini.DB(0).List(q.key) // DB removes expired keys
	if isList := err == nil; !isList {
		values = server.Key(q.key).Entries
	} else if q.version == lastVersion {
		return nil, nil
	}
	return q.update(values)
}

// update takes the present values. It returns how often each value has been removed, and the added ones.
func (q *queue) update(values []string) (removed map[string]int, added []string) {
	start, oldEnd, end := 0, len(q.values), len(values)
	for start < min(oldEnd, end) && q.values[start] == values[start] {
		start++
	}
	for start < min(oldEnd, end) && q.values[oldEnd-1] == values[end-1] {
		oldEnd, end = oldEnd-1, end-1
	}
	removed = map[string]int{}
	for _, value := range q.values[start:oldEnd] {
		removed[value]++
	}
	for _, value := range values[start:end] {
		if !takeOne(removed, value) {
			added = append(added, value)
		}
	}
	slices.Sort(added) // a sorted set's members come in any order
	q.values = slices.Replace(q.values, start, oldEnd, values[start:end]...)
	return removed, added
}

// remove deletes so many of each value's newest entries, and returns them with the oldest first.
func (q *queue) remove(counts map[string]int) (removed []queueEntry) {
	for i := len(q.entries) - 1; len(counts) > 0; i-- {
		if e := q.entries[i]; takeOne(counts, e.value) {
			removed, q.entries = append(removed, e), slices.Delete(q.entries, i, i+1)
		}
	}
	slices.Reverse(removed)
	return removed
}

// takeOne lowers the count of a value, and reports whether it had one.
func takeOne(counts map[string]int, value string) bool {
	n := counts[value]
	if counts[value]--; n <= 1 {
		delete(counts, value)
	}
	return n > 0
}
