package scenarios

import (
	"strings"
	"time"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/base/text"
)

// Client says how each client uses its lock. A plain client acquires, works and releases: its
// Threads, Depth and Keys are 1, and all other fields are zero. A zero duration or count turns
// its feature off.
type Client struct {
	Threads          int           // enter sections independently, through one Redis client
	OwnLocks         bool          // each thread has its own lock object
	Depth            int           // nested acquires in a section, with work between them
	AcquireEnds      chaos.Range   // when the context of each try ends, instead of after `wait`
	AcquireCancelled bool          // AcquireEnds cancels that context; otherwise it is the deadline
	ContextTimeouts  bool          // go-redis's ContextTimeoutEnabled
	Attempts         int           // failed tries before the client skips a section
	Tries            bool          // the client calls TryAcquire instead of waiting
	Extend           time.Duration // the interval at which the holder extends its lease
	AsksHeld         bool          // before it writes, the client asks whether it still holds the lock
	Closes           bool          // the lock and the Redis client close during the last section
	Keys             int           // keys locked per section
	Crosswise        bool          // every second client locks the keys in the opposite order
	ReleaseCancelled bool          // Release gets the work's context, which is already cancelled
	RequestDeadline  chaos.Range   // one deadline for a try and its release
	Pool             int           // the most connections to each server; 0 means 20
	PoolBusy         chaos.Range   // how long other requests occupy the pool at each acquire and release
	ReleaseRetry     time.Duration // the pause before a failed release is repeated once
	LateCommit       chaos.Range   // how long after the release the write takes effect
	AskEvery         time.Duration // all clients begin sections together, at multiples of this time
	TimerDelay       chaos.Range   // how long after that time each client asks; it makes each section a periodic job
	Restart          chaos.Range   // the delay before a crashed client restarts
	RestartRenames   bool          // the lock gets a new owner name at each restart
	RestartAtEntry   bool          // the delay does not begin before a client has entered
	UnfencedReads    bool          // the store sees the fencing token only in writes
	Neighbours       string        // unjudged copies of the client use OtherKeys or an OtherDatabase
	Readers          int           // the first clients take the lock for reading; this many
	ShutsDown        bool          // during the last section, another goroutine ends the job's context and closes the lock
	ReplyTimeout     time.Duration // how long the Redis client waits for a reply; 0 means 5 s
	WorkFails        bool          // the work of the last section returns an error
	StopsAtFault     bool          // the work is done as soon as a fault fires
	FailingWork      string        // how the work fails after the first section: with Errors or a Panic
}

// The values of [Client].FailingWork.
const (
	Errors = "errors"
	Panic  = "panic"
)

// HasFailingWork reports whether the work of any section fails.
func (c Client) HasFailingWork() bool { return c.WorkFails || c.FailingWork != "" }

// The values of [Client].Neighbours.
const (
	OtherKeys     = "keys"
	OtherDatabase = "database"
)

