package cause

import (
	"cmp"
	"slices"
	"sort"
	"strings"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/history/story"
)

// log is a sequence of events in the order of the history.
type log []*event

// index returns the place of the first event from seq on.
func (l log) index(seq int) int {
	return sort.Search(len(l), func(i int) bool { return l[i].Seq >= seq })
}

// after returns the events after e; none if e is nil.
func (l log) after(e *event) log {
	if e == nil {
		return nil
	}
	return l[l.index(e.Seq+1):]
}

// upTo returns the events up to and including e; all if e is nil.
func (l log) upTo(e *event) log {
	if e == nil {
		return l
	}
	return l[:l.index(e.Seq+1)]
}

// during returns the events between two times, both included.
func (l log) during(from, until int64) log {
	l = l[sort.Search(len(l), func(i int) bool { return l[i].At >= from }):]
	return l[:sort.Search(len(l), func(i int) bool { return l[i].At > until })]
}

func (l log) first(match func(*event) bool) *event {
	if i := slices.IndexFunc(l, match); i >= 0 {
		return l[i]
	}
	return nil
}

func (l log) last(match func(*event) bool) *event {
	for _, e := range slices.Backward(l) {
		if match(e) {
			return e
		}
	}
	return nil
}

func (l log) all(match func(*event) bool) (found log) {
	for _, e := range l {
		if match(e) {
			found = append(found, e)
		}
	}
	return found
}

// checkThenAct returns the last read that one of the commands follows directly, or nil.
func (l log) checkThenAct(acts func(*event) bool) (read *event) {
	requests := l.all(isRequest)
	for i := 1; i < len(requests); i++ {
		if isRead(requests[i-1]) && acts(requests[i]) {
			read = requests[i-1]
		}
	}
	return read
}

// firstOpen returns where the oldest turn begins that is open after n events. A turn is open
// until the thread's next turn begins and its write has arrived.
func (l log) firstOpen(n int) int {
	type section struct {
		thread string
		number int // 0: the current one
	}
	begins := map[section]int{}
	for i, e := range l[:n] {
		switch current := (section{thread: e.Client}); e.Kind {
		case history.Waiting:
			begins[current] = i
		case history.Done:
			delete(begins, current)
		case history.Unanswered:
			begins[section{e.Client, e.Section}] = begins[current]
		case history.Wrote, history.Rejected:
			delete(begins, section{e.Client, e.Section})
		}
	}
	for _, i := range begins {
		n = min(n, i)
	}
	return n
}

// standingKey returns the turn in which a process created a key that has not ended, and the key's
// last renewal.
func (l log) standingKey(process string) log {
	locked := l.last(by(process, history.Locked))
	since := l.after(locked)
	ends := func(e *event) bool { return e.Owner == process && is(history.Unlocked, history.Expired)(e) }
	if locked == nil || since.first(ends) != nil {
		return nil
	}
	asked := cmp.Or(l.upTo(locked).last(is(history.Waiting)), locked)
	next := since.first(is(history.Waiting))
	turn := l[l.index(asked.Seq):].upTo(next)
	if set := l.after(next).last(is(history.Renewed, history.Shortened)); set != nil {
		return slices.Concat(turn, log{set})
	}
	return turn
}

// at returns the time of an event, or never for nil.
func at(e *event) int64 {
	if e == nil {
		return never
	}
	return e.At
}

func is(kinds ...history.Kind) func(*event) bool {
	return func(e *event) bool { return slices.Contains(kinds, e.Kind) }
}

func by(client string, kinds ...history.Kind) func(*event) bool {
	return func(e *event) bool { return e.Client == client && slices.Contains(kinds, e.Kind) }
}

func not(match func(*event) bool) func(*event) bool {
	return func(e *event) bool { return !match(e) }
}

func command(names ...string) func(*event) bool {
	return func(e *event) bool { return e != nil && e.Kind == history.Command && slices.Contains(names, e.Detail) }
}

var (
	isRead      = command("get", "exists", "hget", "hexists", "hgetall", "ttl", "pttl")
	isDelete    = command("del", "unlink", "getdel")
	isExpire    = command("expire", "pexpire", "expireat", "pexpireat", "set", "setex", "psetex")
	isSubscribe = command("subscribe", "psubscribe", "ssubscribe")
)

// isRequest reports whether the event is a command that can read or change a lock.
func isRequest(e *event) bool { return e.Kind == history.Command && !story.Housekeeping(e.Detail) }

// lacksScript reports whether the event says that Redis did not know a script.
func lacksScript(e *event) bool {
	return e.Detail == "NOSCRIPT" || (e.Kind == history.Errored && strings.HasPrefix(e.Text, "NOSCRIPT"))
}
