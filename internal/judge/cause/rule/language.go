package rule

import (
	"cmp"
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/history"
)

// replaceNodeRedis is the timeout for node-redis. If a closed client connects again, its lock can get two holders.
const replaceNodeRedis = "in node-redis, let a timer call destroy(), or disconnect() in version 4, and create a new client for the next request; never connect the old one again"

// languageWords has each language's words for the braces in a [Fix] and in [Entry].ForeignMistake. Go's name is "".
// Each client that {timeout} names needs a lock in sim/internal/suites/fresh/testdata/timeouts.
var languageWords = map[history.Language]*strings.Replacer{
	"": strings.NewReplacer(
		"{background}", "the background, under a new context", "{signal}", "channel", "{a signal}", "a channel", "{throw}", "return",
		"{raise}", "close it once (sync.OnceFunc)", "{let lost read it}", "return it from Methods.Lost, or cancel the work's context instead",
		"{script}", "go-redis's Script.Run", "{refusals}", " (such as LOADING)", "{reconnect}", "", "{replace client}", "",
		"{reload}", ", as with go-redis's ClusterStateReloadInterval",
		"{time is up}", "the context ends", "{finally}", "for example with defer", "{duration}", "; a Go Duration counts nanoseconds",
		"{catch}", "fix the line at the top of the stack: check each error before you use its result, and close a channel only once, for example with sync.OnceFunc",
		"{monotonic}", ", as time.Since does", "{close}", "the lock's Close", "{keeps}", "Keeps", "{thread}", "thread",
	),
	history.Python: foreignWords(
		"{background}", "a background thread or task", "{signal}", "Event", "{a signal}", "an Event", "{raise}", "set it", "{throw}", "raise",
		"{timeout}", "socket_timeout and socket_connect_timeout", "{script}", "a script from register_script",
		"{reload}", "",
		"{refusals}", " (ResponseError, BusyLoadingError or AuthenticationError in redis-py)",
		"{monotonic}", ", such as time.monotonic()",
		"{catch}", "raise an exception that the caller can handle, or set an Event that stops the work",
	),
	history.Node: foreignWords(
		"{background}", "a promise that the caller does not await", "{signal}", "AbortSignal", "{a signal}", "an AbortSignal", "{raise}", "abort it", "{throw}", "throw",
		"{timeout}", "socketTimeout with maxRetriesPerRequest: 0 in ioredis 5.4 or later",
		"{replace client}", replaceNodeRedis, "{reconnect}", "in ioredis 5.4 or later, set socketTimeout with maxRetriesPerRequest: 0, because commandTimeout keeps a silent connection; "+replaceNodeRedis,
		"{script}", "a command from ioredis's defineCommand",
		"{reload}", "",
		"{monotonic}", ", such as performance.now()",
		"{catch}", `catch the error in each timer and in each promise that nobody awaits, and listen for the client's "error" event; treat a failed renewal as one to retry, and a refused one as a loss; if your service has a handler for "unhandledRejection", install it in this test too`,
	),
	history.Java: foreignWords(
		"{background}", "a task on an executor", "{signal}", "volatile flag", "{a signal}", "a volatile flag", "{raise}", "set it", "{throw}", "throw",
		"{timeout}", "the socket timeout in Jedis", "{script}", "Spring's RedisTemplate",
		"{reload}", ", as with Lettuce's enablePeriodicRefresh",
		"{fatal}", "the lock's code", "{monotonic}", ", such as System.nanoTime()",
		"{reconnect}", "Lettuce keeps a connection that has gone silent, so with Spring set a command timeout, and call resetConnection() of the LettuceConnectionFactory after a network error or a timeout",
		"{catch}", "instead of System.exit, throw an exception that the caller can handle, or set a volatile flag that stops the work",
	),
	history.Other: foreignWords(
		"{background}", "the background", "{signal}", "flag", "{a signal}", "a flag", "{raise}", "set it", "{throw}", "report",
		"{timeout}", "for connecting and for the reply", "{script}", "the script helper of most Redis clients",
		"{reload}", "",
		"{catch}", "pass the error to the caller, or set a flag that stops the work",
	),
}

