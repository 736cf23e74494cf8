package margin

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/sim/internal/limit"
)

// kind reads and writes the values of a parameter. A value is an integer count of the smallest unit,
// so that equal values print alike.
type kind struct {
	unit  string // in results.json
	parse func(string) (int64, error)
	text  func(int64) string
	json  float64 // how many smallest units make one unit of results.json
	least int64   // replaces 0 where 0 is not allowed
	exact bool    // a count, so no failure hides between two neighbours
}

var (
	durations = kind{
		unit: "ms",
		parse: func(s string) (int64, error) {
			d, err := text.ParseDuration(s)
			return int64(d), err
		},
		text: func(v int64) string { return time.Duration(v).String() },
		json: 1e6, least: 1e6,
	}
	numbers = kind{
		parse: func(s string) (int64, error) { return strconv.ParseInt(s, 10, 32) },
		text:  func(v int64) string { return strconv.FormatInt(v, 10) },
		json:  1, least: 1, exact: true,
	}
	decimals = kind{
		parse: func(s string) (int64, error) {
			v, err := strconv.ParseFloat(s, 64)
			if err == nil && !(math.Abs(v) < 1e9) {
				err = errors.New("out of range")
			}
			return int64(math.Round(v * 1e6)), err
		},
		text: func(v int64) string { return strconv.FormatFloat(float64(v)/1e6, 'f', -1, 64) },
		json: 1e6, least: 1e3,
	}
)

// axis is a parameter and the values that it takes.
type axis struct {
	kind
	name     string
	from, to int64
	steps    int
}

// newAxis reads a range. was is the scenario's value, and may be empty. Without to, the range ends
// at twice that value.
func newAxis(name, was, from, to string, steps int) (a axis, err error) {
	a = axis{kind: decimals, name: name, steps: steps}
	example := cmp.Or(was, to, from)
	if example == "" {
		return a, fmt.Errorf("the scenario leaves %s to its default: say with -to how far it should go", name)
	}
	if _, err := strconv.ParseFloat(example, 64); err != nil {
		a.kind = durations
	} else if strings.Trim(example, "+-0123456789") == "" && !strings.Contains(from+to, ".") {
		a.kind = numbers
	}
	if to == "" {
		ends := strings.Split(was, "..")
		if a.to, err = a.parse(strings.TrimSpace(ends[len(ends)-1])); err != nil {
			return a, fmt.Errorf("%s: %w", name, err)
		}
		a.to *= 2
	} else if a.to, err = a.parse(to); err != nil {
		return a, fmt.Errorf("-to %s is not a value of %s, which is written as %s", to, name, example)
	}
	if a.from, err = a.parse(cmp.Or(from, "0")); err != nil {
		return a, fmt.Errorf("-from %s is not a value of %s, which is written as %s", from, name, example)
	}
	if a.from >= a.to {
		return a, fmt.Errorf("%s cannot go from %s to %s: -from must be less than -to", name, a.text(a.from), a.text(a.to))
	}
	return a, nil
}

// grid lists evenly spaced values from one end to the other.
func (a axis) grid() (all []int64) {
	span, steps := a.to-a.from, int64(a.steps)
	for i := range steps + 1 {
		all = append(all, a.from+span/steps*i+span%steps*i/steps) // span*i could overflow
	}
	return slices.Compact(all)
}

// finest returns the least step between two values of a search.
func (a axis) finest() int64 { return limit.RoundDown(max(min(a.least, (a.to-a.from)/100), 1)) }

// isLengthOf reports whether the parameter is the size of a fault.
func (a axis) isLengthOf(f chaos.Plan) bool {
	fault, key, _ := strings.Cut(a.name, ".")
	return (fault == f.ID || fault == f.Spec.Name) && (key == "for" || key == "by")
}

// value is the inverse of [axis.number].
func (a axis) value(number float64) int64 { return int64(math.Round(number * a.json)) }

func (a axis) number(v int64) float64 { return float64(v) / a.json }
