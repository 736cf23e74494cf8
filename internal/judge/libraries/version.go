package libraries

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// wasTested reports whether one of the tested versions has the same major version.
func (l Library) wasTested(version string) bool {
	major, _, _ := strings.Cut(version, ".")
	return slices.ContainsFunc(l.Tested, func(tested string) bool { return strings.HasPrefix(tested, major+".") })
}

// isOlder reports whether both versions are known, and a is the older one. A pre-release counts as its release.
func isOlder(a, b string) bool {
	return a != "" && b != "" && slices.Compare(numbersOf(a), numbersOf(b)) < 0
}

var releaseNumbers = regexp.MustCompile(`^(\d+)(?:\.(\d+))?(?:\.(\d+))?`)

// numbersOf returns the major, minor and patch version. Each package manager has its own syntax for the rest.
func numbersOf(version string) []int {
	numbers := make([]int, 3)
	if m := releaseNumbers.FindStringSubmatch(version); m != nil {
		for i := range numbers {
			numbers[i], _ = strconv.Atoi(m[i+1]) // a missing number is 0
		}
	}
	return numbers
}
