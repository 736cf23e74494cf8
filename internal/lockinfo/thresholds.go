package lockinfo

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/history"
)

// Thresholds is what the owner of a lock needs of its guarantee. A time of 0 is not checked.
type Thresholds struct{ Pause, Outage, Wait time.Duration }

// LongestThreshold bounds each threshold, because simrun runs a fault of that length.
const LongestThreshold = 24 * time.Hour

// Set reads one threshold as adapters, lock specs and flags write it.
func (t *Thresholds) Set(name, value string) error {
	field, known := map[string]*time.Duration{"pause": &t.Pause, "outage": &t.Outage, "wait": &t.Wait}[name]
	if !known {
		return fmt.Errorf("unknown threshold %.40q; %s", name, text.Suggest(name, []string{"pause", "outage", "wait"}))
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
	for entry := range strings.SplitSeq(list, ",") {
		name, value, isPair := strings.Cut(entry, "=")
		if !isPair {
			return fmt.Errorf("%.40q is no threshold; write a list such as pause=10s,outage=10s,wait=60s", entry)
		}
		if err := t.Set(strings.TrimSpace(name), strings.TrimSpace(value)); err != nil {
			return err
		}
	}
	return nil
}

// Or takes the thresholds that t lacks from other.
func (t Thresholds) Or(other Thresholds) Thresholds {
	return Thresholds{cmp.Or(t.Pause, other.Pause), cmp.Or(t.Outage, other.Outage), cmp.Or(t.Wait, other.Wait)}
}

// HowToDeclareWork says what to write so that the named lock declares its longest work.
func HowToDeclareWork(lock string, work time.Duration) string {
	if IsSpecPath(lock) {
		return "add to the lock spec: max-work: " + work.String()
	}
	return history.LanguageOf(lock).Declare("MaxWork", "max_work", work)
}
