package kit

import (
	"context"

	"github.com/lockchaos/simrun/sim/simtest"
)

func keepsClaim(m *mutex) { m.Unlock = func(context.Context) error { return nil } }

func claimsForEver(m *mutex) {
	keepsClaim(m)
	m.take = m.script(when(luaAbsent, m.layout.put))
}

// chargesOnce makes each client charge one order while it holds the lock, unless Redis says that it is paid.
// It marks the order as paid at the release.
func chargesOnce(checksInside bool) func(*mutex) {
	return func(m *mutex) {
		lock, unlock, mark := m.Lock, m.Unlock, m.Key+":paid"
		m.Lock = func(ctx context.Context) error {
			marks, err := m.Redis.Exists(ctx, mark).Result()
			if err == nil {
				err = lock(ctx)
			}
			if err == nil && checksInside {
				marks = m.Redis.Exists(ctx, mark).Val()
			}
			if err == nil && marks == 0 {
				simtest.Shared(m.Env, "order", func(charges *int) {
					if *charges++; *charges > 1 {
						m.Violated("No order is charged twice!", "%d charges", *charges)
					}
				})
			}
			return err
		}
		m.Unlock = func(ctx context.Context) error {
			m.Redis.Set(ctx, mark, 1, 10*m.Lease)
			return unlock(ctx)
		}
	}
}
