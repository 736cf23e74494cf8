package strategy

import (
	"fmt"
	"strings"
	"time"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/lockinfo"
)

// checkTimes refuses a declared time that has lost its unit. Go reads such a number as nanoseconds.
func (s Strategy) checkTimes() error {
	type namedTime struct {
		name string
		time time.Duration
	}
	var thresholds []namedTime
	for _, name := range lockinfo.ThresholdNames {
		first, second, _ := strings.Cut(name, "-")
		thresholds = append(thresholds, namedTime{"Thresholds." + text.Capital(first) + text.Capital(second), lockinfo.Thresholds(s.Thresholds).Of(name)})
	}
	for _, field := range thresholds {
		if field.time < 0 || field.time > lockinfo.LongestThreshold {
			return fmt.Errorf("%s is %v; write a time from 1 ms to 24 h", field.name, field.time)
		}
	}
	for _, field := range append([]namedTime{{"Lease", s.Lease}, {"MaxWork", s.MaxWork}, {"MaxHold", s.MaxHold}}, thresholds...) {
		if field.time <= 0 || field.time >= time.Millisecond {
			continue
		}
		unit := "Second"
		if field.time >= 1000 {
			unit = "Millisecond"
		}
		return fmt.Errorf("%s is %v; write a time of at least 1 ms with its unit, such as %d * time.%s", field.name, field.time, int64(field.time), unit)
	}
	return nil
}
