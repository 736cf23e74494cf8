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
