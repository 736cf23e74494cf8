package attempt

import (
	"sort"
	"sync/atomic"

	"github.com/lockchaos/simrun/internal/history"
)

// journal is a list of events in the order of the history. It remembers which of them each filter
// selects, so a filter reads an event about once, however many violations ask.
type journal struct {
	events   []*Event
	kinds    []history.Kind        // of the events; reading them here spares a cache miss for each
	selected map[string]*selection // by the filter's key
	near     int                   // where the last search ended
}

// selection holds the events that a filter selected from the start of a journal.
type selection struct {
	journal
	read    int // how many events the filter has seen
	scanned int // how many it has tested without this index; see [Log.All]
}

var filterTests atomic.Int64

// FilterTests returns how many events the logs of this process have tested against a filter. Unlike a time, this
// measure of the judge's work is the same on every machine.
func FilterTests() int64 { return filterTests.Load() }

// log returns all events of the journal, which may be nil.
func (j *journal) log() Log {
	if j == nil {
		return Log{}
	}
	return Log{Events: j.events, source: j}
}

// filtered returns the events that a filter selects.
func (j *journal) filtered(f Filter) Log { return j.selectionOf(f).catchUp(j, f) }

func (j *journal) selectionOf(f Filter) *selection {
	s := j.selected[f.key]
	if s == nil {
		if j.selected == nil {
			j.selected = map[string]*selection{}
		}
		s = &selection{}
		j.selected[f.key] = s
	}
	return s
}

// catchUp reads the new events of the journal, and returns the whole selection.
func (s *selection) catchUp(j *journal, f Filter) Log {
	if s.read == len(j.events) {
		return s.log()
	}
	filterTests.Add(int64(len(j.events) - s.read))
	for _, e := range j.events[len(j.kinds):] {
		j.kinds = append(j.kinds, e.Kind)
	}
	for ; s.read < len(j.events); s.read++ {
		if e := j.events[s.read]; f.admits(j.kinds[s.read]) && (f.test == nil || f.test(e)) {
			s.events = append(s.events, e)
		}
	}
	return s.log()
}

// Log is a stretch of a journal. Its methods use indexes, so a rule may ask about a whole
// history. A loop over its events must stay within one attempt or violation.
type Log struct {
	Events []*Event
	source *journal
	start  int // the place of events in source
}

// LogFrom returns a log of events that are in the order of the history.
func LogFrom(events []*Event) Log { return (&journal{events: events}).log() }

func (l Log) Len() int { return len(l.Events) }

// search returns the place of the first event that has reached some point of the history. Violations
// are explained in order, so it looks outward from the last result, in steps that double.
func (l Log) search(reached func(*Event) bool) int {
	n := l.Len()
	if n == 0 || reached(l.Events[0]) {
		return 0
	}
	if !reached(l.Events[n-1]) {
		return n
	}
	low := min(max(l.source.near-l.start, 0), n-1)
	high := low
	for step := 1; reached(l.Events[low]); step *= 2 {
		low, high = max(low-step, 0), low
	}
	for step := 1; !reached(l.Events[high]); step *= 2 {
		low, high = high, min(high+step, n-1)
	}
	found := low + 1 + sort.Search(high-low-1, func(i int) bool { return reached(l.Events[low+1+i]) })
	l.source.near = l.start + found
	return found
}

// index returns the place of the first event from seq on.
func (l Log) index(seq int) int { return l.search(func(e *Event) bool { return e.Seq >= seq }) }

// head returns the first n events, and tail the others.
func (l Log) head(n int) Log { return Log{l.Events[:n], l.source, l.start} }

func (l Log) tail(n int) Log { return Log{l.Events[n:], l.source, l.start + n} }

// From returns the events from e on.
func (l Log) From(e *Event) Log { return l.tail(l.index(e.Seq)) }

// After returns the events after e; none if e is nil.
func (l Log) After(e *Event) Log {
	if e == nil {
		return Log{}
	}
	return l.tail(l.index(e.Seq + 1))
}

// Before returns the events before e.
func (l Log) Before(e *Event) Log { return l.head(l.index(e.Seq)) }

// UpTo returns the events up to and including e; all if e is nil.
func (l Log) UpTo(e *Event) Log {
	if e == nil {
		return l
	}
	return l.head(l.index(e.Seq + 1))
}

// During returns the events between two times, both included.
func (l Log) During(from, until int64) Log {
	return l.tail(l.search(func(e *Event) bool { return e.At >= from })).Until(until)
}

// Until returns the events up to and including a time.
func (l Log) Until(end int64) Log { return l.head(l.search(func(e *Event) bool { return e.At > end })) }

// find returns the event with a Seq, or nil. An event that the [Builder] has added shares its Seq with
// the next one, and find skips it.
func (l Log) find(seq int) *Event {
	if e := l.head(l.index(seq + 1)).Newest(); e != nil && e.Seq == seq {
		return e
	}
	return nil
}

// scanShare limits the scans of a filter to a tenth of the events that its index has yet to read.
const scanShare = 10

// All returns the events that a filter selects. An index reads the whole journal, which does not pay for a few
// questions about short stretches, so All scans those.
func (l Log) All(f Filter) Log {
	if l.Len() == 0 {
		return Log{}
	}
	s := l.source.selectionOf(f)
	if unread := len(l.source.events) - s.read; s.scanned+l.Len() > unread/scanShare {
		return s.catchUp(l.source, f).From(l.Oldest()).UpTo(l.Newest())
	}
	s.scanned += l.Len()
	filterTests.Add(int64(l.Len()))
	var selected []*Event
	for _, e := range l.Events {
		if f.Match(e) {
			selected = append(selected, e)
		}
	}
	return LogFrom(selected)
}

func (l Log) First(f Filter) *Event { return l.All(f).Oldest() }

func (l Log) Last(f Filter) *Event { return l.All(f).Newest() }

// Oldest returns the first event, or nil.
func (l Log) Oldest() *Event {
	if l.Len() == 0 {
		return nil
	}
	return l.Events[0]
}

// Newest returns the last event, or nil.
func (l Log) Newest() *Event {
	if l.Len() == 0 {
		return nil
	}
	return l.Events[l.Len()-1]
}

// At returns the time of an event, or never for nil.
func At(e *Event) int64 {
	if e == nil {
		return Never
	}
	return e.At
}
