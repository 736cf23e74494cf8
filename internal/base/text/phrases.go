package text

import (
	"fmt"
	"slices"
	"strings"
)

// AnyOf joins words as in "a, b or c".
func AnyOf(words []string) string {
	if last := len(words) - 1; last > 0 {
		return strings.Join(words[:last], ", ") + " or " + words[last]
	}
	return strings.Join(words, "")
}

// JoinSome joins the parts that are not empty.
func JoinSome(separator string, parts ...string) string {
	return strings.Join(slices.DeleteFunc(parts, func(part string) bool { return part == "" }), separator)
}

// Prefixed joins prefix and said, but returns "" if said is empty.
func Prefixed(prefix, said string) string {
	if said == "" {
		return ""
	}
	return prefix + said
}

// FewScenarios names up to three scenarios, and counts more.
func FewScenarios(scenarios []string) string {
	if len(scenarios) > 3 {
		return Count(len(scenarios), "scenario")
	}
	return List(scenarios)
}

// FewCauses names up to two causes. Of more, it names the first and counts the others.
// FewCauses keeps a guarantee short. The details name all causes.
func FewCauses(names []string) string {
	if len(names) > 2 {
		return fmt.Sprintf("%s and %d more", names[0], len(names)-1)
	}
	return List(names)
}
