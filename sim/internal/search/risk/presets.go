package risk

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/lockchaos/simrun/internal/base/text"
)

// Pause is a kind of pause of a whole process. Its length is uniform from Min to Max.
type Pause struct {
	Name     string
	Min, Max time.Duration
	Every    time.Duration // the mean time between two pauses of one process; 0: not published
	Assumed  bool          // Every is the user's figure
}

// Lease is a lock with its settings.
type Lease struct {
	Name, Strategy string
	Length, Renew  time.Duration // Renew 0: the default of scenarios
	Library        bool          // these are the defaults of the library Name
	Chosen         bool          // the user named the lease or the lock
	File           string        // if set, the text of the lock file Strategy, which the caller must register
}

// published lists the pauses that clouds have published. docs/explore.md links the sources.
var published = []Pause{
	// Ruprecht et al., "VM Live Migration At Scale", VEE 2018, abstract.
	{Name: "google-median", Min: 50 * time.Millisecond, Max: 50 * time.Millisecond},
	{Name: "google-p99", Min: 300 * time.Millisecond, Max: 300 * time.Millisecond},
	// "Maintenance for virtual machines in Azure". The first two lengths and the rate are upper bounds.
	{Name: "azure-migration", Min: 5 * time.Second, Max: 5 * time.Second},
	{Name: "azure-update", Min: 10 * time.Second, Max: 10 * time.Second},
	{Name: "azure-rare", Min: 30 * time.Second, Max: 30 * time.Second, Every: 548 * 24 * time.Hour},
}

// defaults lists the default settings of libraries, each on a lock that renews alike.
var defaults = []Lease{
	// KeyValidity and ExtendInterval
	{Name: "rueidislock", Library: true, Strategy: "watchdog", Length: 5 * time.Second, Renew: 2500 * time.Millisecond},
	{Name: "redsync", Library: true, Strategy: "redsync.yaml", File: redsync, Length: 8 * time.Second},
	// LeaseDuration and RetryPeriod of the core clients
	{Name: "client-go", Library: true, Strategy: "guarded", Length: 15 * time.Second, Renew: 2 * time.Second},
	// lockWatchdogTimeout
	{Name: "redisson", Library: true, Strategy: "watchdog", Length: 30 * time.Second, Renew: 10 * time.Second},
}

// redsync polls faster than token does, so its waiters also enter during short gaps.
const redsync = `summary: never renews, and polls as redsync does
acquire: SET KEY TOKEN NX PX LEASE
release: |
  if redis.call('GET', KEY) ~= TOKEN then return 0 end
  return redis.call('DEL', KEY)
retry: 50ms..250ms
`

// Pauses reads names of published pauses, durations, and ranges such as 1s..20s. An empty list means
// all published pauses. The parameter every applies to pauses without a published rate.
func Pauses(words []string, every time.Duration) ([]Pause, error) {
	all, err := choose(words, published, func(p Pause) string { return p.Name }, func(word string) (Pause, bool) {
		low, high, ok := durations(word, "..")
		high = cmp.Or(high, low)
		return Pause{Name: word, Min: low, Max: high}, ok && low <= high
	})
	if err != nil {
		return nil, fmt.Errorf("-pause takes 5s, 1s..20s or a name, %w", err)
	}
	for i, p := range all {
		all[i].Assumed = p.Every == 0
		if all[i].Every = cmp.Or(p.Every, every); all[i].Every == 0 {
			return nil, fmt.Errorf("no rate is published for the pause %s; give yours, such as -every 30d", p.Name)
		}
	}
	return all, nil
}

// Lock is one that the user has chosen, with the lease that it declares, and that of a fixed expiry. Each may be 0.
type Lock struct {
	Name            string
	Declared, Fixed time.Duration
}

// Leases reads names of libraries, durations, and pairs such as 30s/10s of a lease and its time
// between renewals. An empty list means all libraries. Each given lock runs with each lease, unless its
// expiry is fixed. A declared lease replaces an empty list.
func Leases(words []string, locks ...Lock) ([]Lease, error) {
	all, err := choose(words, defaults, func(l Lease) string { return l.Name }, func(word string) (Lease, bool) {
		length, renew, ok := durations(word, "/")
		return Lease{Name: word, Strategy: "guarded", Length: length, Renew: renew}, ok && renew < length
	})
	if err != nil {
		return nil, fmt.Errorf("-lease takes 30s, 30s/10s or a name, %w", err)
	}
	for i := range all {
		all[i].Chosen = len(words)+len(locks) > 0
	}
	if len(locks) == 0 {
		return all, nil
	}
	var each []Lease
	for i, l := range all {
		for _, lock := range locks {
			own := lock.Fixed
			if len(words) == 0 {
				own = cmp.Or(own, lock.Declared)
			}
			if l.Strategy, l.File = lock.Name, ""; own == 0 {
				each = append(each, l)
			} else if i == 0 {
				each = append(each, Lease{Name: own.String(), Strategy: lock.Name, Length: own, Chosen: true})
			}
		}
	}
	return each, nil
}

// choose looks each word up among the presets, or else parses it.
func choose[T any](words []string, presets []T, name func(T) string, parse func(string) (T, bool)) (all []T, err error) {
	var names []string
	byName := map[string]T{}
	for _, p := range presets {
		names, byName[name(p)] = append(names, name(p)), p
	}
	if len(words) == 0 {
		words = names
	}
	for _, word := range words {
		v, ok := byName[word]
		if !ok {
			v, ok = parse(word)
		}
		if !ok {
			return nil, fmt.Errorf("not %q; %s", word, text.Suggest(word, names))
		}
		all = append(all, v)
	}
	return all, nil
}

// durations reads one positive duration, or two around a separator.
func durations(word, separator string) (first, second time.Duration, ok bool) {
	a, b, two := strings.Cut(word, separator)
	first, _ = text.ParseDuration(a) // 0 after an error
	second, _ = text.ParseDuration(b)
	return first, second, first > 0 && (!two || second > 0 && b[0] != '.')
}
