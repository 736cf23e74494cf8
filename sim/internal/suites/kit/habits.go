package kit

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/lockchaos/simrun/lock"
)

// Habits names the ordinary code that services have around their locks. None changes what the lock does.
func Habits() []string { return slices.Sorted(maps.Keys(habits)) }

// keyPrefixes are by habit. The default serializer of Spring's RedisTemplate writes the binary one.
var keyPrefixes = map[string]string{"prefix": "app:", "binary-key": "\xac\xed\x00\x05t\x00\x09"}

var habits = map[string]func(*mutex){
	// Before the acquire.
	"cache-before": func(m *mutex) { m.beforeAcquire(m.sends("get", "cache:price")) },
	"feature-flag": func(m *mutex) { m.requires(m.sends("hget", "settings", "paused")) },
	"ping-first":   func(m *mutex) { m.requires(m.sends("ping")) },
	"session":      func(m *mutex) { m.beforeAcquire(m.sends("expire", "session:"+m.Owner, 1800)) },
	"rate-limit":   limitsRate,
	"request-id":   marksRequest,

	// Under the lock.
	"cache-inside": func(m *mutex) { m.beforeWork(m.sends("get", "cache:price")) },
	"cache-fill":   fillsCache,
	"invalidate":   func(m *mutex) { m.afterWork(m.sends("del", "cache:price")) },
	"status":       marksRunning,
	"job-record":   recordsJob,
	"stock":        updatesStock,
	"result":       func(m *mutex) { m.afterWork(m.sends("set", m.Key+":result", "done", "ex", 3600)) },
	"slow-step":    queriesDatabase,
	"long-step":    loadsForLong,
	"progress":     func(m *mutex) { m.duringWork(2*time.Second, m.sends("set", "job:progress", "running", "ex", 5)) },
	"cancel-flag":  func(m *mutex) { m.duringWork(3*time.Second, m.sends("exists", "job:cancelled")) },

	// After a release or a refusal.
	"counter":      func(m *mutex) { m.afterRelease(m.sends("incr", "stats:jobs")) },
	"busy-counter": func(m *mutex) { m.afterRefusal(m.sends("hincrby", "stats", "busy", 1)) },
	"event":        func(m *mutex) { m.afterRelease(m.sends("publish", "events", "done")) },
	"audit":        keepsAuditTrail,

	// For the life of the process.
	"heartbeat":     func(m *mutex) { m.inBackground(7*time.Second, m.sends("set", "workers:"+m.Owner, 1, "ex", 60)) },
	"health-check":  func(m *mutex) { m.inBackground(10*time.Second, m.sends("ping")) },
	"keep-alive":    keepsConnectionAlive,
	"consumer":      consumesQueue,
	"subscription":  listensForSettings,
	"second-client": cachesByOwnClient,
	"prefix":        func(m *mutex) { m.Key = keyPrefixes["prefix"] + m.Key },
	"binary-key":    func(m *mutex) { m.Key = keyPrefixes["binary-key"] + m.Key },

	// For logs and metrics.
	"log-time":   logsTime,
	"last-run":   storesTime,
	"log-locked": func(m *mutex) { m.beforeAcquire(m.sends("exists", m.Key)) },
	"log-wait":   func(m *mutex) { m.afterRefusal(m.sends("pttl", m.Key)) },
	"log-ttl":    func(m *mutex) { m.afterWork(m.sends("pttl", m.Key)) },
	"monitor":    func(m *mutex) { m.duringWork(4*time.Second, m.sends("pttl", m.Key)) },
}

var countInWindow = redis.NewScript(`local n = redis.call('incr', KEYS[1]) if n == 1 then redis.call('expire', KEYS[1], 60) end return n`)

func limitsRate(m *mutex) {
	m.requires(func(ctx context.Context) error { return countInWindow.Run(ctx, m.Redis, []string{"rate:user"}).Err() })
}

// marksRequest sets an idempotency key, which has a random name and looks like a lock. A retry has the same key.
func marksRequest(m *mutex) {
	id := rand.Text()
	m.afterRelease(func(context.Context) error {
		id = rand.Text()
		return nil
	})
	m.requires(func(ctx context.Context) error { return m.Redis.SetNX(ctx, "request:"+id, 1, time.Hour).Err() })
}