// keys lists the keys of `client:`. A new way to use a lock needs a row here, a field of Client,
// and its behaviour in package engine.
func (c *Client) keys() []key {
	const ms = time.Millisecond
	objects := either(c.OwnLocks, "with a lock object each", "that share a lock object")
	order := either(c.Crosswise, "every second client in the opposite order", "all in one order")
	ends := either(c.AcquireCancelled, "cancels an acquire after", "acquires within")
	place := either(c.Neighbours == OtherKeys, "at each of two related keys", "in another database")
	fails := either(c.FailingWork == Panic, "panics in section 2", "fails in section 2 and is cancelled in section 3")
	never := otherwise("never")
	return []key{
		{"threads", byDefault("1"), integer(&c.Threads, 1, 16).does("has %d threads %s", c.Threads, objects),
			"threads A.1, A.2, … share one Redis client; a fault hits them all"},
		{"lock-objects", byDefault("shared"), toggle(&c.OwnLocks, "shared", "own"),
			"`shared` by the threads, or each has its `own`"},
		{"depth", byDefault("1"), integer(&c.Depth, 1, 16).does("enters the lock %d deep, and works at each step", c.Depth),
			"how many nested acquires a section makes"},
		{"acquire-context", otherwise("`wait`"), custom(c.readAcquireContext, c.acquireContext).does("%s %v", ends, c.AcquireEnds),
			"`{cancelled: 0s..3ms}` or `{deadline: 0s..3ms}`: when each try's context ends"},
		{"attempts", otherwise("unlimited"), integer(&c.Attempts, 1, maxSections).does("skips a section after %s", text.Count(c.Attempts, "refusal")),
			"failed tries before the client skips a section"},
		{"acquire", byDefault("wait"), toggle(&c.Tries, "wait", "try").does("asks without waiting"),
			"`wait`, or `try` to call `TryAcquire`"},
		{"extend", never, duration(&c.Extend, ms).does("extends its lease every %s", text.Duration(c.Extend)),
			"the interval at which the holder extends its lease; a failure rolls the section back"},
		{"before-write", byDefault("look"), toggle(&c.AsksHeld, "look", "ask").does("asks before each write whether it still holds the lock"),
			"with `look`, the holder checks whether the lock has reported a loss; with `ask`, it also calls `Held`"},
		{"close", byDefault("end"), toggle(&c.Closes, "end", "inside").does("closes its client of Redis in the middle of its last section"),
			"when the lock and its Redis client close: at the `end`, or `inside` the last section"},
		{"keys", byDefault("1"), integer(&c.Keys, 1, 8).does("locks %d keys, %s", c.Keys, order),
			"keys locked per section; simrun watches the first"},
		{"key-order", byDefault("same"), toggle(&c.Crosswise, "same", "opposite"),
			"`same`, or `opposite` for every second client"},
		{"context-timeout", byDefault("disabled"), toggle(&c.ContextTimeouts, "disabled", "enabled").does("drops commands at their deadline"),
			"go-redis's `ContextTimeoutEnabled`: `enabled` or `disabled`"},
		{"release-context", byDefault("own"), toggle(&c.ReleaseCancelled, "own", "cancelled").does("releases the lock under a context that is cancelled"),
			"`Release` gets its `own` context, or the work's `cancelled` one"},
		{"request-deadline", otherwise("none"), durations(&c.RequestDeadline, 0).does("gives each request %v", c.RequestDeadline),
			"one deadline for a try and its release: `0s..700ms`"},
		{"pool", otherwise("20"), integer(&c.Pool, 1, 20).does("has %s", text.Count(c.Pool, "connection")),
			"connections to each server"},
		{"pool-busy", never, durations(&c.PoolBusy, 0).does("waits %v for a connection", c.PoolBusy),
			"how long other requests occupy `Env.Redis`'s pool at each acquire and release"},
		{"release-retry", otherwise("no second try"), duration(&c.ReleaseRetry, ms).does("retries a failed release after %s", text.Duration(c.ReleaseRetry)),
			"the pause before a failed `Release` is repeated once, unless the lease is gone"},
		{"late-commit", otherwise("it writes inside"), durations(&c.LateCommit, 1).does("commits its write %v after the release", c.LateCommit),
			"how long after the release the write takes effect"},
		{"ask-every", otherwise("at any time"), duration(&c.AskEvery, ms).does("asks together with the others every %s", text.Duration(c.AskEvery)),
			"all clients begin sections together, at multiples of this time"},
		{"timer-delay", otherwise("none"), durations(&c.TimerDelay, 0).does("has a timer that is %v late, for a job that must run once in each period", c.TimerDelay),
			"how late each client's timer fires; exactly one client must then run the job in each period. It needs `ask-every`, `attempts: 1` and a lock that keeps its key until it expires"},
		{"restart", never, durations(&c.Restart, ms).does("restarts %v after a crash", c.Restart),
			"the delay before a crashed client restarts, at most 10 times; it runs its remaining sections, at least one"},
		{"restart-name", byDefault("same"), toggle(&c.RestartRenames, "same", "new").does("takes a new name at each restart"),
			"`Env.Owner` after a restart: `same`, or `new` (A~2, A~3, …). Faults and reports still say A"},
		{"restart-from", byDefault("crash"), toggle(&c.RestartAtEntry, "crash", "first-entry").does("stays down until a client has entered"),
			"when the delay of `restart` begins: at the `crash`, or not before the `first-entry` of any client"},
		{"fence", byDefault("reads-and-writes"), toggle(&c.UnfencedReads, "reads-and-writes", "writes").does("sends its fencing token only with writes"),
			"the store sees the fencing token in `reads-and-writes`, or only in `writes`"},
		{"neighbours", otherwise("none"), word(&c.Neighbours, "neighbours", []string{OtherKeys, OtherDatabase}).does("has a neighbour %s", place),
			"adds copies of each client, which are not judged. With `keys`, they lock similar keys through the same Redis client. With `database`, they lock the same key in another database"},
		{"readers", otherwise("none"), integer(&c.Readers, 1, maxClients).does("only reads if it is among the first %d", c.Readers),
			"the first N clients take a read-write lock for reading, and write nothing"},
		{"shutdown", byDefault("never"), toggle(&c.ShutsDown, "never", "inside").does("shuts down in the middle of its last section"),
			"`inside` the last section, another goroutine cancels the job's context and calls `Close`; the Redis client stays open"},
		{"reply-timeout", otherwise("5s"), duration(&c.ReplyTimeout, ms).does("waits %s for a reply", text.Duration(c.ReplyTimeout)),
			"go-redis's `ReadTimeout`: how long `Env.Redis` waits for a reply before it sends the command again"},
		{"last-work", byDefault("succeeds"), toggle(&c.WorkFails, "succeeds", "fails").does("has work that fails in its last section"),
			"the last section's work `succeeds`, or `fails` with an error or an exception. That applies only to a lock that wraps the work"},
		{"failing-work", otherwise("none"), word(&c.FailingWork, "failing-work", []string{Errors, Panic}).does("has work that %s", fails),
			"`errors`: the second section's work fails, and the third's is cancelled. `panic`: the second's panics, in Go. Both need a lock that wraps the work"},
		{"work-ends", byDefault("on-time"), toggle(&c.StopsAtFault, "on-time", "at-fault").does("finishes its work as soon as a fault fires"),
			"`on-time`, or `at-fault`: the holder writes and releases as soon as a fault fires"},
	}
}

