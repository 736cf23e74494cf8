package lockinfo

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/history"
)

// Thresholds is what the owner of a lock needs of its guarantee. A time of 0 is not checked.
type Thresholds struct{ Pause, Outage, Wait, Hang, Data, ClockJump time.Duration }

// ThresholdNames lists the names by which users declare them.
var ThresholdNames = []string{"pause", "outage", "clock-jump", "wait", "hang", "data"}

func (t *Thresholds) field(name string) *time.Duration {
	return map[string]*time.Duration{
		"pause": &t.Pause, "outage": &t.Outage, "clock-jump": &t.ClockJump, "wait": &t.Wait, "hang": &t.Hang, "data": &t.Data,
	}[name]
}

// Of returns the time of one of the [ThresholdNames].
func (t Thresholds) Of(name string) time.Duration { return *t.field(name) }

// Declared names those that are set.
func (t Thresholds) Declared() []string {
	return slices.DeleteFunc(slices.Clone(ThresholdNames), func(name string) bool { return t.Of(name) == 0 })
}

// Only returns the named thresholds without the others.
func (t Thresholds) Only(names ...string) (some Thresholds) {
	for _, name := range names {
		*some.field(name) = t.Of(name)
	}
	return some
}

// LongestThreshold bounds each threshold, because simrun runs a fault of that length.
const LongestThreshold = 24 * time.Hour

// Set reads one threshold as adapters, lock specs and flags write it.
func (t *Thresholds) Set(name, value string) error {
	field := t.field(name)
	if field == nil {
		return fmt.Errorf("unknown threshold %.40q; %s", name, text.Suggest(name, ThresholdNames))
	}
	d, _ := text.ParseDuration(value) // 0 after an error
	if d < time.Millisecond || d > LongestThreshold {
		return fmt.Errorf(`threshold %s is %.40q; write a time from 1 ms to 24 h with its unit, such as "10s"`, name, value)
	}
	*field = d
	return nil
}

// SetList reads a list such as pause=10s,wait=1m.
func (t *Thresholds) SetList(list string) error {
	var given Thresholds
	for entry := range strings.SplitSeq(list, ",") {
		name, value, isPair := strings.Cut(entry, "=")
		if !isPair {
			return fmt.Errorf("%.40q is no threshold; write a list such as pause=10s,outage=10s,wait=60s", entry)
		}
		if name = strings.TrimSpace(name); slices.Contains(given.Declared(), name) {
			return fmt.Errorf("threshold %s is given twice; keep one", name)
		}
		if err := given.Set(name, strings.TrimSpace(value)); err != nil {
			return err
		}
	}
	*t = given.Or(*t)
	return nil
}

// Or takes the thresholds that t lacks from other.
func (t Thresholds) Or(other Thresholds) Thresholds {
	for _, name := range ThresholdNames {
		*t.field(name) = cmp.Or(t.Of(name), other.Of(name))
	}
	return t
}

// HowToDeclareWork says what to write so that the named lock declares its longest work.
func HowToDeclareWork(lock string, work time.Duration) string {
	if IsSpecPath(lock) {
		return "add to the lock spec: max-work: " + work.String()
	}
	return history.LanguageOf(lock).Declare("MaxWork", "max_work", work)
}
