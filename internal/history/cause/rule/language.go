package rule

import (
	"cmp"
	"strings"

	"github.com/lockchaos/simrun/internal/history"
)

// foreignWords has each language's words for the braces in [Entry].ForeignMistake and ForeignRepair.
var foreignWords = map[history.Language]*strings.Replacer{
	history.Python: strings.NewReplacer(
		"{background}", "a background thread or task", "{signal}", "Event", "{a signal}", "an Event", "{raise}", "set it", "{throw}", "raise",
		"{timeout}", "socket_timeout and socket_connect_timeout", "{script}", "a script from register_script",
		"{fatal}", uncaught, "{refusals}", " (ResponseError, BusyLoadingError or AuthenticationError in redis-py)", "{reconnect}", "",
		"{catch}", "do not end the process: raise an exception that the caller can handle, or set an Event that stops the work",
	),
	history.Node: strings.NewReplacer(
		"{background}", "a promise that the caller does not await", "{signal}", "AbortSignal", "{a signal}", "an AbortSignal", "{raise}", "abort it", "{throw}", "throw",
		"{timeout}", "socketTimeout with maxRetriesPerRequest: 0 in ioredis, a timer that destroys the client in node-redis", "{script}", "a command from ioredis's defineCommand",
		"{fatal}", uncaught, "{refusals}", "", "{reconnect}", "",
		"{catch}", `catch the error in each timer and in each promise that nobody awaits, and listen for the client's "error" event; treat a failed renewal as one to retry, and a refused one as a loss`,
	),
	history.Java: strings.NewReplacer(
		"{background}", "a task on an executor", "{signal}", "volatile flag", "{a signal}", "a volatile flag", "{raise}", "set it", "{throw}", "throw",
		"{timeout}", "the command timeout in Lettuce, the socket timeout in Jedis, timeout and retryAttempts in Redisson", "{script}", "Spring's RedisTemplate",
		"{fatal}", "the lock's code", "{refusals}", "",
		"{reconnect}", ". Lettuce keeps a connection that has gone silent, so with Spring set a command timeout, and call resetConnection() of the LettuceConnectionFactory after a network error or a timeout",
		"{catch}", "do not end the process, as System.exit does: throw an exception that the caller can handle, or set a volatile flag that stops the work",
	),
	history.Other: strings.NewReplacer(
		"{background}", "the background", "{signal}", "flag", "{a signal}", "a flag", "{raise}", "set it", "{throw}", "report",
		"{timeout}", "for connecting and for the reply", "{script}", "the script helper of most Redis clients",
		"{fatal}", uncaught, "{refusals}", "", "{reconnect}", "",
		"{catch}", "do not end the process: pass the error to the caller, or set a flag that stops the work",
	),
}

const uncaught = "an error that nothing catches"

// The other braces stand for the parts by which simrun reaches the lock.
var (
	adapterWords = strings.NewReplacer("{lost}", "the adapter's lost()", "{close}", "the adapter's close", "{keeps}", "the option keeps")
	workerWords  = strings.NewReplacer(
		"{lost}", "the worker's code for work and check", "{close}", "the worker's code for close", "{keeps}", "lock.keeps of the worker's answer to start",
	)
)

// RepairIn returns the fix for an adapter in a language, or "" if it is that of Go.
func (e Entry) RepairIn(l history.Language) string {
	return adapterWords.Replace(foreignWords[l].Replace(e.ForeignRepair))
}

// For returns the entry in the terms of a lock: those of a lock spec, or those of its language. worker is
// the command of the user's worker, if that runs the lock.
func (e Entry) For(lock string, spec bool, worker string) Entry {
	language, parts := history.LanguageOf(lock), adapterWords
	if worker != "" {
		language, parts = history.LanguageOfWorker(worker), workerWords
	}
	switch words := foreignWords[language]; {
	case spec && e.SpecRepair != "":
		e.Repair = e.SpecRepair
	case language != "":
		e.Repair = cmp.Or(parts.Replace(words.Replace(e.ForeignRepair)), e.Repair)
		e.Mistake = cmp.Or(words.Replace(e.ForeignMistake), e.Mistake)
	}
	return e
}
