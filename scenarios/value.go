package scenarios

import (
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/base/text"
)

// maxDuration bounds every duration of a scenario, so that sums of them cannot
// overflow.
const maxDuration = 365 * 24 * time.Hour

// mustBe rejects a node that is not of kind k. The parameter what names it in errors.
func (r *reader) mustBe(k nodeKind, what string, n *node, example string) {
	if n.kind != k {
		r.fail(n.place, ErrValue, fmt.Sprintf("%s must be %s, not %s", what, k, n.kind), "write it as "+example)
	}
}

func (r *reader) scalar(e entry, example string) string {
	r.mustBe(scalarNode, e.key.text, e.value, example)
	return e.value.text
}

func (r *reader) mapping(what string, n *node, example string) []entry {
	r.mustBe(mappingNode, what, n, example)
	return n.entries
}

func (r *reader) sentence(e entry) string {
	s := r.scalar(e, "one sentence")
	if len(s) > maxText {
		r.fail(e.value.place, ErrTooBig, fmt.Sprintf("%s is longer than %d bytes", e.key.text, maxText), "")
	}
	if s = text.OneLine(s); s == "" {
		r.fail(e.value.place, ErrValue, e.key.text+" must not be empty", "write one sentence, or leave it out")
	}
	return s
}

// word reads one of the valid words. The parameter what names it in errors.
func (r *reader) word(what string, n *node, valid []string) string {
	if n.kind != scalarNode {
		r.mustBe(scalarNode, what, n, valid[0])
	}
	if !slices.Contains(valid, n.text) {
		r.fail(n.place, ErrUnknown, fmt.Sprintf("unknown %s %s", what, shown(n.text)), text.Suggest(n.text, valid))
	}
	return n.text
}

func (r *reader) integer(e entry, low, high int64) int64 {
	text := r.scalar(e, strconv.FormatInt(max(low, 1), 10))
	hint := fmt.Sprintf("use %d to %d", low, high)
	if high == math.MaxInt64 {
		hint = fmt.Sprintf("use %d or more", low)
	}
	v, err := strconv.ParseInt(text, 10, 64)
	if err == nil && e.value.quoted {
		hint = "remove the quotes"
	}
	if err != nil || e.value.quoted {
		r.fail(e.value.place, ErrValue, fmt.Sprintf("%s must be a whole number, not %s", e.key.text, shown(text)), hint)
	}
	if v < low || v > high {
		r.fail(e.value.place, ErrValue, fmt.Sprintf("%s must not be %d", e.key.text, v), hint)
	}
	return v
}

func (r *reader) number(e entry) float64 {
	text := r.scalar(e, "1.1")
	v, err := strconv.ParseFloat(text, 64)
	if err != nil || e.value.quoted || math.IsNaN(v) || math.IsInf(v, 0) {
		r.fail(e.value.place, ErrValue, fmt.Sprintf("%s must be a number, not %s", e.key.text, shown(text)), "write it as 1.1")
	}
	return v
}

func (r *reader) duration(e entry, low time.Duration) time.Duration {
	return r.atLeast(low, e, r.parseDuration(e, r.scalar(e, "30s")))
}

// durations reads a duration such as 20s or a range such as 15s..25s.
func (r *reader) durations(e entry, low time.Duration) chaos.Range {
	text := r.scalar(e, "20s or 15s..25s")
	r.checkRangeMark(e)
	first, last, isRange := strings.Cut(text, "..")
	if !isRange {
		last = first
	}
	first, last = strings.TrimSpace(first), strings.TrimSpace(last)
	out := chaos.Range{Min: r.parseDuration(e, first), Max: r.parseDuration(e, last)}
	if out.Min > out.Max {
		r.fail(e.value.place, ErrValue, fmt.Sprintf("%s: range %s is upside down", e.key.text, shown(text)),
			fmt.Sprintf("did you mean %s..%s?", last, first))
	}
	r.atLeast(low, e, out.Min)
	return out
}

func (r *reader) atLeast(low time.Duration, e entry, d time.Duration) time.Duration {
	if d < low {
		hint := fmt.Sprintf("use %s or more", low)
		if low == 1 {
			hint = "use more than 0s"
		}
		r.fail(e.value.place, ErrValue, fmt.Sprintf("%s must not be %s", e.key.text, d), hint)
	}
	return d
}

func (r *reader) parseDuration(e entry, written string) time.Duration {
	d, err := text.ParseDuration(written)
	if err == nil && d <= maxDuration && d >= -maxDuration {
		return d
	}
	if err == nil || tooLong.MatchString(written) {
		r.fail(e.value.place, ErrValue, fmt.Sprintf("%s: %s is too long", e.key.text, shown(written)), "use at most 8760h")
	}
	r.fail(e.value.place, ErrValue, fmt.Sprintf("%s: %s is not a duration", e.key.text, shown(written)), durationHint(written))
	return 0
}

// tooLong matches what time.ParseDuration rejects only for its size.
var tooLong = regexp.MustCompile(`^[-+]?[0-9]+(ns|us|µs|ms|s|m|h)$`)

// numberAndUnit splits "30 sec" into its number and its unit.
var numberAndUnit = regexp.MustCompile(`^([-+]?[0-9]{1,18}(?:\.[0-9]{1,9})?) *([A-Za-z]*)\.?$`)

// decimalComma matches "1,5s" but not "1,500ms", whose comma may group thousands.
var decimalComma = regexp.MustCompile(`^([0-9]+),([0-9]{1,2}[^0-9]*)$`)

// goUnits translates the units that people write into Go's.
var goUnits = map[string]string{
	"": "s", "s": "s", "sec": "s", "secs": "s", "second": "s", "seconds": "s",
	"m": "m", "min": "m", "mins": "m", "minute": "m", "minutes": "m",
	"h": "h", "hr": "h", "hrs": "h", "hour": "h", "hours": "h",
	"ms": "ms", "msec": "ms", "msecs": "ms", "millis": "ms", "millisecond": "ms", "milliseconds": "ms",
	"us": "us", "usec": "us", "micros": "us", "microsecond": "us", "microseconds": "us",
}

// durationHint guesses what was meant by a number without a unit, or with a unit
// that Go does not know.
func durationHint(text string) string {
	parts := numberAndUnit.FindStringSubmatch(decimalComma.ReplaceAllString(text, "$1.$2"))
	if parts == nil {
		return "write it as 30s, 1m30s or 500ms"
	}
	unit := goUnits[strings.ToLower(parts[2])]
	if unit == "" {
		return "the units are h, m, s, ms, us"
	}
	return "did you mean " + parts[1] + unit + "?"
}

// These limits keep a typing mistake from running for a day.
const (
	maxClients  = 200
	maxServers  = 9
	maxSections = 100_000
	maxFaults   = 64
	maxText     = 4096
)

// otherRange matches a range whose separator is not two dots.
var otherRange = regexp.MustCompile(`^([0-9][0-9a-zµ.]*?[a-z]) *(?:\.{3,}|…|\p{Pd}|~| to ) *([0-9][0-9a-zµ.]*)$`)

// checkRangeMark rejects such a range. "0s...5s" would otherwise end at half a second.
func (r *reader) checkRangeMark(e entry) {
	if m := otherRange.FindStringSubmatch(e.value.text); m != nil {
		r.fail(e.value.place, ErrValue, fmt.Sprintf("%s: %s is not a range", e.key.text, shown(m[0])), fmt.Sprintf("did you mean %.40s..%.40s?", m[1], m[2]))
	}
}
