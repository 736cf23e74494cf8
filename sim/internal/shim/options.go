package shim

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/base/topology"
	"github.com/lockchaos/simrun/internal/lockinfo"
)

// options are an adapter's declarations. Most are fields of a Go lock's Strategy.
type options struct {
	Accept, Keeps, Watches  []string
	Lease, MaxHold, MaxWork time.Duration
	Permits                 int
	AllowFiles              []string            // absolute
	Thresholds              lockinfo.Thresholds `json:",omitzero"`
	Sentinel                sentinelOptions     `json:",omitzero"`

	Quorum, Reentrant, BySections, SilentRelease, Claim bool

	warnings []string // some may be empty
}

// sentinelOptions say where a project's settings expect Sentinel, and by which name they know the primary.
type sentinelOptions struct {
	Ports []int
	Group string
}

// fields returns a pointer to each option, by its name in a language.
func (o *options) fields(l language) map[string]any {
	return map[string]any{
		"accept": &o.Accept, "keeps": &o.Keeps, "watches": &o.Watches, "permits": &o.Permits,
		"lease": &o.Lease, l.spell("max", "hold"): &o.MaxHold, l.spell("max", "work"): &o.MaxWork,
		"quorum": &o.Quorum, "reentrant": &o.Reentrant, "claim": &o.Claim, "thresholds": &o.Thresholds,
		l.spell("by", "sections"): &o.BySections, l.spell("silent", "release"): &o.SilentRelease,
		l.spell("sentinel", "ports"): &o.Sentinel.Ports, l.spell("sentinel", "group"): &o.Sentinel.Group,
		l.spell("allow", "files"): &o.AllowFiles,
	}
}

// readOptions reads the adapter's options, whose names and units are those of its language.
func readOptions(l language, given map[string]json.RawMessage) (o options, err error) {
	fields := o.fields(l)
	for _, name := range slices.Sorted(maps.Keys(given)) {
		field, known := fields[name]
		if !known {
			return o, fmt.Errorf("unknown option %.40q; %s", name, text.Suggest(name, slices.Sorted(maps.Keys(fields))))
		}
		if d, isTime := field.(*time.Duration); isTime {
			var warning string
			if *d, warning, err = readTime(name, given[name], l.unit); err != nil {
				return o, err
			}
			o.warnings = append(o.warnings, warning)
		} else if thresholds, is := field.(*lockinfo.Thresholds); is {
			if err := readThresholds(l, given[name], thresholds); err != nil {
				return o, err
			}
		} else if json.Unmarshal(given[name], field) != nil {
			return o, fmt.Errorf("option %s is %.40s; write %s", name, given[name], formOf(field))
		}
	}
	o.AllowFiles = allAbsolute(o.AllowFiles)
	if o.Permits < 0 {
		return o, fmt.Errorf("option permits is %d; write a number above 0", o.Permits)
	}
	if err := topology.CheckSentinelPorts(o.Sentinel.Ports); err != nil {
		return o, fmt.Errorf("option %s: %w", l.spell("sentinel", "ports"), err)
	}
	return o, lockinfo.CheckAccept(o.Accept)
}

// readThresholds refuses a bare number in every language: in a wrong unit, a threshold would always be met.
func readThresholds(l language, given json.RawMessage, into *lockinfo.Thresholds) error {
	var times map[string]any
	if json.Unmarshal(given, &times) != nil {
		return fmt.Errorf(`option thresholds is %.40s; write a map such as {"pause": "10s", "outage": "10s", "wait": "60s"}`, given)
	}
	names := thresholdNames(l)
	for _, spelled := range slices.Sorted(maps.Keys(times)) {
		name, known := names[spelled]
		if !known {
			return fmt.Errorf("unknown threshold %.40q; %s", spelled, text.Suggest(spelled, slices.Sorted(maps.Keys(names))))
		}
		if err := into.Set(name, fmt.Sprint(times[spelled])); err != nil {
			return err
		}
	}
	return nil
}

// thresholdNames returns the name of each threshold, by its spelling in a language.
func thresholdNames(l language) map[string]string {
	names := map[string]string{}
	for _, name := range lockinfo.ThresholdNames {
		spelled := name
		if first, second, hasTwoWords := strings.Cut(name, "-"); hasTwoWords {
			spelled = l.spell(first, second)
		}
		names[spelled] = name
	}
	return names
}

func formOf(field any) string {
	switch field.(type) {
	case *[]string:
		return "a list of strings"
	case *[]int:
		return "a list of whole numbers"
	case *string:
		return "a string"
	case *bool:
		return "a boolean"
	}
	return "a whole number"
}