// The steps that stop a holder. In asyncio, that needs no signal: a cancellation reaches the work at its await.
var (
	signalWords = strings.NewReplacer(
		"{prepare to stop}", "give each hold {a signal} that stops the work, and {let lost read it}",
		"{stop by timer}", "stop the work by a separate timer",
		"{compare clock}", "also compare the clock before the work and each write, because a timer is late after a pause",
	)
	asyncioWords = strings.NewReplacer(
		"{prepare to stop}", "run the work in a task of its own", "{raise}", "cancel that task", "{signal}", "task",
		"{stop by timer}", "as asyncio.timeout_at does, cancel the work's task by loop.call_at",
		"{compare clock}", "also compare loop.time() before the work and each write, because no timer runs while a call blocks the loop; let the work pass its CancelledError on",
		"{background}", "a background task", "{thread}", "task",
		"{catch}", "raise an exception that the caller can handle, or cancel the work's task",
	)
	threadWords = strings.NewReplacer("{background}", "a background thread")
)

// foreignWords adds the words that most languages share. The first pair for a word wins.
func foreignWords(pairs ...string) *strings.Replacer {
	return strings.NewReplacer(append(pairs,
		"{fatal}", "an error that nothing catches", "{refusals}", "", "{reconnect}", "", "{replace client}", "", "{duration}", "", "{monotonic}", "",
		"{thread}", "thread", "{time is up}", "the caller's time is up", "{finally}", "in a finally block", "{let lost read it}", "let {lost} read it",
	)...)
}

// The other braces stand for the parts by which simrun reaches the lock.
var (
	adapterWords = strings.NewReplacer("{lost}", "the adapter's lost()", "{close}", "the adapter's close", "{keeps}", "the option keeps")
	workerWords  = strings.NewReplacer(
		"{lost}", "the worker's code for work and check", "{close}", "the worker's code for close", "{keeps}", "lock.keeps of the worker's answer to start",
	)
)

// Form says in which terms a user has written a lock. The zero Form is a Redis lock in Go.
type Form struct {
	Language  history.Language
	Worker    bool
	Spec      bool
	OwnServer bool // it does not use Redis
	Runs      Concurrency
}

// Concurrency says how a lock in Python has run. It is zero if that is not known, and in other languages.
type Concurrency int

// The kinds of concurrency.
const (
	Threads Concurrency = iota + 1
	Asyncio
)

// With returns the form with what the probe has shown. t may be nil.
func (f Form) With(t *history.Traits) Form {
	switch {
	case f.Language != history.Python || f.Worker || t == nil || len(t.Uncancelled) == 0:
	case t.HasEventLoop(f.Language):
		f.Runs = Asyncio
	default:
		f.Runs = Threads
	}
	return f
}

// FormOf returns the language of a lock. worker is the command of the user's worker, if that runs the lock.
func FormOf(lock, worker string) Form {
	if worker != "" {
		return Form{Language: history.LanguageOfWorker(worker), Worker: true}
	}
	return Form{Language: history.LanguageOf(lock)}
}

// fill replaces the braces of a text.
func (f Form) fill(said string) string {
	parts := adapterWords
	if f.Worker {
		parts = workerWords
	}
	switch f.Runs {
	case Asyncio:
		said = asyncioWords.Replace(said)
	case Threads:
		said = threadWords.Replace(said)
	}
	said = strings.ReplaceAll(signalWords.Replace(said), "{server}", history.ServerName(f.OwnServer))
	return parts.Replace(languageWords[f.Language].Replace(said))
}

// For returns the fix in the terms of a lock.
func (fix Fix) For(f Form) Advice {
	steps := fix.Steps
	switch {
	case f.Spec && fix.SpecStep != "":
		steps = []string{fix.SpecStep}
	case f.Language == "" && fix.GoSteps != nil:
		steps = fix.GoSteps
	}
	a := Advice{Summary: f.fill(fix.Summary), Condition: f.fill(fix.Condition)}
	for _, step := range steps {
		a.Steps = append(a.Steps, f.fill(step))
	}
	a.Steps = slices.DeleteFunc(a.Steps, func(step string) bool { return step == "" })
	return a
}

// MistakeIn returns the entry's mistake in the terms of a lock.
func (e Entry) MistakeIn(f Form) string {
	if f.Language == "" {
		return e.Mistake
	}
	return cmp.Or(f.fill(e.ForeignMistake), e.Mistake)
}
