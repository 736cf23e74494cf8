package cause

import (
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/history/required"
)

// filter selects events from a log.
type filter struct {
	key   string
	kinds []history.Kind    // nil: all
	test  func(*event) bool // nil: all
}

func (f filter) admits(kind history.Kind) bool {
	return f.kinds == nil || slices.Contains(f.kinds, kind)
}

// match reports whether the filter selects an event, which may be nil.
func (f filter) match(e *event) bool {
	return e != nil && f.admits(e.Kind) && (f.test == nil || f.test(e))
}

// where selects the events that pass a test and, if kinds are given, have one of them.
//
// A [journal] remembers the selection by its name and kinds, so the name must say all that the test
// depends on, apart from the run. That may be a client, but never a turn or a time: each new name
// reads the whole journal.
func where(name string, test func(*event) bool, kinds ...history.Kind) filter {
	return filter{keyOf(name, kinds), kinds, test}
}

// keyOf joins a subject and some names into the key of an index.
func keyOf[S ~string](subject string, names []S) string {
	key := append(make([]byte, 0, 128), subject...)
	for _, name := range names {
		key = append(append(key, 0), name...)
	}
	return string(key)
}

func is(kinds ...history.Kind) filter { return where("", nil, kinds...) }

func by(client string, kinds ...history.Kind) filter {
	return where("by "+client, func(e *event) bool { return e.Client == client }, kinds...)
}

// byProcessOf selects the events of a thread and of the other threads of its process.
func byProcessOf(thread string, kinds ...history.Kind) filter {
	return where("by the process of "+thread, func(e *event) bool { return sameProcess(e.Client, thread) }, kinds...)
}

// byOthers selects the events of all clients but one.
func byOthers(client string, kinds ...history.Kind) filter {
	return where("not by "+client, func(e *event) bool { return e.Client != client }, kinds...)
}

// onKeyOf selects what happened to the key of a client.
func onKeyOf(owner string, kinds ...history.Kind) filter {
	return where("on the key of "+owner, func(e *event) bool { return e.Owner == owner }, kinds...)
}

// endsKeyOf selects the events that end the key of a client.
func endsKeyOf(owner string) filter { return onKeyOf(owner, history.Unlocked, history.Expired) }

// command selects commands by their names.
func command(names ...string) filter {
	return where(keyOf("command", names), func(e *event) bool { return slices.Contains(names, e.Detail) }, history.Command)
}

var (
	isRead      = command("get", "exists", "hget", "hexists", "hgetall", "ttl", "pttl")
	isDelete    = command("del", "unlink", "getdel")
	isExpire    = command("expire", "pexpire", "expireat", "pexpireat", "set", "setex", "psetex")
	isSubscribe = command("subscribe", "psubscribe", "ssubscribe")
)

// isRequest selects the commands that can read or change a lock.
var isRequest = where("request", func(e *event) bool { return !required.Housekeeping(e.Detail) }, history.Command)

// lacksScript selects the events that say that Redis did not know a script.
var lacksScript = where("lacks a script", func(e *event) bool {
	return e.Detail == "NOSCRIPT" || (e.Kind == history.Errored && strings.HasPrefix(e.Text, "NOSCRIPT"))
})
