package cause

import (
	"strings"
	"testing"
	"time"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

func TestOnlyShortWorkMayDoWithoutRenewals(t *testing.T) {
	entry, _ := Lookup("no-renewal")
	for work, want := range map[time.Duration]bool{0: true, time.Second: true, time.Minute: false} {
		got := entry.Fix.Instead(rule.Setup{MaxWork: work, Accept: "accept it", Traits: history.Traits{FailsToRenew: true, Lease: int64(30 * time.Second)}})
		if strings.Contains(got, "accept it") != want {
			t.Errorf("work of %v: got %q", work, got)
		}
	}
}

func TestAdviceOfALeaseNamesAWaitThatItMisses(t *testing.T) {
	const lease = 10 * time.Minute
	for name, traits := range map[string]history.Traits{"no-renewal": {Lease: int64(time.Minute)}, "long-lease": {Lease: int64(lease), Fixed: true}} {
		entry, _ := Lookup(name)
		advise := entry.Fix.Instead
		if name == "long-lease" {
			advise = entry.Fix.First
		}
		for wait, want := range map[time.Duration]bool{0: false, lease / 2: true, 2 * lease: false} {
			got := advise(rule.Setup{MaxWork: lease, Wait: wait, Traits: traits, Lease: time.Duration.String})
			if got == "" || strings.Contains(got, "threshold wait") != want {
				t.Errorf("%s with a wait of %v: got %q", name, wait, got)
			}
		}
	}
}
