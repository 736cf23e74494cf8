package guarantee

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"
)

// Name returns the name of the case's scenario.
func (c Case) Name() string {
	var words []string
	add := func(so bool, w string) {
		if so {
			words = append(words, w)
		}
	}
	add(!c.Declared, "limit")
	add(c.Declared, "declared")
	add(c.Kind != Work, string(c.Kind)+Word(c.Length))
	add(c.Kind != Work && !c.Any, "at"+Word(c.At))
	add(c.Kind != Work && c.Any, "any")
	add(true, "work"+Word(c.Work)+"-lease"+Word(c.Lease))
	add(c.Polled, "polled")
	add(c.Quorum, "quorum")
	add(c.Again, "again")
	add(c.Rollback > 0, "stop"+Word(c.Rollback))
	add(c.Timed, "timed")
	add(c.Arrival > 0, "rival"+Word(c.Arrival))
	add(c.EarlierHolds > 0, fmt.Sprint("holds", c.EarlierHolds))
	add(c.Back > 0, "back"+Word(c.Back))
	add(c.Server > 0, fmt.Sprint("server", c.Server))
	add(c.Held, "held")
	return strings.Join(words, "-")
}

// Word writes a time in the characters that a name may have.
func Word(d time.Duration) string {
	switch {
	case d%time.Second == 0:
		return fmt.Sprint(int64(d/time.Second), "s")
	case d%time.Millisecond == 0:
		return fmt.Sprint(d.Milliseconds(), "ms")
	}
	return fmt.Sprint(d.Microseconds(), "us")
}

var namePattern = regexp.MustCompile(strings.ReplaceAll(
	`^(?:limit|(?P<declared>declared))(?:-(?P<kind>[a-z-]+?)(?P<length>TIME)-(?:at(?P<at>TIME)|(?P<any>any)))?-work(?P<work>TIME)-lease(?P<lease>TIME)`+
		`(?P<polled>-polled)?(?P<quorum>-quorum)?(?P<again>-again)?(?:-stop(?P<stop>TIME))?`+
		`(?P<timed>-timed(?:-rival(?P<arrival>TIME))?)?(?:-holds(?P<holds>[0-9]{1,2}))?(?:-back(?P<back>TIME))?`+
		`(?:-server(?P<server>[1-3]))?(?P<held>-held)?$`,
	"TIME", `[0-9]{1,13}[mu]?s`))

// Parse returns the case that has this name.
func Parse(name string) (Case, bool) {
	m := namePattern.FindStringSubmatch(name)
	if m == nil {
		return Case{}, false
	}
	part := func(group string) string { return m[namePattern.SubexpIndex(group)] }
	has := func(group string) bool { return part(group) != "" }
	c := Case{
		Kind: Work, Declared: has("declared"), Polled: has("polled"), Quorum: has("quorum"), Any: has("any"),
		Again: has("again"), Timed: has("timed"), Held: has("held"),
	}
	// A number that is absent reads as 0.
	c.Server, _ = strconv.Atoi(part("server"))
	c.EarlierHolds, _ = strconv.Atoi(part("holds"))
	for group, field := range map[string]*time.Duration{
		"length": &c.Length, "at": &c.At, "work": &c.Work, "lease": &c.Lease, "stop": &c.Rollback, "arrival": &c.Arrival, "back": &c.Back,
	} {
		if *field, _ = time.ParseDuration(part(group)); *field > LongestTime {
			return Case{}, false
		}
	}
	if _, isFault := faults[Kind(part("kind"))]; isFault {
		c.Kind = Kind(part("kind"))
	}
	return c, c.Name() == name
}
