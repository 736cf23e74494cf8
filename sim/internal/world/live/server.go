package live

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/redis/proxy"
	"github.com/lockchaos/simrun/internal/redis/redisserver"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
)

// server is one Redis of a run, or the run's key prefix on a shared Redis.
type server struct {
	redis    redisserver.Server
	admin    *redis.Client
	observer *observer // watches the lock's keys
	known    knownKeys
	clock    timeWatch
	routes   []route // one for each client; a restarted client keeps its route

	replicas  sync.WaitGroup // counts the replicas that are starting
	replicaMu sync.Mutex
	lag       time.Duration // the replica's lag; 0 without a replica
}

// route leads from a client through its proxy and its tap to a server.
type route struct {
	proxy *toxiProxy
	tap   *proxy.Proxy
}

// atAllTaps starts an effect at each client's tap, and returns the function that ends them all.
func (s *server) atAllTaps(start func(*proxy.Proxy) (end func())) func() {
	var ends []func()
	for _, r := range s.routes {
		ends = append(ends, start(r.tap))
	}
	return func() {
		for _, end := range ends {
			end()
		}
	}
}

// expiring lists the strings and hashes that have an expiry.
func (s *server) expiring() (keys []string) {
	ctx, cancel := context.WithTimeout(context.Background(), lookTimeout)
	defer cancel()
	for _, key := range s.admin.Keys(ctx, "*"+s.redis.Prefix()+"*").Val() {
		kind := s.admin.Type(ctx, key).Val()
		if (kind == "string" || kind == "hash") && s.admin.PTTL(ctx, key).Val() > 0 {
			keys = append(keys, key)
		}
	}
	return keys
}

// usedDatabases lists the databases that have a key.
func (s *server) usedDatabases() (used []int) {
	const databases = 16
	ctx, cancel := context.WithTimeout(context.Background(), lookTimeout)
	defer cancel()
	rdb := redis.NewClient(s.redis.Options()) // the admin's connections must stay in their database
	defer func() { _ = rdb.Close() }()
	pipe := rdb.Pipeline()
	var sizes []*redis.IntCmd
	for db := range databases {
		pipe.Do(ctx, "select", db)
		sizes = append(sizes, pipe.DBSize(ctx))
	}
	if _, err := pipe.Exec(ctx); err != nil {
		return nil
	}
	for db, size := range sizes {
		if size.Val() > 0 {
			used = append(used, db)
		}
	}
	return used
}

// leftovers describes the lock's remaining subscriptions and keys without expiry. It skips the keys in
// keeps.
func (s *server) leftovers(ctx context.Context, r *engine.Recorder, given string, keeps []string) (left []history.Event, err error) {
	for _, c := range s.channels(ctx) {
		if r.Classifier.IsLockName(c) && !slices.Contains(keeps, c) {
			left = append(left, r.LeftInRedis(history.LeftSubscription, c, int(s.admin.PubSubNumSub(ctx, c).Val()[c]), given))
		}
	}
	keys, err := redisserver.KeysOfRun(ctx, s.admin, s.redis.Prefix())
	for _, k := range keys {
		if life, err := s.admin.PTTL(ctx, k).Result(); err == nil && life == -1 && !slices.Contains(keeps, k) && r.IsLeakedKey(k) {
			left = append(left, r.LeftInRedis(history.LeftKey, k, s.entriesOf(ctx, k), given))
		}
	}
	return left, err
}

// entriesOf returns the size of a collection, or 0 for a string.
func (s *server) entriesOf(ctx context.Context, key string) int {
	count := map[string]func(context.Context, string) *redis.IntCmd{
		"list": s.admin.LLen, "hash": s.admin.HLen, "set": s.admin.SCard, "zset": s.admin.ZCard, "stream": s.admin.XLen,
	}[s.admin.Type(ctx, key).Val()]
	if count == nil {
		return 0
	}
	return int(count(ctx, key).Val())
}

// close ends the server, after the replicas that are being made.
func (s *server) close() {
	s.replicaMu.Lock() // a failover that has begun may still start one
	s.replicas.Wait()
	s.replicaMu.Unlock()
	if s.observer != nil {
		s.observer.watch.Stop()
	}
	_ = s.admin.Close()
	_ = s.redis.Close()
}

// channels lists the run's channels that have a subscriber.
func (s *server) channels(ctx context.Context) []string {
	return slices.Sorted(slices.Values(s.admin.PubSubChannels(ctx, "*"+s.redis.Prefix()+"*").Val()))
}
