package history

import (
	"slices"
	"strings"

	"github.com/lockchaos/simrun/chaos"
)

// This file sorts the names of commands, which are in lower case.

// Blocks reports whether a [Command] of this name may wait on the server until a key is filled.
func Blocks(command string) bool {
	switch command {
	case "blpop", "brpop", "blmove", "brpoplpush", "blmpop", "bzpopmin", "bzpopmax", "bzmpop", "xread", "xreadgroup":
		return true
	}
	return false
}

// Subscribes reports whether a [Command] of this name begins a subscription.
func Subscribes(command string) bool {
	return command == "subscribe" || command == "psubscribe" || command == "ssubscribe"
}

// Listens reports whether a client sends a [Command] of this name to wait for a message.
func Listens(command string) bool { return Subscribes(command) || Blocks(command) }

// Replicates reports whether a [Command] of this name waits for replicas.
func Replicates(command string) bool { return command == "wait" || command == "waitaof" }

// KeepsAlive reports whether a command only checks its connection.
func KeepsAlive(command string) bool { return command == "ping" }

// Housekeeping reports whether a command cannot read or change a lock.
func Housekeeping(command string) bool {
	switch command {
	case "ping", "quit", "unwatch", "publish", "spublish", "script":
		return true
	}
	return chaos.Greets(command) || strings.HasSuffix(command, "subscribe")
}

// Inquires reports whether locks use the command to renew or to check their key.
func Inquires(command string) bool {
	switch command {
	case "eval", "evalsha", "fcall", "get", "getex", "hget", "hexists", "expire", "pexpire", "expireat", "pexpireat":
		return true
	}
	return false
}

// OnlyReads reports whether a command is one of the reads by which a holder may look at its key.
func OnlyReads(command string) bool {
	switch command {
	case "get", "hget", "hexists", "exists", "ttl", "pttl", "time":
		return true
	}
	return false
}

// MayExtend reports whether a command can be a try to renew a key.
func MayExtend(command string) bool {
	return !OnlyReads(command) && !slices.Contains(readsOrRemoves, command)
}

var readsOrRemoves = strings.Fields(`mget hgetall hkeys hlen hmget llen lrange scard sismember smembers zcard zcount zrange zrangebyscore zrank zscore
	del unlink hdel lrem srem zrem zremrangebyscore`)

// Glances reports whether a command only asks if a key is there, or for how long. That shows no owner, and a service
// may ask it of its lock's key at any time, as for a log.
func Glances(command string) bool {
	return command == "exists" || command == "ttl" || command == "pttl"
}

// Acts reports whether an event is a request by which the lock may take, check, renew or remove its key.
func Acts(e *Event) bool { return e.Kind == Command && !Housekeeping(e.Detail) && !Glances(e.Detail) }
