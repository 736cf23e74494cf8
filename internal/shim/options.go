package shim

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/strategy/lockinfo"
)

// options are an adapter's declarations. Most are fields of a Go lock's Strategy.
type options struct {
	Accept, Keeps, Watches []string
	Lease, MaxHold         time.Duration
	Permits                int

	Quorum, Reentrant, BySections, SilentRelease, Claim bool
}

// readOptions reads the adapter's options, whose names and units are those of its language.
func readOptions(l language, given map[string]json.RawMessage) (o options, err error) {
	var lease, maxHold float64
	fields := map[string]any{
		"accept": &o.Accept, "keeps": &o.Keeps, "watches": &o.Watches, "lease": &lease, "permits": &o.Permits,
		"quorum": &o.Quorum, "reentrant": &o.Reentrant, "claim": &o.Claim, l.spell("max", "hold"): &maxHold,
		l.spell("by", "sections"): &o.BySections, l.spell("silent", "release"): &o.SilentRelease,
	}
	for _, name := range slices.Sorted(maps.Keys(given)) {
		field, known := fields[name]
		if !known {
			return o, fmt.Errorf("unknown option %.40q; %s", name, text.Suggest(name, slices.Sorted(maps.Keys(fields))))
		}
		if json.Unmarshal(given[name], field) != nil {
			return o, fmt.Errorf("option %s is %.40s; write %s", name, given[name], formOf(field))
		}
	}
	o.Lease = time.Duration(lease * float64(l.unit))
	o.MaxHold = time.Duration(maxHold * float64(l.unit))
	switch {
	case maxHold != 0 && (o.MaxHold < time.Millisecond || o.MaxHold > 24*time.Hour):
		return o, fmt.Errorf("option %s is %v; write a time from 1 ms to 24 h, in %s", l.spell("max", "hold"), maxHold, l.unitName)
	case lease != 0 && (o.Lease < time.Millisecond || o.Lease > 24*time.Hour):
		return o, fmt.Errorf("option lease is %v; write a time from 1 ms to 24 h, in %s", lease, l.unitName)
	case o.Permits < 0:
		return o, fmt.Errorf("option permits is %d; write a number above 0", o.Permits)
	}
	return o, lockinfo.CheckAccept(o.Accept)
}

func formOf(field any) string {
	switch field.(type) {
	case *[]string:
		return "a list of strings"
	case *bool:
		return "a boolean"
	case *int:
		return "a whole number"
	}
	return "a number"
}
