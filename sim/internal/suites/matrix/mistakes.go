package main

import (
	"context"
	"fmt"
	"time"

	"github.com/redis/go-redis/v9"
)

// mistake is a well-known way to break a lock.
type mistake struct {
	name, summary string
	// fits lists the properties and findings that point at this mistake. It follows from the
	// mistake alone: never add one because a run showed it.
	fits string
	// defects lists the defects whose repair undoes the mistake, or a part of it. A lock with this
	// mistake already has every other repair.
	defects string
	// likely lists the scenarios to try first. It saves time and changes no outcome.
	likely string
	// needs reports whether the mistake can exist in a style; nil: in all.
	needs func(style) bool
	plant func(*mutex)
}

// none leaves a style sound.
var none = mistake{name: "none", summary: "the sound lock", plant: func(*mutex) {}}

// Properties that fit several mistakes.
const (
	twoHolders = "overlap no-lease foreign-release"
	outstays   = "overlap late-notice stale-write lost-update" // the holder works on after its lease
)

func renews(s style) bool  { return s.renewal != never }
func listens(s style) bool { return s.waiter == subscribes }
func fences(s style) bool  { return s.fenced }

// Steps that several mistakes share. None checks whose key it is.

func (m *mutex) del(ctx context.Context, _ string) (bool, error) {
	n, err := m.Redis.Del(ctx, m.Key).Result()
	return n == 1, err
}

func (m *mutex) pexpire(ctx context.Context, _ string) (bool, error) {
	return m.Redis.PExpire(ctx, m.Key, m.Lease).Result()
}

func (m *mutex) overwrite() step { return m.script(m.layout.put + luaExpire + "return 1") }

// regardless reports true whatever Redis answers to the step.
func regardless(s step) step {
	return func(ctx context.Context, token string) (bool, error) {
		_, err := s(ctx, token)
		return err == nil, err
	}
}

// hopeful treats an error of the step as success.
func hopeful(s step) step {
	return func(ctx context.Context, token string) (bool, error) {
		ok, err := s(ctx, token)
		if err != nil && ctx.Err() == nil {
			return true, nil
		}
		return ok, err
	}
}

func now(time.Time) time.Time { return time.Now() }

// luaExpireEarly gives the lease in seconds to a command that takes milliseconds.
const luaExpireEarly = `redis.call('pexpire', KEYS[1], math.ceil(ARGV[2] / 1000)) `

