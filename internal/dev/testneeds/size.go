package testneeds

import (
	"fmt"
	"hash/crc32"
	"os"
	"time"
)

// NightlyEnv is the environment variable that adds the tests of a night. Its value is [Small], [Full], or the date of a
// night, such as 2026-12-29. A night tries a share of the full size, and its date chooses which.
const NightlyEnv = "SIMRUN_NIGHTLY"

// Small is the value of [NightlyEnv] for the tests of a night at the sizes of a push.
const Small = "small"

// Full is the value of [NightlyEnv] for all cases, with the seeds from 1 on.
const Full = "full"

// nightsForAll is how many nights in a row try all cases of a [Sample].
const nightsForAll = 7

// AtNight reports whether the tests of a night run, at any size.
func AtNight() bool { return os.Getenv(NightlyEnv) != "" }

// night returns the days from 1970 to the date in [NightlyEnv], or 0 if it has no date.
func night() int {
	value := os.Getenv(NightlyEnv)
	if value == "" || value == Small || value == Full {
		return 0
	}
	date, err := time.Parse(time.DateOnly, value)
	if err != nil {
		panic(fmt.Sprintf("%s is %q; set it to %s, %s, or a date such as 2026-12-29", NightlyEnv, value, Small, Full))
	}
	return int(date.Sub(time.Unix(0, 0)) / (24 * time.Hour))
}

// Size returns push on a push, and full at night. Use it for what costs little at full size.
func Size[T any](push, full T) T {
	if AtNight() && os.Getenv(NightlyEnv) != Small {
		return full
	}
	return push
}

// FirstSeed returns 1, or at night the first of seeds that no other night has. Use it only for what must be
// true of every seed.
func FirstSeed() uint64 {
	const seedsOfANight = 100_000
	return uint64(night())*seedsOfANight + 1
}

// Seeds returns seeds from [FirstSeed] on: push of them on a push, full at full size, and a share at night.
func Seeds(push, full int) []uint64 {
	count := Size(push, full)
	if night() > 0 {
		count = max(push, (full+nightsForAll-1)/nightsForAll)
	}
	seeds := make([]uint64, count)
	for i := range seeds {
		seeds[i] = FirstSeed() + uint64(i)
	}
	return seeds
}

// Sample returns every nth case on a push, a larger share at night, and all cases at full size. The test's
// name decides where the sample begins, so subtests cover different cases.
func Sample[T any](t interface{ Name() string }, n int, all []T) []T {
	if night() > 0 {
		return everyNth(t.Name(), min(n, nightsForAll), night(), all)
	}
	return everyNth(t.Name(), Size(n, 1), 0, all)
}

// Rotation is for cases that take minutes. It returns none on a push, each case on one night in some weeks, and
// all at full size.
func Rotation[T any](t interface{ Name() string }, weeks int, all []T) (some []T) {
	if night() == 0 {
		return Size(nil, all)
	}
	nights := weeks * nightsForAll
	for i := firstCase(t.Name(), nights, night()); i < len(all); i += nights {
		some = append(some, all[i])
	}
	return some
}

// AllInCI returns every nth case in a plain go test, and all cases on a push and at night.
func AllInCI[T any](t interface{ Name() string }, n int, all []T) []T {
	if IsCI() {
		return all
	}
	return everyNth(t.Name(), n, 0, all)
}

// AllAtNight returns every nth case on a push, and all cases at night. Use it for a few cases that take seconds each.
func AllAtNight[T any](t interface{ Name() string }, n int, all []T) []T {
	return Size(everyNth(t.Name(), n, 0, all), all)
}

func firstCase(name string, among, shift int) int {
	return int((uint64(crc32.ChecksumIEEE([]byte(name))) + uint64(shift)) % uint64(among))
}

func everyNth[T any](name string, n, shift int, all []T) (some []T) {
	for i := firstCase(name, min(n, len(all)), shift); i < len(all); i += n {
		some = append(some, all[i])
	}
	return some
}
