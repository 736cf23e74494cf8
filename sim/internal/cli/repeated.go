package cli

import (
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/base/secret"
	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/redis/redisserver"
	"github.com/lockchaos/simrun/scenarios"
)

// mergeRepeated joins the values of each repeated list flag. Of any other flag the last value counts,
// with a warning: scripts append a flag to override their own default.
func mergeRepeated(e *env, verb string) error {
	f := e.flags
	for _, d := range f.defs() {
		values := f.typed[d.name]
		if len(values) < 2 || !slices.Contains(d.verbs, verb) {
			continue
		}
		if items, isList := f.joined(d, verb); isList {
			f.values[d.name] = strings.Join(items, ",")
			if err := d.set(f.values[d.name]); err != nil {
				return usagef("-%s: %w", d.name, err)
			}
			continue
		}
		if d.name == "redis" {
			values = mapped(values, redisserver.Redacted)
		} else if d.live {
			values = mapped(values, secret.Mask)
		}
		if warning := text.Overridden(d.name, values); warning != "" {
			e.warnf("%s", warning)
		}
	}
	return nil
}

// joined returns the items of a repeated flag, and whether they make a list for the verb.
func (f *flags) joined(d flagDef, verb string) (items []string, isList bool) {
	if !slices.Contains(d.listIn, verb) {
		return nil, false
	}
	values := f.typed[d.name]
	switch d.name {
	case "from", "to": // one value for each parameter, so equal and empty ones keep their place
		items = strings.Split(strings.Join(values, ","), ",")
		return items, len(items) <= len(splitList(f.vary))
	case "set": // the last value of a name counts
		return values, true
	case "redis": // a password may have a comma, and only running servers make a list
		started := slices.Contains(values, redisserver.Miniredis) || slices.Contains(values, redisserver.RedisServer)
		return distinct(values), !started && !slices.Contains(values, "")
	}
	items = distinct(splitPaths(strings.Join(values, ",")))
	if d.name == "scenario" && slices.Contains(items, "all") {
		builtin := scenarios.Names()
		items = slices.DeleteFunc(items, func(name string) bool { return slices.Contains(builtin, name) })
	}
	return items, true
}

// distinct returns the first of each set of equal items.
func distinct(items []string) (first []string) {
	for _, item := range items {
		if !slices.Contains(first, item) {
			first = append(first, item)
		}
	}
	return first
}
