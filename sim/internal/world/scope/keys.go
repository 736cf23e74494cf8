package scope

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/sim/internal/strategy/errclass"
)

// Keys are the names that a run knows beforehand.
type Keys struct {
	Given   string   // Env.Key
	Watched []string // they show who holds the lock
	Kept    []string // the strategy declares that they stay
}

const givenMark = history.GivenKey

var (
	furtherKey = regexp.MustCompile(`\{*` + givenMark + `(?::\d+)?\}*`) // of a neighbour, or of a client with several
	clientName = regexp.MustCompile(`\b[A-Z]{1,2}\b`)
)

// Pattern returns what a name has in common with its like in other runs, clients and calls.
func (k Keys) Pattern(name string) string {
	name = furtherKey.ReplaceAllString(strings.ReplaceAll(name, k.Given, givenMark), givenMark)
	return errclass.ScrubKey(clientName.ReplaceAllString(name, "0"))
}

// declare reports whether a pattern is that of a watched or a kept key.
func (k Keys) declare(pattern string) bool {
	return slices.ContainsFunc(slices.Concat(k.Watched, k.Kept), func(key string) bool { return k.Pattern(key) == pattern })
}

// areIn reports whether a name is derived from the lock's key. A key without its prefix counts too.
func (k Keys) areIn(name string) bool {
	related := func(key string) bool { return strings.Contains(name, key) || strings.HasSuffix(key, ":"+name) }
	return strings.Contains(name, k.Given) || slices.ContainsFunc(k.Watched, related)
}

// Numbers numbers the keys and channels of a run in the order of their first use, because a name may be random.
type Numbers map[string]string

// NewNumbers gives the first numbers to the watched keys.
func NewNumbers(watched []string) Numbers {
	n := Numbers{}
	n.Of(watched)
	return n
}

// Of returns the numbers of the first names, such as "1,3".
func (n Numbers) Of(names []string) (list string) {
	const most = 16
	for _, name := range names[:min(len(names), most)] {
		number, known := n[name]
		if !known {
			number = strconv.Itoa(len(n) + 1)
		}
		if !known && len(n) < maxNames { // all further names share one number
			n[name] = number
		}
		if list != "" {
			list += ","
		}
		list += number
	}
	return list
}
