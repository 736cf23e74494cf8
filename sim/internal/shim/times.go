package shim

import (
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"time"

	"github.com/lockchaos/simrun/internal/base/text"
)

// A bare number of milliseconds is refused below leastBareMS, and gets a warning below a second. People mean seconds.
const leastBareMS = 100

// readTime reads an option that is a text such as "2s", or a number in the unit of the language. It returns a
// warning if the number looks like one in another unit.
func readTime(name string, given json.RawMessage, unit time.Duration) (d time.Duration, warning string, err error) {
	var written string
	var number float64
	if json.Unmarshal(given, &number) == nil {
		d = time.Duration(min(number, math.MaxInt32) * float64(unit))
	} else if err = json.Unmarshal(given, &written); err == nil {
		d, err = text.ParseDuration(written)
	}
	isInRange := d >= time.Millisecond && d <= 24*time.Hour
	doubt := func(meant, read string) string {
		return fmt.Sprintf(`option %s is %v, which means %s; write it with its unit, as "%[2]v%[4]s" or "%[2]v%[5]s"`, name, number, text.Duration(d), meant, read)
	}
	isBareMS, isBareSeconds := number > 0 && unit == time.Millisecond, number > 0 && unit == time.Second
	isRoundInMS := number >= 1000 && math.Mod(number, 500) == 0 && d%time.Hour != 0
	switch {
	case err == nil && d == 0 && number == 0:
	case err != nil || !isInRange:
		return 0, "", fmt.Errorf(`option %s is %.40s; write a time from 1 ms to 24 h with its unit, such as "2s" or "500ms"`, name, given)
	case isBareMS && number < leastBareMS:
		return 0, "", errors.New(doubt("s", "ms"))
	case isBareMS && d < time.Second:
		warning = doubt("s", "ms")
	case isBareSeconds && isRoundInMS:
		warning = doubt("ms", "s")
	}
	return d, warning, nil
}
