package lock

import (
	"context"
	"errors"
	"sync/atomic"
	"time"

	"github.com/redis/go-redis/v9"
)

// claim is the id of one acquisition, as an argument of commands. It counts how often go-redis
// writes it, which reveals a command that was resent after a lost reply. If the only copy was
// answered, the result is certain and no late copy can arrive.
type claim struct {
	id     string
	place  string // its member in the queue; empty if it does not queue
	copies atomic.Int32
}

// MarshalBinary is called by go-redis for each copy of a command.
func (c *claim) MarshalBinary() ([]byte, error) {
	c.copies.Add(1)
	return []byte(c.id), nil
}

// String is the id, for hooks that print commands.
func (c *claim) String() string { return c.id }

// run runs a script on behalf of the claim.
func (c *claim) run(ctx context.Context, rdb redis.UniversalClient, s *redis.Script, keys []string, args ...any) *redis.Cmd {
	before := c.copies.Load()
	cmd := s.EvalSha(ctx, rdb, keys, args...)
	c.discount(cmd.Err(), before)
	if cmd.Err() == nil || !redis.HasErrorPrefix(cmd.Err(), "NOSCRIPT") {
		return cmd
	}
	before = c.copies.Load()
	cmd = s.Eval(ctx, rdb, keys, args...)
	c.discount(cmd.Err(), before)
	return cmd
}

// discount forgets the only copy of a command if Redis refused it without applying it.
func (c *claim) discount(err error, before int32) {
	if err != nil && isRefusal(err) && c.copies.Load() == before+1 {
		c.copies.Store(before)
	}
}

// left interprets the reply to a release. "Not held" is inconclusive if the release was resent.
func (c *claim) left(held bool, err error) (bool, error) {
	if err == nil && !held && c.copies.Load() > 1 {
		err = errReplyLost
	}
	return held, err
}

// keeper keeps a lock on one server (store) or on a majority of several (quorum).
type keeper interface {
	// enter asks for the lock once.
	enter(ctx context.Context, c *claim) (answer, error)
	// renew makes the lock live for at least d. It reports false if the id does
	// not hold it. What it has to do after that goes on in the background, until life ends.
	renew(ctx, life context.Context, id string, d time.Duration) (held bool, err error)
	// holds reports whether the id holds the lock.
	holds(ctx context.Context, id string) (bool, error)
	// leave gives up what enter took. It reports false if the id did not hold the
	// lock, and fails with errReplyLost if it cannot know. Set late if copies of
	// enter's command may still arrive.
	leave(ctx context.Context, c *claim, late bool) (held bool, err error)
	// client identifies the connections that it uses. Keepers with the same client share a cleaner.
	client() any
}

// answer is the result of one request for the lock.
type answer struct {
	held  bool
	fence int64         // 0 without fencing
	spent bool          // the claim was given up; the next request needs a new claim
	retry time.Duration // if refused: ask again after this time, even without a message
}

// errReplyLost means that a resent release found no lock. Either the first copy freed the lock,
// or the lease had ended before.
var errReplyLost = errors.New("the reply to the release was lost; the lock is not held any more")