// Period returns the period in which exactly one client must run its section, or 0.
func (c Client) Period() time.Duration {
	if c.TimerDelay.Max == 0 {
		return 0
	}
	return c.AskEvery
}

func plainClient() *Client {
	c := &Client{}
	setDefaults(c.keys())
	return c
}

func (c *Client) draft() Draft { return differing(c.keys(), plainClient().keys()) }

var acquireContexts = []string{"cancelled", "deadline"}

func (c *Client) readAcquireContext(r *reader, e entry) {
	ends := r.mapping("acquire-context", e.value, "{cancelled: 0s..3ms}")
	if len(ends) != 1 {
		r.fail(e.value.place, ErrValue, "acquire-context must end in one way", "write it as {cancelled: 0s..3ms} or {deadline: 0s..3ms}")
	}
	how := ends[0]
	c.AcquireCancelled = r.word("key of acquire-context", how.key, acquireContexts) == "cancelled"
	if c.AcquireEnds = r.durations(how, 0); c.AcquireEnds.Max == 0 {
		r.fail(how.value.place, ErrValue, how.key.text+" must not always be 0s", "use a range, as 0s..3ms")
	}
}

func (c *Client) acquireContext() Draft {
	how := either(c.AcquireCancelled, "cancelled", "deadline")
	return Draft{}.With(how, unless(c.AcquireEnds.Max == 0, writeRange(c.AcquireEnds)))
}

// String says how the client differs from a plain one: "enters the lock 3 deep, and works at each
// step". It is empty for a plain client.
func (c Client) String() string {
	var parts []string
	set := c.draft()
	for _, k := range c.keys() {
		if set.Get(k.name) != nil && k.effect != "" {
			parts = append(parts, k.effect)
		}
	}
	return strings.Join(parts, ", ")
}
