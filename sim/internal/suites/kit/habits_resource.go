package kit

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"time"

	"github.com/redis/go-redis/v9"
)

// resourceHabit is the habit of a service that builds its lock's key, and often others, from a resource's name.
type resourceHabit struct {
	lockKey string // a format that takes the resource
	add     func(m *mutex, resource string)
}

var resourceHabits = map[string]resourceHabit{
	"pending-set":     {"l:%s", drainsPendingSet},
	"created-marker":  {"vector_indexing_lock_%s", marksCreated},
	"next-stage":      {"upload_lock_%s", checksNextStage},
	"pending-updates": {"Blocking:{%s}", appliesPendingUpdates},
	"flush-counter":   {"%s:locked", flushesCounter},
	"worker-registry": {"%s", prunesWorkers},
	"usage-pool":      {"%s_cleanup_lock", cleansUsagePool},
	"inner-lock":      {"delete_status_in_progress:%s", takesInnerLock},
	"presence":        {"_presence_%s_mutex", announcesPresence},
	"task-set":        {"%s", tracksSubtasks},
	"stored-session":  {"%s.lock", refreshesSession},
}

func init() {
	for name, habit := range resourceHabits {
		habits[name] = func(m *mutex) {
			resource := m.Key
			m.Key = habit.key(resource)
			habit.add(m, resource)
		}
	}
}

func (h resourceHabit) key(resource string) string { return fmt.Sprintf(h.lockKey, resource) }

// keyAfter returns the lock's key once the habits among the changes have renamed it.
func keyAfter(changes []string, key string) string {
	for _, change := range changes {
		if habit, ok := resourceHabits[change]; ok {
			key = habit.key(key)
		}
		key = keyPrefixes[change] + key
	}
	return key
}

// inOrder runs chores until one fails.
func inOrder(chores ...chore) chore {
	return func(ctx context.Context) error {
		for _, c := range chores {
			if err := c(ctx); err != nil {
				return err
			}
		}
		return nil
	}
}

// addsWithTime scores a member of a sorted set with the client's clock.
func (m *mutex) addsWithTime(key, member string, ahead time.Duration) chore {
	return func(ctx context.Context) error { return m.sends("zadd", key, m.Now().Add(ahead).Unix(), member)(ctx) }
}

// drainsPendingSet keeps its data under the resource's bare name.
func drainsPendingSet(m *mutex, resource string) {
	m.beforeAcquire(m.addsWithTime(resource, "b:k:group:7", 0))
	m.beforeWork(func(ctx context.Context) error {
		pending, err := m.Redis.ZRange(ctx, resource, 0, -1).Result()
		if err != nil || len(pending) == 0 {
			return err
		}
		return m.Redis.ZRem(ctx, resource, pending).Err()
	})
}

// marksCreated writes only if the marker was missing, so the first hold differs from the others.
func marksCreated(m *mutex, resource string) {
	marker, isMissing := "vector_indexing_"+resource, false
	m.beforeWork(func(ctx context.Context) error {
		err := m.Redis.Get(ctx, marker).Err()
		isMissing = errors.Is(err, redis.Nil)
		return unlessNil(err)
	})
	m.afterWork(func(ctx context.Context) error {
		if !isMissing {
			return nil
		}
		return m.Redis.Set(ctx, marker, 1, time.Hour).Err()
	})
}

// checksNextStage reads another lock of the same resource, and looks for work whether it wins or not.
func checksNextStage(m *mutex, resource string) {
	looksForWork := m.sends("exists", "uploads/"+resource)
	m.requires(m.sends("get", "upload_processing_lock_"+resource))
	m.afterRefusal(looksForWork)
	m.beforeWork(looksForWork)
}

// appliesPendingUpdates has a list with the lock's hash tag, which looks like a queue of waiters.
func appliesPendingUpdates(m *mutex, resource string) {
	const batch = 8
	updates := "PendingUpdates:{" + resource + "}"
	m.beforeAcquire(m.sends("rpush", updates, "edit"))
	m.beforeWork(func(ctx context.Context) error {
		p := m.Redis.TxPipeline()
		p.LRange(ctx, updates, 0, batch-1)
		p.LTrim(ctx, updates, batch, -1)
		_, err := p.Exec(ctx)
		return err
	})
	m.afterWork(m.sends("publish", "applied-ops:"+resource, "edit"))
	m.afterRelease(m.sends("llen", updates))
}

