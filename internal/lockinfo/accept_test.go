package lockinfo

import (
	"slices"
	"testing"

	"github.com/lockchaos/simrun/internal/judge/cause"
)

// Users accept these defects by one word. One more would pass a lock that they never accepted, and one
// fewer would fail their tests.
func TestMinorAcceptsTheseDefects(t *testing.T) {
	want := []string{
		"acquire-leaves-key", "acquire-not-idempotent", "late-grant-trusted", "lease-counted-from-reply", "no-margin",
		"own-token-trusted", "release-hides-loss", "release-not-retried", "unclaimed-grant",
	}
	l := Lock{Accept: []string{Minor}}
	got := slices.DeleteFunc(cause.Names(cause.Defect), func(name string) bool { return l.Blames(name, "expiry") })
	if !slices.Equal(got, want) {
		t.Errorf("minor accepts %q, want %q", got, want)
	}
}
