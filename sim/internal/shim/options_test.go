package shim

import (
	"testing"
	"time"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/lockinfo"
)

func TestAThresholdNeedsItsNameAndItsUnit(t *testing.T) {
	var got lockinfo.Thresholds
	// The second is a timedelta of Python, and the third a Duration of Java.
	err := readThresholds(languages[history.Python], []byte(`{"clock_jump": "1s", "outage": "2.000000s", "wait": "60000ms"}`), &got)
	if want := (lockinfo.Thresholds{ClockJump: time.Second, Outage: 2 * time.Second, Wait: time.Minute}); err != nil || got != want {
		t.Errorf("got %v and %v, want %v", got, err, want)
	}
	for _, given := range []string{`{"puase": "1s"}`, `{"pause": 10}`, `{"pause": "10"}`, `{"pause": null}`, `{"wait": "0s"}`, `{"wait": "25h"}`, `"10s"`} {
		if readThresholds(languages[history.Node], []byte(given), &got) == nil {
			t.Errorf("%s was not refused", given)
		}
	}
}
