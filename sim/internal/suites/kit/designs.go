package kit

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/lockchaos/simrun/sim/simtest"
)

// design makes another kind of lock of a mutex.
type design struct {
	plant    func(*mutex)
	permits  int
	claim    bool
	mistakes []string // the others assume a mutex
}

// Designs lists the sound styles that are no mutex. They take habits and mistakes, but are no columns of the matrix.
var Designs = []Style{
	{Name: "permits", Commands: scripts, Renewal: never, Waiter: backsOff, design: &design{
		plant: inSortedSet(luaAdmit), permits: 2, mistakes: []string{"fails-open", "plain-delete", "constant-token"},
	}},
	{Name: "tick", Commands: scripts, Renewal: never, Waiter: backsOff, design: &design{
		plant: func(m *mutex) { claimTicks(m, 4*m.Lease) }, claim: true, mistakes: []string{"fails-open", "check-then-set", "no-expiry"},
	}},
	{Name: "leader", Commands: scripts, Renewal: never, Waiter: backsOff, design: &design{
		plant: leadOnEachTick, claim: true, mistakes: []string{"fails-open", "check-then-extend", "extends-any-key", "no-expiry"},
	}},
}

const (
	luaFraction = ` + math.floor(t[2] / 1000)`
	luaAdmit    = `local t = redis.call('time') local now = t[1] * 1000` + luaFraction + `
redis.call('zremrangebyscore', KEYS[1], '-inf', now)
if redis.call('zcard', KEYS[1]) >= 2 and not redis.call('zscore', KEYS[1], ARGV[1]) then return 0 end
redis.call('zadd', KEYS[1], now + ARGV[2], ARGV[1]) ` + luaExpire + `return 1`
)

// inSortedSet makes a semaphore whose scores are the ends of its permits.
func inSortedSet(admit string) func(*mutex) {
	return func(m *mutex) {
		m.take, m.free, m.Held = m.script(admit), m.script(`return redis.call('zrem', KEYS[1], ARGV[1])`), nil
	}
}

func keepKey(m *mutex) {
	m.free = func(context.Context, string) (bool, error) { return true, nil }
}

// claimTicks names the key after the nearest multiple of a period.
func claimTicks(m *mutex, period time.Duration) {
	keepKey(m)
	m.Held = nil
	m.Lock = func(ctx context.Context) error {
		m.tick = fmt.Sprint(":", m.Now().Round(period).Unix())
		return m.lock(ctx)
	}
}

// leadOnEachTick becomes the leader if there is none, and then extends its term if it is the leader.
// It never resigns, so a lost reply shows the minor defect acquire-leaves-key.
func leadOnEachTick(m *mutex) {
	keepKey(m)
	node := m.newToken()
	m.newToken = func() string { return node }
	m.take = func(ctx context.Context, token string) (bool, error) {
		if err := m.Redis.SetNX(ctx, m.Key, token, m.Lease).Err(); err != nil {
			return false, err
		}
		return m.extend(context.WithoutCancel(ctx), token) // it may have the key, and never gives that back
	}
}

func dropReleaseError(m *mutex) {
	m.Unlock = func(ctx context.Context) error {
		_ = m.unlock(ctx)
		return nil
	}
}

// takeTwoKeys waits for one key after the other. Unless they are sorted, each acquire draws its order.
func takeTwoKeys(sorted bool) func(*mutex) {
	return func(m *mutex) {
		a, b := m.Env, m.Env
		a.Key, b.Key = m.Key+":a", m.Key+":b"
		first, second := styleNamed("plain").build(a, asHandler), styleNamed("plain").build(b, asHandler)
		m.Methods = simtest.Methods{Do: func(ctx context.Context, w work) error {
			if one, other := m.around(time.Second), m.around(time.Second); !sorted && one < other {
				first, second = second, first
			}
			return first.Do(ctx, func(context.Context) error { return second.Do(ctx, w) })
		}}
	}
}

func designLocks() map[string]simtest.Strategy {
	service := simtest.Strategy{Lease: 10 * time.Second, MaxWork: 2 * time.Second}
	permitsWith := func(old, replacement string) simtest.Strategy {
		admit := strings.ReplaceAll(strings.ReplaceAll(luaAdmit, old, replacement), "ARGV[2]", "10000")
		return styleNamed("permits").with(service, inSortedSet(admit), keepsItSimple, dropReleaseError)
	}
	return map[string]simtest.Strategy{
		"permits/mute-release":  permitsWith("", ""),
		"permits/shared-ttl":    styleNamed("permits").with(service, inSortedSet(strings.Replace(luaAdmit, "now + ARGV[2]", "2 * now", 1))),
		"permits/whole-seconds": permitsWith(luaFraction, ""),
		"permits/for-7s":        permitsWith("ARGV[2]", "7000"),
		"permits/for-3s":        permitsWith("ARGV[2]", "3000"),
		"permits/first-ttl":     permitsWith(luaExpire, `redis.call('pexpire', KEYS[1], ARGV[2], 'NX') `),
		"tick/by-the-second":    styleNamed("tick").with(simtest.Strategy{}, func(m *mutex) { claimTicks(m, time.Second) }),
		"two-keys/sorted":       styleNamed("plain").with(service, takeTwoKeys(true)),
		"two-keys/any-order":    styleNamed("plain").with(service, takeTwoKeys(false)),
	}
}
