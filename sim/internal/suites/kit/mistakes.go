package kit

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/redis/go-redis/v9"
)

// Mistake is a well-known way to break a lock.
type Mistake struct {
	Name, Summary string
	// Fits lists the properties and findings that point at this mistake. It follows from the
	// mistake alone: never add one because a run showed it.
	Fits string
	// Defects lists the defects whose repair undoes the mistake, or a part of it. A lock with this
	// mistake already has every other repair.
	Defects string
	// Likely lists the scenarios to try first. It saves time and changes no outcome.
	Likely string
	// needs reports whether the mistake can exist in a style; nil: in all.
	needs func(Style) bool
	plant func(*mutex)
}

// CanOccurIn reports whether a lock of the style can have the mistake.
func (m Mistake) CanOccurIn(s Style) bool {
	if s.design != nil {
		return m.Name == None.Name || slices.Contains(s.design.mistakes, m.Name)
	}
	return m.needs == nil || m.needs(s)
}

// None leaves a style sound.
var None = Mistake{Name: "none", Summary: "the sound lock", plant: func(*mutex) {}}

// Properties that fit several mistakes.
const (
	twoHolders = "overlap no-lease foreign-release"
	outstays   = "overlap late-notice stale-write lost-update" // the holder works on after its lease
)

func listens(s Style) bool { return s.Waiter == subscribes }
func fences(s Style) bool  { return s.Fenced }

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

