package virtual

import (
	"slices"
	"sync"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/strategy/errclass"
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
func (qs *queues) changes(client string, read func(key string) []string) (events []history.Event) {
	qs.mu.Lock()
	defer qs.mu.Unlock()
	for _, q := range qs.watched {
		event := func(kind history.Kind, e queueEntry) history.Event {
			return history.Event{Kind: kind, Client: e.client, Value: e.number, Text: errclass.Scrub(q.key)}
		}
		values := read(q.key)
		kept := 0 // a long list that only grows needs no more than this
		for kept < min(len(values), len(q.entries)) && values[kept] == q.entries[kept].value {
			kept++
		}
		values = values[kept:]
		unmatched := make(map[string]int, len(values))
		for _, value := range values {
			unmatched[value]++
		}
		later := slices.DeleteFunc(q.entries[kept:], func(e queueEntry) bool {
			if unmatched[e.value]--; unmatched[e.value] >= 0 {
				return false
			}
			events = append(events, event(history.Dequeued, e))
			return true
		})
		q.entries = q.entries[:kept+len(later)]
		slices.Sort(values) // a sorted set's members come in any order
		for _, value := range values {
			if unmatched[value]--; unmatched[value] >= 0 {
				qs.added++
				q.entries = append(q.entries, queueEntry{value, client, qs.added})
				events = append(events, event(history.Queued, q.entries[len(q.entries)-1]))
			}
		}
	}
	qs.watched = slices.DeleteFunc(qs.watched, func(q *queue) bool { return len(q.entries) == 0 })
	return events
}