func fillsCache(m *mutex) {
	m.beforeAcquire(m.sends("get", "cache:report"))
	m.beforeWork(m.sends("get", "cache:report"))
	m.afterWork(m.sends("setex", "cache:report", 300, "rows"))
}

func marksRunning(m *mutex) {
	m.beforeWork(m.sends("set", "job:status", "running", "ex", 3600))
	m.afterWork(m.sends("del", "job:status"))
}

func recordsJob(m *mutex) {
	m.beforeWork(func(ctx context.Context) error {
		p := m.Redis.TxPipeline()
		p.HSet(ctx, "job:7", "worker", m.Owner)
		p.Expire(ctx, "job:7", 24*time.Hour)
		_, err := p.Exec(ctx)
		return err
	})
}

func updatesStock(m *mutex) {
	m.beforeWork(func(ctx context.Context) error {
		sold, err := m.Redis.Get(ctx, "stock:sold").Int()
		if unlessNil(err) != nil {
			return err
		}
		return m.Redis.Set(ctx, "stock:sold", sold+1, 0).Err()
	})
}

func queriesDatabase(m *mutex) {
	m.beforeWork(func(ctx context.Context) error { return sleep(ctx, 150*time.Millisecond) })
}

// loadsForLong takes a step before the work that outlasts the usual renewal interval. Only a lock that renews without a cap
// and reports a loss can afford that, so any other stays as it is.
func loadsForLong(m *mutex) {
	if m.every > 0 && m.renewals == 0 && m.Lost != nil {
		m.loadsBeforeWork(12 * time.Second)
	}
}

// loadsBeforeWork gives up its request if the lock reports a loss meanwhile.
func (m *mutex) loadsBeforeWork(length time.Duration) {
	acquire, release := m.Lock, m.Unlock
	m.Lock = func(ctx context.Context) error {
		if err := acquire(ctx); err != nil || m.depth > 1 {
			return err
		}
		if sleep(m.hold.lease, length) != nil {
			return errors.Join(lock.ErrNotAcquired, release(ctx))
		}
		return nil
	}
}

// keepsConnectionAlive starts its timer with the first request, as a service does that connects on demand. Its pings
// therefore seem to come from that request's hold.
func keepsConnectionAlive(m *mutex) {
	start := sync.OnceFunc(func() { m.inBackground(4*time.Second, m.sends("ping")) })
	m.beforeAcquire(func(context.Context) error {
		start()
		return nil
	})
}

func keepsAuditTrail(m *mutex) {
	m.afterRelease(func(ctx context.Context) error {
		p := m.Redis.Pipeline()
		p.LPush(ctx, "audit", m.Owner)
		p.LTrim(ctx, "audit", 0, 99)
		_, err := p.Exec(ctx)
		return err
	})
}

func consumesQueue(m *mutex) {
	m.inBackground(time.Second, func(ctx context.Context) error { return m.Redis.BLPop(ctx, 10*time.Second, "mails").Err() })
}

func listensForSettings(m *mutex) {
	m.inBackground(time.Second, func(ctx context.Context) error {
		sub := m.Redis.Subscribe(ctx, "settings:changed")
		defer func() { _ = sub.Close() }()
		for {
			if _, err := sub.ReceiveMessage(ctx); err != nil {
				return err
			}
		}
	})
}

// cachesByOwnClient has no retries, because go-redis draws their pauses without a seed.
func cachesByOwnClient(m *mutex) {
	cache := redis.NewClient(&redis.Options{Addr: m.Redis.Options().Addr, Dialer: m.Redis.Options().Dialer, MaxRetries: -1})
	m.beforeAcquire(func(ctx context.Context) error { return cache.Get(ctx, "cache:price").Err() })
}

func logsTime(m *mutex) {
	logLine := func(context.Context) error {
		_, err := fmt.Fprintln(io.Discard, m.Now(), m.Key)
		return err
	}
	m.beforeAcquire(logLine)
	m.beforeWork(logLine)
	m.afterRelease(logLine)
}

func storesTime(m *mutex) {
	m.afterWork(func(ctx context.Context) error { return m.Redis.Set(ctx, "job:last-run", m.Now().UnixMilli(), 0).Err() })
}
