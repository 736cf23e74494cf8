package scenarios

import (
	"bytes"
	"fmt"
	"strings"

	"github.com/lockchaos/simrun/internal/builtin"
)

// withInheritedExpectations completes the text of a built-in scenario. Its last key is expect, with a line for each lock
// of which it expects something else than of the lock that this one extends.
func withInheritedExpectations(src []byte) []byte {
	const key = "\nexpect:\n"
	head, listed, found := bytes.Cut(src, []byte(key))
	if !found {
		return src
	}
	expected := map[string]string{}
	for line := range strings.Lines(string(listed)) {
		lock, row, _ := strings.Cut(line, ":")
		expected[strings.TrimSpace(lock)] = strings.TrimSpace(row)
	}
	complete := fmt.Appendf(nil, "%s%s", head, key)
	for _, lock := range builtin.Locks {
		if expected[lock.Name] == "" {
			expected[lock.Name] = expected[lock.Extends]
		}
		complete = fmt.Appendf(complete, "  %-9s %s\n", lock.Name+":", expected[lock.Name])
	}
	return complete
}
