package kit

import (
	"context"
	"strings"
	"time"
)

// replicated counts a grant only if a replica confirms it in time.
func replicated(patience time.Duration, cleansUp bool) func(*mutex) {
	return func(m *mutex) {
		m.take = func(ctx context.Context, token string) (bool, error) {
			conn := m.Redis.Conn()
			defer func() { _ = conn.Close() }()
			if won, err := conn.SetNX(ctx, m.Key, token, m.Lease).Result(); !won || strings.Contains(conn.Info(ctx, "replication").Val(), "slaves:0") {
				return won, err
			}
			copies, err := conn.Wait(ctx, 1, patience).Result()
			if copies == 0 && cleansUp {
				m.undo(token)
			}
			return copies > 0, err
		}
	}
}

// waitsInScript and waitsInMulti get the answer 1 from a WAIT that does not cover the key.
func waitsInScript(m *mutex) {
	m.take = undoneUnless(m, m.script(when(luaAbsent,
		`redis.call('set', KEYS[1], ARGV[1], 'px', ARGV[2]) if redis.call('wait', 1, 100) == 0 then return 0 end `)))
}

func waitsInMulti(m *mutex) {
	m.take = undoneUnless(m, func(ctx context.Context, token string) (bool, error) {
		tx := m.Redis.TxPipeline()
		won, copies := tx.SetNX(ctx, m.Key, token, m.Lease), tx.Do(ctx, "wait", 1, 100)
		_, err := tx.Exec(ctx)
		return won.Val() && copies.Val() == int64(1), err
	})
}

// undoneUnless removes the key that a try may have written before WAIT answered 0.
func undoneUnless(m *mutex, take step) step {
	return func(ctx context.Context, token string) (bool, error) {
		won, err := take(ctx, token)
		if !won && err == nil {
			_, err = m.free(ctx, token)
		}
		return won, err
	}
}

// asksReplicaIfFree overwrites the key if the replica has none.
func asksReplicaIfFree(m *mutex) {
	m.take = func(ctx context.Context, token string) (bool, error) {
		if keys, err := m.Replica.Exists(ctx, m.Key).Result(); keys > 0 || err != nil {
			return false, err
		}
		err := m.Redis.Set(ctx, m.Key, token, m.Lease).Err()
		return err == nil, err
	}
}

func asksReplicaIfHeld(m *mutex) {
	m.Held = func(ctx context.Context) (bool, error) {
		keys, err := m.Replica.Exists(ctx, m.Key).Result()
		return keys > 0, err
	}
}

// readsReplicaAndForgets reads its service's data in place of a release.
func readsReplicaAndForgets(m *mutex) {
	m.free = func(ctx context.Context, _ string) (bool, error) {
		return true, m.Replica.Exists(ctx, "settings").Err()
	}
}
