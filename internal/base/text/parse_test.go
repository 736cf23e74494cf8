package text

import (
	"testing"
	"time"
)

func TestParseDurationReadsWhatDurationWrites(t *testing.T) {
	for _, d := range []time.Duration{0, 350 * time.Microsecond, 1667 * time.Millisecond, -time.Minute, time.Hour + 5*time.Minute + time.Second} {
		if got, err := ParseDuration(Duration(d)); got != d || err != nil {
			t.Errorf("%q: got %v, %v", Duration(d), got, err)
		}
	}
	for _, s := range []string{"1 0s", "10", "5 mins", "5 m s"} {
		if got, err := ParseDuration(s); err == nil {
			t.Errorf("%q: got %v, want an error", s, got)
		}
	}
}
