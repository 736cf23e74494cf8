//go:build ci

package main

import (
	"slices"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/internal/judge/cause"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/sim/internal/suites/kit"
)

// cureCase is a lock that shows a defect, and others that its fix cures.
type cureCase struct{ defect, cured, lock, scenarios string }

func (c cureCase) fixedLock() string { return c.lock + "+fix=" + c.defect }

var cureCases = []cureCase{
	{"check-then-delete", "reused-token shared-token", "half/constant-token+own-token-unknown+check-then-delete", "check-then-delete shared-eviction still-held"},
	{"enters-without-grant", "fails-open", "half/enters-on-timeout+fails-open", "cancelled-acquire refused-release"},
	{"late-grant-trusted", "lease-counted-from-reply", "half/trusts-late-grant", "late-grant slow-grant"},
	{"loss-not-reported", "late-grant-trusted", "half/never-tells+no-own-clock", "last-moment late-grant"},
	{"no-deadline", "late-grant-trusted", "half/no-own-clock", "last-moment late-grant"},
	{"no-expiry", "waiter-renews-key", "patient/tries-drop-expiry", "crash-between-commands expiry"},
	{"no-renewal", "late-grant-trusted loss-not-reported", "patient-plain/never-tells+no-own-clock", "expiry late-grant"},
	{"no-renewal", "no-deadline", "patient-plain/only-asked+no-own-clock", "expiry"},
	{"rare-renewal", "late-grant-trusted loss-not-reported", "patient-late/renewal-error-skips+never-tells+no-own-clock", "last-moment late-grant renewal-fails-once"},
	{"renewal-stops", "no-deadline", "patient/error-ends-renewals", "last-moment renewal-fails-once"},
	{"renews-after-release", "goroutine-leak", "patient/renews-after-release", "early-close expiry"},
	{"shared-token", "reused-token", "half/constant-token", "cancelled-release shared-eviction"},
	{"silent-cap", "loss-not-reported", "half/cap-3+never-tells", "overrun"},
	{"silent-cap", "no-deadline", "half/cap-3+no-own-clock", "overrun"},
	{"unchecked-release", "reused-token shared-token", "half/constant-token+plain-delete", "cancelled-release shared-eviction"},
	{"unchecked-release", "waiter-deletes-key", "half/plain-delete", "eviction redis-restart-kept"},
	{"unchecked-renewal", "renewal-result-ignored", "half/extends-any-key+renewal-unread", "bare-extend resurrect-evicted"},
	{"unchecked-renewal", "renewal-retakes-key", "half/renews-by-set", "eviction resurrect-evicted"},
}

func TestEachCureIsShown(t *testing.T) {
	for _, entry := range cause.Catalogue {
		for _, cured := range slices.Concat(entry.Cures, entry.CuresAtLine) {
			shows := func(c cureCase) bool {
				return c.defect == entry.Name && slices.Contains(strings.Fields(c.cured), cured)
			}
			if !slices.ContainsFunc(cureCases, shows) {
				t.Errorf("no lock shows that the fix of %s cures %s; add one to cureCases, and the fix to kit/fixes.go", entry.Name, cured)
			}
		}
	}
	children := newPool(t)
	for _, c := range testneeds.AllAtNight(t, 7, cureCases) {
		t.Run(c.defect+" "+c.cured, func(t *testing.T) {
			in := scenariosNamed(t, c.scenarios)
			before := playSeeds(t, children, kit.Lock(c.lock), 1, in...)
			for cured := range strings.FieldsSeq(c.cured) {
				if !slices.ContainsFunc(before.Defects, func(d results.Defect) bool { return d.Name == cured && d.ConsequenceOf == c.defect }) {
					t.Errorf("%s is not listed under %s; the lock has %q", cured, c.defect, failing(before))
				}
			}
			wantPass(t, "the fixed lock", playSeeds(t, children, kit.Lock(c.fixedLock()), 1, in...))
		})
	}
}