const moveCount = `local n = redis.call('get', KEYS[1]) if not n then return 0 end redis.call('del', KEYS[1]) return redis.call('incrby', KEYS[2], n)`

// flushesCounter moves a count to a key without a TTL, which exists only during the work.
func flushesCounter(m *mutex, resource string) {
	flushed := resource + ":flushed"
	m.beforeAcquire(m.sends("incrby", resource, 5))
	m.beforeWork(m.sends("eval", moveCount, 2, resource, flushed))
	m.afterWork(m.sends("del", flushed))
}

// prunesWorkers reports to a key named after the lock's owner. The holder removes the workers that fell silent.
func prunesWorkers(m *mutex, _ string) {
	const registry = "TASKEXE"
	m.requires(inOrder(m.sends("sadd", registry, m.Owner), m.addsWithTime(m.Owner, "alive", 0)))
	m.beforeWork(func(ctx context.Context) error {
		workers, err := m.Redis.SMembers(ctx, registry).Result()
		if err != nil {
			return err
		}
		since := fmt.Sprint(m.Now().Add(-2 * time.Minute).Unix())
		for _, worker := range workers {
			if worker == m.Owner {
				continue
			}
			reports, err := m.Redis.ZCount(ctx, worker, since, "+inf").Result()
			if err == nil && reports == 0 {
				err = inOrder(m.sends("srem", registry, worker), m.sends("del", worker))(ctx)
			}
			if err != nil {
				return err
			}
		}
		return nil
	})
}

// cleansUsagePool rewrites a hash and announces it, at about the pace of a renewal.
func cleansUsagePool(m *mutex, resource string) {
	pool := "webui:" + resource + "_pool"
	m.duringWork(3*time.Second, inOrder(m.sends("hgetall", pool), m.sends("hset", pool, "model", "sessions"), m.sends("publish", "socketio", "usage")))
}

const freeInnerLock = `return redis.call('get', KEYS[1]) == ARGV[1] and redis.call('del', KEYS[1]) or 0`

// takesInnerLock holds a second lock of the same resource for one write.
func takesInnerLock(m *mutex, resource string) {
	inner := "create:" + resource
	m.beforeWork(func(ctx context.Context) error {
		token := rand.Text()
		if won, err := m.Redis.SetNX(ctx, inner, token, 15*time.Minute).Result(); !won {
			return err
		}
		err := m.Redis.Set(ctx, "delete_upon_arrival:7:"+resource, 1, 6*time.Hour).Err()
		return errors.Join(err, m.sends("eval", freeInnerLock, 1, inner, token)(ctx))
	})
}

// announcesPresence lists clients by their expiry, as a semaphore would.
func announcesPresence(m *mutex, resource string) {
	stem := "_presence_" + resource
	m.requires(m.sends("get", stem+"_config"))
	m.beforeWork(inOrder(m.addsWithTime(stem+"_zlist", "7 "+m.Owner, time.Minute), m.sends("hincrby", stem+"_hash", 7, 1)))
	m.afterWork(m.sends("publish", "/presence/"+resource, "entered"))
}

// tracksSubtasks extends a set of random ids during the work, and leaves a marker for those who run the tasks.
func tracksSubtasks(m *mutex, resource string) {
	const week = 7 * 24 * 3600
	tasks, marker := "connectorpruning_taskset_"+resource, "connectorpruning_fence_"+resource
	addsTask := func(ctx context.Context) error { return m.Redis.SAdd(ctx, tasks, rand.Text()).Err() }
	m.beforeWork(inOrder(m.sends("del", tasks), m.sends("set", marker, "started", "ex", week), m.sends("sadd", "active_fences", marker)))
	m.duringWork(2*time.Second, inOrder(addsTask, m.sends("expire", tasks, week)))
}

// refreshesSession keeps its data under the resource's bare name. As a lock's key would, that has a TTL and a random
// value, and each request asks for it.
func refreshesSession(m *mutex, resource string) {
	save := func(ctx context.Context) error { return m.Redis.Set(ctx, resource, rand.Text(), 24*time.Hour).Err() }
	m.beforeAcquire(func(ctx context.Context) error {
		if err := m.Redis.Get(ctx, resource).Err(); !errors.Is(err, redis.Nil) {
			return err
		}
		return save(ctx)
	})
	m.beforeWork(m.sends("get", resource))
	m.afterWork(save)
}
