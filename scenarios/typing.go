package scenarios

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/base/text"
)

// blameLookalike blames a mistake on a look-alike character if the plain character fixes it. Such
// characters are valid in sentences and comments.
func blameLookalike(src []byte, work chaos.Range, mistake *Error) *Error {
	lines := strings.Split(string(text.Decode(src)), "\n")
	for _, n := range []int{mistake.Line, neighbour(lines, mistake.Line, -1), neighbour(lines, mistake.Line, +1)} {
		if n < 1 || n > len(lines) {
			continue
		}
		var cause *Error
		var fixed strings.Builder
		for i, c := range []rune(lines[n-1]) {
			name, plain := text.Lookalike(c)
			fixed.WriteString(plain)
			if name == "" || cause != nil {
				continue
			}
			cause = &Error{File: mistake.File, Line: n, Col: i + 1, Kind: ErrSyntax, Msg: fmt.Sprintf("this is %s (%U)", name, c), Hint: "remove it"}
			if plain != "" {
				cause.Hint = "replace it with a plain " + strings.ReplaceAll(plain, " ", "space")
			}
		}
		if cause == nil {
			continue
		}
		_, err := readFields(mistake.File, []byte(strings.Join(slices.Concat(lines[:n-1], []string{fixed.String()}, lines[n:]), "\n")), work)
		if next, failed := errors.AsType[*Error](err); !failed || next.Line != mistake.Line && next.Line != n {
			return cause
		}
	}
	return mistake
}

// neighbour returns the number of the nearest line in a direction, skipping blanks and comments.
func neighbour(lines []string, n, direction int) int {
	for n += direction; 1 <= n && n <= len(lines); n += direction {
		if line := strings.TrimLeft(lines[n-1], " \t"); line != "" && line[0] != '#' {
			break
		}
	}
	return n
}

// cutText matches unquoted text up to a # that is followed by no space, as in "Job #3".
var cutText = regexp.MustCompile(`^(?:name|summary|source|story): +([^"'|>#\s](?:\S| [^#])*) #[^\s#]`)

// Warnings lists the places where a valid scenario probably says less than its author meant.
func Warnings(file string, src []byte) (all []*Error) {
	for i, line := range strings.Split(string(text.Decode(src)), "\n") {
		if m := cutText.FindStringSubmatch(line); m != nil {
			all = append(all, &Error{
				File: file, Line: i + 1, Col: len([]rune(m[0])) - 1, Kind: ErrSyntax,
				Msg: "# begins a comment, so the text is only " + shown(m[1]), Hint: "put the text in quotes to keep the rest",
			})
		}
	}
	return all
}