var mistakes = []mistake{
	none,

	// Acquiring.
	{
		name: "check-then-set", summary: "checks that the key is absent, then sets it",
		defects: "non-atomic-acquire",
		fits:    twoHolders, likely: "thundering-herd flash-sale",
		plant: func(m *mutex) { m.take = both(either(m.absent, m.owns), m.overwrite()) },
	},
	{
		name: "set-then-expire", summary: "sets the key, then its expiry",
		defects: "no-expiry",
		fits:    "stuck leak", likely: "crash-between-commands",
		plant: func(m *mutex) { m.take = both(m.script(when(m.layout.available(), m.layout.put)), m.extend) },
	},
	{
		name: "no-expiry", summary: "takes the key without an expiry",
		defects: "no-expiry",
		fits:    "stuck leak", likely: "crash-between-commands",
		plant: func(m *mutex) { m.take = m.script(when(m.layout.available(), m.layout.put)) },
	},
	{
		name: "waiter-extends", summary: "sets the expiry after a failed try, too",
		defects: "waiter-renews-key",
		fits:    "zombie foreign-renewal stuck", likely: "crash",
		plant: func(m *mutex) { m.take = either(m.take, m.script(luaExpire+"return 0")) },
	},
	{
		name: "lease-too-long", summary: "gives milliseconds where Redis takes seconds",
		defects: "long-lease",
		fits:    "stuck", likely: "crash-between-commands",
		plant: func(m *mutex) {
			m.take = m.script(when(m.layout.available(), m.layout.put+`redis.call('expire', KEYS[1], ARGV[2]) `))
		},
	},
	{
		name: "lease-too-short", summary: "gives seconds where Redis takes milliseconds",
		defects: "short-lease",
		fits:    outstays, likely: "cancelled-release",
		plant: func(m *mutex) { m.take = m.script(when(m.layout.available(), m.layout.put+luaExpireEarly)) },
	},
	{
		name: "fails-open", summary: "enters when Redis answers with an error",
		defects: "fails-open",
		fits:    twoHolders, likely: "failed-acquire refused-release redis-restart-kept",
		plant: func(m *mutex) { m.take, m.draw = hopeful(m.take), hopeful(m.draw) },
	},
	{
		name: "enters-on-timeout", summary: "enters when its wait is over",
		defects: "enters-without-grant fails-open",
		fits:    twoHolders, likely: "failed-acquire cancelled-acquire",
		plant: func(m *mutex) {
			m.Lock = func(ctx context.Context) error {
				err := m.lock(ctx)
				if err != nil && ctx.Err() != nil {
					m.enter(m.newToken(), time.Now())
					return nil
				}
				return err
			}
		},
	},
	{
		name: "deletes-on-timeout", summary: "deletes the key when it fails to get the lock",
		defects: "waiter-deletes-key",
		fits:    "foreign-release", likely: "failed-acquire cancelled-acquire",
		plant: func(m *mutex) {
			m.Lock = func(ctx context.Context) error {
				err := m.lock(ctx)
				if err != nil {
					_, _ = m.del(context.WithoutCancel(ctx), "")
				}
				return err
			}
		},
	},
	{
		name: "steals", summary: "deletes the key after it has waited for one lease",
		defects: "waiter-deletes-key",
		fits:    "foreign-release", likely: "overrun",
		plant: func(m *mutex) {
			wait := m.wait
			m.wait = func(ctx context.Context, try attempt) error {
				began := time.Now()
				return wait(ctx, func() (bool, error) {
					if time.Since(began) > m.Lease {
						_, _ = m.del(ctx, "")
					}
					return try()
				})
			}
		},
	},
	{
		name: "no-undo", summary: "forgets a try whose answer never came",
		defects: "acquire-leaves-key",
		fits:    "orphan", likely: "cancelled-acquire",
		plant: func(m *mutex) { m.undo = func(string) {} },
	},
	{
		name: "own-token-unknown", summary: "waits for its own key when a try is sent twice",
		defects: "acquire-not-idempotent",
		fits:    "orphan", likely: "reply-lost",
		plant: func(m *mutex) { m.take = m.script(when(luaAbsent, m.layout.put+luaExpire)) },
	},
	{
		name: "trusts-late-grant", summary: "counts the lease from the answer to its try",
		defects: "late-grant-trusted lease-counted-from-reply",
		fits:    outstays, likely: "late-grant slow-grant",
		plant: func(m *mutex) { m.grantedAt = now },
	},
	{
		name: "constant-token", summary: "uses the same token in every client",
		defects: "shared-token reused-token",
		fits:    twoHolders, likely: "cancelled-release",
		plant: func(m *mutex) { m.newToken = func() string { return "locked" } },
	},
	{
		name: "clock-token", summary: "uses the time in milliseconds as its token",
		defects: "shared-token reused-token",
		fits:    twoHolders, likely: "thundering-herd flash-sale",
		plant: func(m *mutex) { m.newToken = func() string { return fmt.Sprint("t", time.Now().UnixMilli()) } },
	},
	{
		name: "late-fence", summary: "draws the fencing token without checking that it still holds the key",
		defects: "late-fence late-grant-trusted lease-counted-from-reply",
		fits:    "old-fence stale-write lost-update", likely: "late-grant", needs: fences,
		plant: func(m *mutex) {
			m.grantedAt = now // the token is meant to make this check needless
			m.draw = func(ctx context.Context, _ string) (_ bool, err error) {
				m.fence, err = m.Redis.Incr(ctx, fenceKey(m.Key)).Result()
				return err == nil, err
			}
		},
	},
	{
		name: "fence-expires", summary: "lets the counter of fencing tokens expire",
		defects: "fence-repeats",
		fits:    "old-fence", likely: "expiry", needs: fences,
		plant: func(m *mutex) {
			m.draw = both(m.draw, func(ctx context.Context, _ string) (bool, error) {
				return m.Redis.PExpire(ctx, fenceKey(m.Key), m.Lease).Result()
			})
		},
	},

	// Waiting.
	{
		name: "endless-backoff", summary: "doubles its pause without a limit",
		defects: "long-backoff",
		fits:    "stuck", likely: "crash", needs: func(s style) bool { return s.waiter == polls || s.waiter == backsOff },
		plant: func(m *mutex) { m.longestNap, m.wait = time.Hour, m.backOff },
	},
	{
		name: "ignores-context", summary: "waits on after its context has ended",
		defects: "ignores-context",
		fits:    "blocked", likely: "two-keys",
		plant: func(m *mutex) {
			m.Lock = func(ctx context.Context) error { return m.lock(context.WithoutCancel(ctx)) }
		},
	},
	{
		name: "missed-wakeup", summary: "subscribes after its try, and sleeps for a lease without trying again",
		defects: "missed-wakeup",
		fits:    "stuck", likely: "late-subscription missed-wakeup", needs: listens,
		plant: func(m *mutex) {
			m.listen = func(ctx context.Context, sub *redis.PubSub) error {
				message, err := receive(ctx, sub, m.Lease)
				if _, confirmed := message.(*redis.Subscription); confirmed {
					_, err = receive(ctx, sub, m.Lease)
				}
				return err
			}
		},
	},
	{
		name: "only-listens", summary: "waits for a message, which a dead holder never sends",
		defects: "missed-wakeup",
		fits:    "stuck", likely: "crash", needs: listens,
		plant: func(m *mutex) {
			m.listen = func(ctx context.Context, sub *redis.PubSub) error {
				_, err := receive(ctx, sub, time.Hour)
				return err
			}
		},
	},
	{
		name: "only-blocks", summary: "blocks for minutes on a list, to which a dead holder never pushes",
		defects: "missed-wakeup",
		fits:    "stuck", likely: "crash", needs: func(s style) bool { return s.waiter == blocks },
		plant: func(m *mutex) { m.longestNap = 2 * time.Minute },
	},
	{
		name: "keeps-subscription", summary: "never closes a subscription",
		defects: "subscription-leak",
		fits:    "leak", likely: "cancelled-release", needs: listens,
		plant: func(m *mutex) { m.unsubscribe = func(*redis.PubSub) error { return nil } },
	},

	// Renewing.
	{
		name: "extends-any-key", summary: "renews by a bare PEXPIRE",
		defects: "unchecked-renewal",
		fits:    "foreign-renewal stale-write lost-update", likely: "eviction check-then-extend", needs: renews,
		plant: func(m *mutex) { m.extend = m.pexpire },
	},
	{
		name: "check-then-extend", summary: "checks the token, then renews by PEXPIRE",
		defects: "check-then-extend",
		fits:    "foreign-renewal zombie", likely: "check-then-extend", needs: renews,
		plant: func(m *mutex) { m.extend = both(m.owns, m.pexpire) },
	},
	{
		name: "renews-by-set", summary: "renews by setting the key again",
		defects: "unchecked-renewal renewal-retakes-key",
		fits:    "foreign-release", likely: "eviction clock-jump", needs: renews,
		plant: func(m *mutex) { m.extend = m.overwrite() },
	},
	{
		name: "resurrects", summary: "takes the key again when a renewal finds none",
		defects: "renewal-retakes-key",
		fits:    "stale-write lost-update ignored-loss late-notice orphan", likely: "resurrect-evicted resurrect", needs: renews,
		plant: func(m *mutex) { m.extend = m.take },
	},
	{
		name: "renewal-unread", summary: "does not read the answer to a renewal",
		defects: "renewal-result-ignored",
		fits:    "ignored-loss stale-write lost-update", likely: "eviction resurrect-evicted", needs: renews,
		plant: func(m *mutex) { m.extend = regardless(m.extend) },
	},
	{
		name: "error-renews", summary: "counts a renewal that failed as done",
		defects: "no-deadline renewal-stops",
		fits:    outstays, likely: "last-moment", needs: renews,
		plant: func(m *mutex) { m.extend = hopeful(m.extend) },
	},
	{
		name: "error-ends-renewals", summary: "stops renewing at the first error, and tells nobody",
		defects: "renewal-stops no-deadline",
		fits:    outstays, likely: "renewal-fails-once partition", needs: renews,
		plant: func(m *mutex) { m.renewalFailed = (*hold).end },
	},
	{
		name: "error-aborts", summary: "gives the work up at the first error of a renewal",
		defects: "gives-up-early",
		fits:    "aborted", likely: "renewal-fails-once", needs: renews,
		plant: func(m *mutex) { m.renewalFailed = func(h *hold) { h.lose() } },
	},
	{
		name: "renews-under-acquire", summary: "renews under the context of the acquire, which ends",
		defects: "renewal-under-acquire-context",
		fits:    outstays, likely: "overrun", needs: renews,
		plant: func(m *mutex) {
			m.Lock = func(ctx context.Context) error {
				err := m.lock(ctx)
				if err == nil {
					context.AfterFunc(ctx, m.hold.end)
				}
				return err
			}
		},
	},
	{
		name: "renewal-too-short", summary: "renews in seconds where Redis takes milliseconds",
		defects: "short-lease",
		fits:    outstays, likely: "expiry", needs: renews,
		plant: func(m *mutex) { m.extend = m.script(when(m.layout.mine, luaExpireEarly)) },
	},
	{
		name: "renewal-drops-expiry", summary: "renews by a write that removes the expiry",
		defects: "renewal-drops-expiry",
		fits:    "stuck leak", likely: "crash-after-renewal crash", needs: renews,
		plant: func(m *mutex) { m.extend = m.script(when(m.layout.mine, m.layout.put)) },
	},
	{
		name: "trusts-late-renewal", summary: "counts the lease from the answer to a renewal",
		defects: "lease-counted-from-reply",
		fits:    outstays, likely: "slow-replies", needs: renews,
		plant: func(m *mutex) { m.renewedAt = now },
	},

	// Holding.
	{
		name: "no-own-clock", summary: "trusts its lease until Redis says that it is over",
		defects: "no-deadline late-grant-trusted loss-not-reported no-renewal",
		fits:    outstays, likely: "last-moment",
		plant: func(m *mutex) { m.margin = -24 * time.Hour },
	},
	{
		name: "no-margin", summary: "tells its holder only at the very end of the lease",
		defects: "no-margin",
		fits:    "overlap", likely: "last-moment partition",
		plant: func(m *mutex) { m.margin = 0 },
	},
	{
		name: "never-tells", summary: "has no way to tell its holder of a loss",
		defects: "loss-not-reported no-renewal",
		fits:    outstays + " ignored-loss", likely: "last-moment",
		plant: func(m *mutex) { m.Lost, m.Held = nil, nil },
	},
	{
		name: "held-if-present", summary: `answers "still held?" by whether the key exists`,
		defects: "unchecked-held",
		fits:    "false-hold stale-write lost-update", likely: "still-held",
		plant: func(m *mutex) {
			m.Held = func(ctx context.Context) (bool, error) {
				absent, err := m.absent(ctx, "")
				return !absent, err
			}
		},
	},
	{
		name: "held-from-memory", summary: `answers "still held?" without asking Redis`,
		defects: "unchecked-held",
		fits:    "false-hold stale-write lost-update", likely: "still-held",
		plant: func(m *mutex) { m.Held = func(context.Context) (bool, error) { return m.depth > 0, nil } },
	},

	// Releasing.
	{
		name: "plain-delete", summary: "releases by a bare DEL",
		defects: "unchecked-release waiter-deletes-key",
		fits:    "foreign-release", likely: "failover eviction",
		plant: func(m *mutex) { m.free = m.del },
	},
	{
		name: "check-then-delete", summary: "checks the token, then releases by DEL",
		defects: "check-then-delete",
		fits:    "foreign-release", likely: "check-then-delete",
		plant: func(m *mutex) { m.free = both(m.owns, m.del) },
	},
	{
		name: "deletes-by-clock", summary: "releases by DEL unless it knows of a loss",
		defects: "unchecked-release",
		fits:    "foreign-release", likely: "failover check-then-delete",
		plant: func(m *mutex) {
			free := m.free
			m.free = func(ctx context.Context, token string) (bool, error) {
				if m.hold == nil || m.hold.token != token || m.hold.lease.Err() != nil {
					return free(ctx, token)
				}
				return m.del(ctx, token)
			}
		},
	},
	{
		name: "releases-under-work", summary: "releases under the context of the work, which may have ended",
		defects: "release-under-ended-context",
		fits:    "orphan", likely: "cancelled-release",
		plant: func(m *mutex) {
			m.release = both(func(ctx context.Context, _ string) (bool, error) { return true, ctx.Err() }, m.insist)
		},
	},
	{
		name: "releases-once", summary: "forgets a release that Redis refused",
		defects: "release-not-retried acquire-leaves-key",
		fits:    "orphan", likely: "refused-release",
		plant: func(m *mutex) {
			m.release = func(ctx context.Context, token string) (bool, error) {
				return m.free(context.WithoutCancel(ctx), token)
			}
		},
	},
	{
		name: "release-unread", summary: "reports success when a release finds the key gone",
		defects: "release-hides-loss",
		fits:    "false-release", likely: "pause-before-write failover",
		plant: func(m *mutex) { m.release = regardless(m.insist) },
	},
	{
		name: "renews-after-release", summary: "leaves its renewals running after the release",
		defects: "renews-after-release goroutine-leak",
		fits:    "leak zombie", likely: "cancelled-release", needs: renews,
		plant: func(m *mutex) {
			m.Unlock = func(ctx context.Context) error {
				go func(token string) {
					for range time.Tick(m.every) {
						_, _ = m.extend(context.Background(), token)
					}
				}(m.hold.token)
				return m.unlock(ctx)
			}
		},
	},
	{
		name: "script-loaded-once", summary: "calls its release script by a digest that Redis may forget",
		defects: "script-not-reloaded",
		fits:    "orphan stuck", likely: "scripts-lost", needs: func(s style) bool { return s.commands != transactions },
		plant: func(m *mutex) {
			digest := ""
			m.free = func(ctx context.Context, token string) (_ bool, err error) {
				if digest == "" {
					if digest, err = m.Redis.ScriptLoad(ctx, when(m.layout.mine, luaDelete)).Result(); err != nil {
						return false, err
					}
				}
				return m.Redis.EvalSha(ctx, digest, []string{m.Key}, token).Bool()
			}
		},
	},
	{
		name: "inner-release-frees", summary: "frees the key at the first release of several entries",
		defects: "early-release",
		fits:    outstays, likely: "reentrant", needs: func(s style) bool { return s.reentrant },
		plant: func(m *mutex) {
			m.Unlock = func(ctx context.Context) error {
				m.depth = 1
				return m.unlock(ctx)
			}
		},
	},
}