// Mistakes lists the rows of the matrix.
var Mistakes = []Mistake{
	None,

	// Acquiring.
	{
		Name: "check-then-set", Summary: "checks that the key is absent, then sets it",
		Defects: "non-atomic-acquire",
		Fits:    twoHolders, Likely: "thundering-herd flash-sale",
		plant: func(m *mutex) { m.take = both(either(m.absent, m.owns), m.overwrite()) },
	},
	{
		Name: "set-then-expire", Summary: "sets the key, then its expiry",
		Defects: "no-expiry",
		Fits:    "stuck leak", Likely: "crash-between-commands",
		plant: func(m *mutex) { m.take = both(m.script(when(m.layout.available(), m.layout.put)), m.extend) },
	},
	{
		Name: "no-expiry", Summary: "takes the key without an expiry",
		Defects: "no-expiry",
		Fits:    "stuck leak", Likely: "crash-between-commands",
		plant: func(m *mutex) { m.take = m.script(when(m.layout.available(), m.layout.put)) },
	},
	{
		Name: "waiter-extends", Summary: "sets the expiry after a failed try, too",
		Defects: "waiter-renews-key",
		Fits:    "zombie foreign-renewal stuck", Likely: "crash",
		plant: func(m *mutex) { m.take = either(m.take, m.script(luaExpire+"return 0")) },
	},
	{
		Name: "lease-too-long", Summary: "gives milliseconds where Redis takes seconds",
		Defects: "long-lease",
		Fits:    "stuck", Likely: "crash-between-commands",
		plant: func(m *mutex) {
			m.take = m.script(when(m.layout.available(), m.layout.put+`redis.call('expire', KEYS[1], ARGV[2]) `))
		},
	},
	{
		Name: "lease-too-short", Summary: "gives seconds where Redis takes milliseconds",
		Defects: "short-lease",
		Fits:    outstays, Likely: "cancelled-release",
		plant: func(m *mutex) { m.take = m.script(when(m.layout.available(), m.layout.put+luaExpireEarly)) },
	},
	{
		Name: "fails-open", Summary: "enters when Redis answers with an error",
		Defects: "fails-open",
		Fits:    twoHolders, Likely: "failed-acquire refused-release redis-restart-kept",
		plant: func(m *mutex) { m.take, m.draw = hopeful(m.take), hopeful(m.draw) },
	},
	{
		Name: "enters-on-timeout", Summary: "enters when its wait is over",
		Defects: "enters-without-grant fails-open",
		Fits:    twoHolders, Likely: "failed-acquire cancelled-acquire",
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
		Name: "deletes-on-timeout", Summary: "deletes the key when it fails to get the lock",
		Defects: "waiter-deletes-key",
		Fits:    "foreign-release", Likely: "failed-acquire cancelled-acquire",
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
		Name: "steals", Summary: "deletes the key after it has waited for one lease",
		Defects: "waiter-deletes-key",
		Fits:    "foreign-release", Likely: "overrun",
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
		Name: "no-undo", Summary: "forgets a try whose answer never came",
		Defects: "acquire-leaves-key",
		Fits:    "orphan", Likely: "cancelled-acquire",
		plant: func(m *mutex) { m.undo = func(string) {} },
	},
	{
		Name: "own-token-unknown", Summary: "waits for its own key when a try is sent twice",
		Defects: "acquire-not-idempotent",
		Fits:    "orphan", Likely: "reply-lost",
		plant: func(m *mutex) { m.take = m.script(when(luaAbsent, m.layout.put+luaExpire)) },
	},
	{
		Name: "trusts-late-grant", Summary: "counts the lease from the answer to its try",
		Defects: "late-grant-trusted lease-counted-from-reply",
		Fits:    outstays, Likely: "late-grant slow-grant",
		plant: func(m *mutex) { m.grantedAt = now },
	},
	{
		Name: "constant-token", Summary: "uses the same token in every client",
		Defects: "shared-token reused-token",
		Fits:    twoHolders, Likely: "cancelled-release",
		plant: func(m *mutex) { m.newToken = func() string { return "locked" } },
	},
	{
		Name: "clock-token", Summary: "uses the time in milliseconds as its token",
		Defects: "shared-token reused-token",
		Fits:    twoHolders, Likely: "thundering-herd flash-sale",
		plant: func(m *mutex) { m.newToken = func() string { return fmt.Sprint("t", time.Now().UnixMilli()) } },
	},
	{
		Name: "late-fence", Summary: "draws the fencing token without checking that it still holds the key",
		Defects: "late-fence late-grant-trusted lease-counted-from-reply",
		Fits:    "old-fence stale-write lost-update", Likely: "late-grant", needs: fences,
		plant: func(m *mutex) {
			m.grantedAt = now // the token is meant to make this check needless
			m.draw = func(ctx context.Context, _ string) (_ bool, err error) {
				m.fence, err = m.Redis.Incr(ctx, fenceKey(m.Key)).Result()
				return err == nil, err
			}
		},
	},
	{
		Name: "fence-expires", Summary: "lets the counter of fencing tokens expire",
		Defects: "fence-repeats",
		Fits:    "old-fence", Likely: "expiry", needs: fences,
		plant: func(m *mutex) {
			m.draw = both(m.draw, func(ctx context.Context, _ string) (bool, error) {
				return m.Redis.PExpire(ctx, fenceKey(m.Key), m.Lease).Result()
			})
		},
	},

	// Waiting.
	{
		Name: "endless-backoff", Summary: "doubles its pause without a limit",
		Defects: "long-backoff",
		Fits:    "stuck", Likely: "crash", needs: func(s Style) bool { return s.Waiter == polls || s.Waiter == backsOff },
		plant: func(m *mutex) { m.longestNap, m.wait = time.Hour, m.backOff },
	},
	{
		Name: "ignores-context", Summary: "waits on after its context has ended",
		Defects: "ignores-context",
		Fits:    "blocked", Likely: "two-keys",
		plant: func(m *mutex) {
			m.Lock = func(ctx context.Context) error { return m.lock(context.WithoutCancel(ctx)) }
		},
	},
	{
		Name: "missed-wakeup", Summary: "subscribes after its try, and sleeps for a lease without trying again",
		Defects: "missed-wakeup",
		Fits:    "stuck", Likely: "late-subscription missed-wakeup", needs: listens,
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
		Name: "only-listens", Summary: "waits for a message, which a dead holder never sends",
		Defects: "missed-wakeup",
		Fits:    "stuck", Likely: "crash", needs: listens,
		plant: func(m *mutex) {
			m.listen = func(ctx context.Context, sub *redis.PubSub) error {
				_, err := receive(ctx, sub, time.Hour)
				return err
			}
		},
	},
	{
		Name: "only-blocks", Summary: "blocks for minutes on a list, to which a dead holder never pushes",
		Defects: "missed-wakeup",
		Fits:    "stuck", Likely: "crash", needs: func(s Style) bool { return s.Waiter == blocks },
		plant: func(m *mutex) { m.longestNap = 2 * time.Minute },
	},
	{
		Name: "keeps-subscription", Summary: "never closes a subscription",
		Defects: "subscription-leak",
		Fits:    "leak", Likely: "cancelled-release", needs: listens,
		plant: func(m *mutex) { m.unsubscribe = func(*redis.PubSub) error { return nil } },
	},

	// Renewing.
	{
		Name: "extends-any-key", Summary: "renews by a bare PEXPIRE",
		Defects: "unchecked-renewal",
		Fits:    "foreign-renewal stale-write lost-update", Likely: "eviction check-then-extend", needs: Style.Renews,
		plant: func(m *mutex) { m.extend = m.pexpire },
	},
	{
		Name: "check-then-extend", Summary: "checks the token, then renews by PEXPIRE",
		Defects: "check-then-extend",
		Fits:    "foreign-renewal zombie", Likely: "check-then-extend", needs: Style.Renews,
		plant: func(m *mutex) { m.extend = both(m.owns, m.pexpire) },
	},
	{
		Name: "renews-by-set", Summary: "renews by setting the key again",
		Defects: "unchecked-renewal renewal-retakes-key",
		Fits:    "foreign-release", Likely: "eviction clock-jump", needs: Style.Renews,
		plant: func(m *mutex) { m.extend = m.overwrite() },
	},
	{
		Name: "resurrects", Summary: "takes the key again when a renewal finds none",
		Defects: "renewal-retakes-key",
		Fits:    "stale-write lost-update ignored-loss late-notice orphan", Likely: "resurrect-evicted resurrect", needs: Style.Renews,
		plant: func(m *mutex) { m.extend = m.take },
	},
	{
		Name: "renewal-unread", Summary: "does not read the answer to a renewal",
		Defects: "renewal-result-ignored",
		Fits:    "ignored-loss stale-write lost-update", Likely: "eviction resurrect-evicted", needs: Style.Renews,
		plant: func(m *mutex) { m.extend = regardless(m.extend) },
	},
	{
		Name: "error-renews", Summary: "counts a renewal that failed as done",
		Defects: "no-deadline renewal-stops",
		Fits:    outstays, Likely: "last-moment", needs: Style.Renews,
		plant: func(m *mutex) { m.extend = hopeful(m.extend) },
	},
	{
		Name: "error-ends-renewals", Summary: "stops renewing at the first error, and tells nobody",
		Defects: "renewal-stops no-deadline",
		Fits:    outstays, Likely: "renewal-fails-once partition", needs: Style.Renews,
		plant: func(m *mutex) { m.renewalFailed = (*hold).end },
	},
	{
		Name: "error-aborts", Summary: "gives the work up at the first error of a renewal",
		Defects: "gives-up-early",
		Fits:    "aborted", Likely: "renewal-fails-once", needs: Style.Renews,
		plant: func(m *mutex) { m.renewalFailed = func(h *hold) { h.lose() } },
	},
	{
		Name: "renews-under-acquire", Summary: "renews under the context of the acquire, which ends",
		Defects: "renewal-under-acquire-context",
		Fits:    outstays, Likely: "overrun", needs: Style.Renews,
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
		Name: "renewal-too-short", Summary: "renews in seconds where Redis takes milliseconds",
		Defects: "short-lease",
		Fits:    outstays, Likely: "expiry", needs: Style.Renews,
		plant: func(m *mutex) { m.extend = m.script(when(m.layout.mine, luaExpireEarly)) },
	},
	{
		Name: "renewal-drops-expiry", Summary: "renews by a write that removes the expiry",
		Defects: "renewal-drops-expiry",
		Fits:    "stuck leak", Likely: "crash-after-renewal crash", needs: Style.Renews,
		plant: func(m *mutex) { m.extend = m.script(when(m.layout.mine, m.layout.put)) },
	},
	{
		Name: "trusts-late-renewal", Summary: "counts the lease from the answer to a renewal",
		Defects: "lease-counted-from-reply",
		Fits:    outstays, Likely: "slow-replies", needs: Style.Renews,
		plant: func(m *mutex) { m.renewedAt = now },
	},

	// Holding.
	{
		Name: "no-own-clock", Summary: "trusts its lease until Redis says that it is over",
		Defects: "no-deadline late-grant-trusted loss-not-reported no-renewal",
		Fits:    outstays, Likely: "last-moment",
		plant: func(m *mutex) { m.margin = -24 * time.Hour },
	},
	{
		Name: "no-margin", Summary: "tells its holder only at the very end of the lease",
		Defects: "no-margin",
		Fits:    "overlap", Likely: "last-moment partition",
		plant: func(m *mutex) { m.margin = 0 },
	},
	{
		Name: "never-tells", Summary: "has no way to tell its holder of a loss",
		Defects: "loss-not-reported no-renewal",
		Fits:    outstays + " ignored-loss", Likely: "last-moment",
		plant: func(m *mutex) { m.Lost, m.Held = nil, nil },
	},
	{
		Name: "held-if-present", Summary: `answers "still held?" by whether the key exists`,
		Defects: "unchecked-held",
		Fits:    "false-hold stale-write lost-update", Likely: "still-held",
		plant: func(m *mutex) {
			m.Held = func(ctx context.Context) (bool, error) {
				absent, err := m.absent(ctx, "")
				return !absent, err
			}
		},
	},
	{
		Name: "held-from-memory", Summary: `answers "still held?" without asking Redis`,
		Defects: "unchecked-held",
		Fits:    "false-hold stale-write lost-update", Likely: "still-held",
		plant: func(m *mutex) { m.Held = func(context.Context) (bool, error) { return m.depth > 0, nil } },
	},

	// Releasing.
	{
		Name: "plain-delete", Summary: "releases by a bare DEL",
		Defects: "unchecked-release waiter-deletes-key",
		Fits:    "foreign-release", Likely: "failover eviction",
		plant: func(m *mutex) { m.free = m.del },
	},
	{
		Name: "check-then-delete", Summary: "checks the token, then releases by DEL",
		Defects: "check-then-delete",
		Fits:    "foreign-release", Likely: "check-then-delete",
		plant: func(m *mutex) { m.free = both(m.owns, m.del) },
	},
	{
		Name: "deletes-by-clock", Summary: "releases by DEL unless it knows of a loss",
		Defects: "unchecked-release",
		Fits:    "foreign-release", Likely: "failover check-then-delete",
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
		Name: "releases-under-work", Summary: "releases under the context of the work, which may have ended",
		Defects: "release-under-ended-context",
		Fits:    "orphan", Likely: "cancelled-release",
		plant: func(m *mutex) {
			m.release = both(func(ctx context.Context, _ string) (bool, error) { return true, ctx.Err() }, m.insist)
		},
	},
	{
		Name: "releases-once", Summary: "forgets a release that Redis refused",
		Defects: "release-not-retried acquire-leaves-key",
		Fits:    "orphan", Likely: "refused-release",
		plant: func(m *mutex) {
			m.release = func(ctx context.Context, token string) (bool, error) {
				return m.free(context.WithoutCancel(ctx), token)
			}
		},
	},
	{
		Name: "release-unread", Summary: "reports success when a release finds the key gone",
		Defects: "release-hides-loss",
		Fits:    "false-release", Likely: "pause-before-write failover",
		plant: func(m *mutex) { m.release = regardless(m.insist) },
	},
	{
		Name: "renews-after-release", Summary: "leaves its renewals running after the release",
		Defects: "renews-after-release goroutine-leak",
		Fits:    "leak zombie", Likely: "cancelled-release", needs: Style.Renews,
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
		Name: "script-loaded-once", Summary: "calls its release script by a digest that Redis may forget",
		Defects: "script-not-reloaded",
		Fits:    "orphan stuck", Likely: "scripts-lost", needs: func(s Style) bool { return s.Commands != transactions },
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
		Name: "inner-release-frees", Summary: "frees the key at the first release of several entries",
		Defects: "early-release",
		Fits:    outstays, Likely: "reentrant", needs: func(s Style) bool { return s.Reentrant },
		plant: func(m *mutex) {
			m.Unlock = func(ctx context.Context) error {
				m.depth = 1
				return m.unlock(ctx)
			}
		},
	},
}
