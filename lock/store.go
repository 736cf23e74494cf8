package lock

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/redis/go-redis/v9"
)

// store keeps the lock in one Redis, as a hash.
type store struct {
	rdb   redis.UniversalClient
	names names
	cfg   *config
}

func (s *store) enter(ctx context.Context, c *claim) (answer, error) {
	keys := []string{s.names.key, s.names.tombstone(c.id)}
	args := []any{c, s.cfg.lease.Milliseconds()}
	if s.cfg.fence {
		keys = append(keys, s.names.fence)
	}
	if s.cfg.fair {
		keys = append(keys, s.names.queue, s.names.roll)
		args = append(args, recheck(s.cfg.lease).Milliseconds(), c.place)
	}
	reply, err := c.run(withReplyGrace(ctx), s.rdb, s.cfg.acquireScript(), keys, args...).Int64()
	switch {
	case err != nil:
		return answer{}, err
	case reply >= 0:
		return answer{held: true, fence: reply}, nil
	case reply == -1:
		return answer{spent: true}, nil
	}
	return answer{retry: time.Duration(-1-reply) * time.Millisecond}, nil
}

func (s *store) renew(ctx, _ context.Context, id string, d time.Duration) (bool, error) {
	return isOne(renewScript.Eval(ctx, s.rdb, []string{s.names.key}, id, d.Milliseconds()))
}

func (s *store) holds(ctx context.Context, id string) (bool, error) {
	n, err := s.holdCount(ctx, id)
	return n > 0, err
}

// holder returns the id that has the lock, or "" if there is none or Redis does not say.
func (s *store) holder(ctx context.Context) string {
	ids, err := holderScript.Run(ctx, s.rdb, []string{s.names.key}).StringSlice()
	if err != nil || len(ids) == 0 {
		return ""
	}
	return ids[0]
}

// recount sets the hold count and renews the lock.
func (s *store) recount(ctx context.Context, id string, count int) (bool, error) {
	return isOne(recountScript.Run(ctx, s.rdb, []string{s.names.key}, id, s.cfg.lease.Milliseconds(), count))
}

func (s *store) leave(ctx context.Context, c *claim, late bool) (bool, error) {
	keys := []string{s.names.key, s.names.queue, s.names.roll}
	args := []any{c, s.names.channel, c.place}
	if late {
		keys = append(keys, s.names.tombstone(c.id))
		args = append(args, tombstoneLife.Milliseconds())
	}
	return c.left(isOne(c.run(ctx, s.rdb, releaseScript, keys, args...)))
}

func (s *store) client() any { return s.rdb }

// evict frees the lock, whoever holds it.
func (s *store) evict(ctx context.Context) (bool, error) {
	keys := []string{s.names.key, s.names.queue, s.names.roll, s.names.tombstone(s.cfg.newID())}
	return isOne(forceReleaseScript.Run(ctx, s.rdb, keys, s.names.channel, tombstoneLife.Milliseconds()))
}

// isOne reads the answer of a script: 1 if the lock was held.
func isOne(cmd *redis.Cmd) (bool, error) {
	n, err := cmd.Int()
	if err != nil && isOverwritten(err) {
		return false, nil
	}
	return n == 1, err
}

// keyTTL returns a key's remaining life: 0 if there is none, negative if it has no
// expiry.
func keyTTL(ctx context.Context, rdb redis.UniversalClient, key string) (time.Duration, error) {
	ttl, err := rdb.PTTL(ctx, key).Result()
	if err != nil {
		return 0, fmt.Errorf("life of lock %q: %w", key, callError(ctx, err))
	}
	if ttl == -2 { // go-redis passes on Redis's "no such key" as nanoseconds
		return 0, nil
	}
	return ttl, nil
}

// holdCount returns the hold count of an id, according to Redis.
func (s *store) holdCount(ctx context.Context, id string) (int, error) {
	n, err := readScript.Run(ctx, s.rdb, []string{s.names.key}, id).Int()
	if errors.Is(err, redis.Nil) || isOverwritten(err) {
		return 0, nil
	}
	if err != nil {
		return 0, fmt.Errorf("count the holds of lock %q: %w", s.names.key, callError(ctx, err))
	}
	return n, nil
}

// names are a lock's keys. All of them are in the same slot of a Redis Cluster, as
// scripts require. Users' ACLs and other versions of this package rely on the names.
type names struct {
	key   string
	fence string // counter of fencing tokens
	queue string // of a fair lock's waiters
	roll  string // of the waiters that have asked since the release

	released string // prefix of tombstones
	wake     string // prefix of channels
	channel  string // announces each release
}

// newNames fails if braces in key prevent it from having a hash tag.
func newNames(key string) (names, error) {
	if key == "" {
		return names{}, errEmptyKey
	}
	prefix := key
	if !hasHashTag(key) {
		if strings.Contains(key, "}") {
			return names{}, fmt.Errorf("%w: key %q has a } but no hash tag", ErrInvalidOption, key)
		}
		prefix = "{" + key + "}"
	}
	return names{
		key: key, fence: prefix + ":fence", queue: prefix + ":queue", roll: prefix + ":released:roll",
		released: prefix + ":released:", wake: prefix + ":wake:", channel: prefix + ":wake:" + key,
	}, nil
}

// tombstone is the key that remembers an acquisition that was given up.
func (n *names) tombstone(id string) string { return n.released + id }

// hasHashTag follows the Redis Cluster specification: the tag is what is between
// the first { and the first } after it, unless that is empty.
func hasHashTag(key string) bool {
	_, rest, found := strings.Cut(key, "{")
	return found && strings.Index(rest, "}") > 0
}
