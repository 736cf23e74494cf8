package shim

import (
	"strings"
	"testing"
	"time"
)

func TestSlowLoadingGetsARemedyForAFramework(t *testing.T) {
	const line = "start\n\t/shop/metrics.py:7\n"
	for each, warns := range map[time.Duration]bool{time.Millisecond: false, time.Second: true} {
		got := loadingWarning(language{forks: true}, each, line)
		if (strings.Contains(got, "metrics.py:7") && strings.Contains(got, "start-up")) != warns {
			t.Errorf("%v: got %q", each, got)
		}
	}
}
