package lock

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"

	"github.com/redis/go-redis/v9"
)

// noAnswer wraps an error of the client or of the network. A context error in it
// comes from go-redis's timeouts, not from the caller, so only its text is kept.
func noAnswer(err error) error {
	if isContextError(err) {
		return fmt.Errorf("%w: %s", ErrNoAnswer, err.Error())
	}
	return fmt.Errorf("%w: %w", ErrNoAnswer, err)
}

// callError wraps the error of a command sent under the caller's ctx. It is ctx's
// own error if ctx ended the command.
func callError(ctx context.Context, err error) error {
	if ended := ctx.Err(); ended != nil && errors.Is(err, ended) {
		return err
	}
	return noAnswer(err)
}

func isContextError(err error) bool {
	return errors.Is(err, context.Canceled) || errors.Is(err, context.DeadlineExceeded)
}

// isHopeless reports whether an error is probably permanent, so that an Acquire should report it.
func isHopeless(err error) bool {
	if errors.Is(err, redis.ErrClosed) {
		return true
	}
	var reply redis.Error
	if !errors.As(err, &reply) {
		return false
	}
	starts := func(prefix string) bool { return strings.HasPrefix(reply.Error(), prefix) }
	return starts("ERR") && !starts("ERR max number of clients") || starts("WRONGTYPE") || isUnauthorized(err)
}

// isTransient reports whether another try to free a lock can help. That includes errors at
// which an Acquire fails at once: a server that has just started may not know its users yet,
// and a proxy may begin the report of its timeout with ERR.
func isTransient(err error) bool {
	if errors.Is(err, errReplyLost) || errors.Is(err, redis.ErrClosed) {
		return false
	}
	says := func(text string) bool { return strings.Contains(err.Error(), text) }
	cannotRun := says("unknown command") || says("user_script")
	return !isHopeless(err) || isUnauthorized(err) || !cannotRun
}

// isLocal reports whether a command failed for its context or for a busy connection pool, and
// not for anything that Redis or the network did.
func isLocal(err error) bool {
	return isContextError(err) && !isDialError(err) || errors.Is(err, redis.ErrPoolTimeout) || errors.Is(err, redis.ErrPoolExhausted)
}

func isDialError(err error) bool {
	var op *net.OpError
	return errors.As(err, &op) && op.Op == "dial"
}

func isUnauthorized(err error) bool {
	return redis.HasErrorPrefix(err, "NOAUTH") || redis.HasErrorPrefix(err, "WRONGPASS") || redis.HasErrorPrefix(err, "NOPERM")
}

// refusals begin the errors with which Redis turns a command down before it changes anything.
var refusals = []string{
	"NOSCRIPT ", "LOADING ", "BUSY ", "OOM ", "MISCONF ", "READONLY ", "NOREPLICAS ", "MASTERDOWN ",
	"CLUSTERDOWN ", "TRYAGAIN ", "MOVED ", "ASK ", "max number of clients",
}

// isRefusal reports whether Redis did not apply a command. An unknown error leaves that open: a
// proxy reports its timeout in the same form.
func isRefusal(err error) bool {
	return slices.ContainsFunc(refusals, func(prefix string) bool { return redis.HasErrorPrefix(err, prefix) })
}

// isOverwritten reports whether the key holds a value of another type: something
// has overwritten the lock. Redis before 7 puts the word inside a script's error.
func isOverwritten(err error) bool {
	var reply redis.Error
	return errors.As(err, &reply) && strings.Contains(reply.Error(), "WRONGTYPE")
}
