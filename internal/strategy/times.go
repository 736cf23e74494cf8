package strategy

import (
	"fmt"
	"time"
)

// CheckTimes refuses a declared time that has lost its unit. Go reads such a number as nanoseconds.
func (s Strategy) CheckTimes() error {
	for _, field := range []struct {
		name string
		time time.Duration
	}{{"Lease", s.Lease}, {"MaxWork", s.MaxWork}, {"MaxHold", s.MaxHold}} {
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
