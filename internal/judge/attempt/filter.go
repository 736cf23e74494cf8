package attempt

import (
	"slices"

	"github.com/lockchaos/simrun/internal/history"
)

// Filter selects events from a log.
type Filter struct {
	key   string
	kinds []history.Kind    // nil: all
	test  func(*Event) bool // nil: all
}

func (f Filter) admits(kind history.Kind) bool {
	return f.kinds == nil || slices.Contains(f.kinds, kind)
}

// Match reports whether the filter selects an event, which may be nil.
func (f Filter) Match(e *Event) bool {
	return e != nil && f.admits(e.Kind) && (f.test == nil || f.test(e))
}

// Where selects the events that pass a test and, if kinds are given, have one of them.
//
// A [journal] remembers the selection by its name and kinds, so the name must say all that the test
// depends on, apart from the run. That may be a client, but never an attempt or a time: each new name
// may read the whole journal.
func Where(name string, test func(*Event) bool, kinds ...history.Kind) Filter {
	return Filter{keyOf(name, kinds), kinds, test}
}

// keyOf joins a subject and some names into the key of an index.
func keyOf[S ~string](subject string, names []S) string {
	key := append(make([]byte, 0, 128), subject...)
	for _, name := range names {
		key = append(append(key, 0), name...)
	}
	return string(key)
}

func Is(kinds ...history.Kind) Filter { return Where("", nil, kinds...) }

func By(client string, kinds ...history.Kind) Filter {
	return Where("by "+client, func(e *Event) bool { return e.Client == client }, kinds...)
}

// ByProcessOf selects the events of a thread and of the other threads of its process.
func ByProcessOf(thread string, kinds ...history.Kind) Filter {
	return Where("by the process of "+thread, func(e *Event) bool { return SameProcess(e.Client, thread) }, kinds...)
}

// ByOthers selects the events of all clients but one.
func ByOthers(client string, kinds ...history.Kind) Filter {
	return Where("not by "+client, func(e *Event) bool { return e.Client != client }, kinds...)
}

// onKeyOf selects what happened to the key of a client.
func onKeyOf(owner string, kinds ...history.Kind) Filter {
	return Where("on the key of "+owner, func(e *Event) bool { return e.Owner == owner }, kinds...)
}

// EndsKeyOf selects the events that end the key of a client.
func EndsKeyOf(owner string) Filter { return onKeyOf(owner, history.Unlocked, history.Expired) }

// MayMislead selects the readings of a wrong clock that may have changed the run.
var MayMislead = Where("may mislead", func(e *Event) bool { return !e.IsHarmless() }, history.Misread)

// IsCommand selects commands by their names.
func IsCommand(names ...string) Filter {
	return Where(keyOf("command", names), func(e *Event) bool { return slices.Contains(names, e.Detail) }, history.Command)
}

var (
	isRead       = IsCommand("get", "exists", "hget", "hexists", "hgetall", "ttl", "pttl")
	IgnoresOwner = Where("glances", func(e *Event) bool { return history.Glances(e.Detail) }, history.Command)
	IsDelete     = IsCommand("del", "unlink", "getdel")
	IsExpire     = IsCommand("expire", "pexpire", "expireat", "pexpireat", "set", "setex", "psetex")
	IsSubscribe  = Where("subscribes", func(e *Event) bool { return history.Subscribes(e.Detail) }, history.Command)
)

// IsRequest selects the commands that can read or change a lock.
var IsRequest = Where("request", func(e *Event) bool { return !history.Housekeeping(e.Detail) }, history.Command)

// Acts selects the requests that do more than glance at the key; see [history.Acts].
var Acts = Where("acts", func(e *Event) bool { return history.Acts(e.Event) }, history.Command)

var IsWaiting = Is(history.Waiting)

// CheckThenAct returns the last read in a log that one of the commands follows directly, or nil.
func (l Log) CheckThenAct(acts Filter) *Event {
	sent := l.All(IsRequest)
	previous := func(e *Event) *Event { return sent.source.log().Before(e).Newest() }
	act := sent.After(sent.Oldest()).All(acts).Last(Where("follows a read", func(e *Event) bool { return isRead.Match(previous(e)) }))
	if act == nil {
		return nil
	}
	return previous(act)
}

var IsBlockedCall = Where("blocked call", func(e *Event) bool { return e.Detail == "blocked" }, history.Finding)

var AskedAgain = Where("asked again", func(e *Event) bool { return e.IsAskedAgain() }, history.Command)
