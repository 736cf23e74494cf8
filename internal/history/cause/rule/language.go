package rule

import (
	"cmp"
	"strings"

	"github.com/lockchaos/simrun/internal/history"
)

// foreignWords has each language's words for the braces in [Entry].ForeignRepair.
var foreignWords = map[history.Language]*strings.Replacer{
	history.Python: strings.NewReplacer(
		"{background}", "a background thread or task", "{signal}", "Event", "{raise}", "set it", "{throw}", "raise",
		"{timeout}", "socket_timeout and socket_connect_timeout", "{script}", "a script from register_script",
		"{catch}", "do not end the process: raise an exception that the caller can handle, or set an Event that stops the work",
	),
	history.Java: strings.NewReplacer(
		"an {signal}", "a volatile flag", "{background}", "a task of an executor", "{signal}", "volatile flag", "{raise}", "set it", "{throw}", "throw",
		"{timeout}", "commandTimeout in Lettuce, the socket timeout in Jedis, timeout and retryAttempts in Redisson", "{script}", "Spring's RedisScript",
		"{catch}", "do not call System.exit: throw an exception that the caller can handle, or set a volatile flag that stops the work",
	),
	history.Node: strings.NewReplacer(
		"{background}", "a promise that the caller does not await", "{signal}", "AbortSignal", "{raise}", "abort it", "{throw}", "throw",
		"{timeout}", "socketTimeout with maxRetriesPerRequest: 0 in ioredis, a timer that destroys the client in node-redis", "{script}", "a command from ioredis's defineCommand",
		"{catch}", `catch the error in each timer and in each promise that nobody awaits, and listen for the client's "error" event; treat a failed renewal as one to retry, and a refused one as a loss`,
	),
}

// RepairIn returns the fix for a language, or "" if it is that of Go.
func (e Entry) RepairIn(l history.Language) string {
	return foreignWords[l].Replace(e.ForeignRepair)
}

// For returns the entry in the terms of a lock: those of a lock spec, or those of its language.
func (e Entry) For(lock string, spec bool) Entry {
	language := history.LanguageOf(lock)
	switch {
	case spec && e.SpecRepair != "":
		e.Repair = e.SpecRepair
	case language != "":
		e.Repair = cmp.Or(e.RepairIn(language), e.Repair)
		e.Mistake = cmp.Or(e.ForeignMistake, e.Mistake)
	}
	return e
}
