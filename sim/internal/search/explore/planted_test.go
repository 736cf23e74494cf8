package explore

import "strings"

// Locks of the kit that several tests use.
const (
	entersOnSignal   = "subscriber/enters-on-signal"
	forgetsFailedTry = "third/no-undo"
	floodsAfterError = "third/floods-after-error"
	livelocks        = "third/returns-each-grant"
)

// KitLocks lists the locks that TestMain must register.
func KitLocks() []string {
	names := []string{entersOnSignal, forgetsFailedTry, floodsAfterError, livelocks}
	for _, f := range flaws {
		names = append(names, f.lock, f.sound())
	}
	return names
}

// flaw is a mistake that locks in use have made, in a lock that is sound but for it.
type flaw struct {
	lock  string   // its name in the kit
	shows []string // properties, of which one must show
}

// sound names the same lock without the flaw.
func (f flaw) sound() string {
	style, _, _ := strings.Cut(f.lock, "/")
	return style + "/none"
}

var flaws = []flaw{
	{"fencing/plain-delete", []string{"foreign-release"}},
	{"patient/resurrects", []string{"overlap", "stale-write"}},
	{"fencing/counts-each-take", []string{"orphan"}},
	{"subscriber/listens-without-second-try", []string{"stuck"}},
	{"fencing/renews-after-release", []string{"leak"}},
	{"fencing/trusts-late-grant+trusts-late-renewal", []string{"overlap", "late-notice"}},
	{"fencing/reads-fence-later+trusts-late-grant", []string{"stale-write", "old-fence"}},
	{"fencing/no-undo", []string{"orphan"}},
	{"fencing/one-count-for-threads", []string{"overlap", "stale-write"}},
	{"fencing/enters-on-refusal", []string{"overlap", "no-lease"}},
	{"fencing/waiter-extends", []string{"stuck", "starved"}},
	{"fencing/fails-open", []string{"overlap", "no-lease"}},
	{"fencing/renews-by-delete-and-set", []string{"overlap", "stale-write"}},
	{"fencing/releases-again-later+owner-as-token", []string{"overlap", "stale-write"}},
	{"fencing/expires-by-own-clock+renews-by-own-clock", []string{"overlap", "stale-write", "stuck"}},
	{entersOnSignal, []string{"overlap", "stale-write"}},
	{"fencing/renewal-unread", []string{"late-notice", "overlap", "stale-write"}},
	{"fencing/fence-expires", []string{"old-fence"}},
	{"fencing/waiter-stops-timer", []string{"late-notice", "overlap", "stale-write"}},
	{"fencing/deletes-expired-key", []string{"overlap", "stale-write"}},
	{"fencing/second-as-token", []string{"foreign-release"}},
	{"fencing/renewal-adds-lease", []string{"stuck", "starved"}},
	{"fencing/renews-whole-seconds", []string{"overlap", "stale-write", "late-notice"}},
}
