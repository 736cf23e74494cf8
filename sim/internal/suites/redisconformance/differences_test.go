//go:build ci

package redisconformance

import (
	"regexp"
	"slices"
	"strings"
)

// difference is a known way in which the simulation departs from a real server.
type difference struct {
	what, why string // for the page
	covers    func(mismatch) bool
}

var differences = []difference{
	{"Some errors have other words after the same code.", "The words come from miniredis and gopher-lua; clients act on the code.", otherWording},
	{"`HELLO` names miniredis, needs a version, and passes at NOAUTH.", "Miniredis answers it.", at(`> HELLO`)},
	{"`pairs`, `cjson.encode` and `HKEYS` list fields in another order.", "Redis promises no order.", at(`owner = 1, count = 2|> HKEYS`)},
	{"Lua arithmetic reads the string `'010'` as 8; `tonumber` reads 10.", "The conversion is inside gopher-lua.", at(`'010' \+`)},
	{"A script may change a library, for its own run; Redis refuses.", "gopher-lua has no read-only tables.", at(`string.rep = nil`)},
	{"A key's TTL is at most 200 years.", "Miniredis counts nanoseconds in 64 bits.", func(m mismatch) bool { return m.fake == "6307200000000" }},
	{"Faulty commands may fail differently: `SET … IFEQ … NX`, `GETEX … EX 0`, an unknown command at NOAUTH.", "The servers check in different orders.", func(m mismatch) bool {
		return at(`IFEQ a NX$|GETEX k EX 0$`)(m) || strings.HasPrefix(m.real, "-NOAUTH") && strings.HasPrefix(m.fake, "-ERR unknown command") ||
			at(`a> EXEC`)(m) && (strings.Contains(m.name, "IFEQ a NX") || strings.Contains(m.name, "GETEX k EX 0"))
	}},
	{"`WATCH` ignores a new key whose `PXAT` is already past.", "Newer servers do the same.", func(m mismatch) bool {
		return at(`b> EXEC`)(m) && strings.HasPrefix(m.name, "DEL k | b> WATCH k | SET k b PXAT 1 ")
	}},
	{"`CONFIG` and other administrative commands are unknown; there are no keyspace notifications.", "Hosted servers often deny them too.", at(`> CONFIG`)},
}

// explain returns the index of the difference that covers a mismatch, or -1.
func explain(m mismatch) int {
	return slices.IndexFunc(differences, func(d difference) bool { return d.covers(m) })
}

// at covers the steps that match a pattern.
func at(pattern string) func(mismatch) bool {
	re := regexp.MustCompile(pattern)
	return func(m mismatch) bool { return re.MatchString(m.step.String()) }
}

// wording matches an error, alone or first in a transaction's reply.
var wording = regexp.MustCompile(`^(\[?-[A-Z]+) .*?((, \d+)?\])?$`)

func otherWording(m mismatch) bool {
	return wording.ReplaceAllString(m.real, "$1$2") == wording.ReplaceAllString(m.fake, "$1$2")
}
