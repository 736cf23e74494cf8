package limit

import (
	"slices"
	"testing"
	"time"
)

func TestRoundValuesDoNotDependOnTheirRange(t *testing.T) {
	const second, lease = int64(time.Second), 30 * time.Second
	between := func(values []int64) []int64 {
		return slices.DeleteFunc(values, func(v int64) bool { return v <= 6*second || v >= 24*second })
	}
	want := between(Lengths(time.Second, time.Minute, lease))
	for _, longest := range []time.Duration{25 * time.Second, 24700 * time.Millisecond, 7 * time.Minute} {
		if got := between(Lengths(5*time.Second, longest, lease)); !slices.Equal(got, want) {
			t.Errorf("up to %v: %v, want %v", longest, got, want)
		}
	}
	for i, v := range want[1:] {
		if step := v - want[i]; step > v/20 {
			t.Errorf("%d follows %d", v, want[i])
		}
	}
}

func TestRoundValuesRunFromOneEndToTheOther(t *testing.T) {
	if got, want := RoundValues(3, -2, 1, 0), []int64{3, 2, 1, 0, -1, -2}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
