package scenarios

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/lockchaos/simrun/internal/base/text"
)

// lookalike names a character that web pages and word processors put in place of a plain
// one, and returns the plain one. The name is empty for any other character.
func lookalike(c rune) (name, plain string) {
	switch {
	case c == '\u00a0' || c == '\u202f':
		return "a non-breaking space", " "
	case c != ' ' && unicode.Is(unicode.Zs, c):
		return "a typographic space", " "
	case unicode.Is(unicode.Cf, c):
		return "an invisible character", ""
	case strings.ContainsRune("“”„", c):
		return "a curly quote", `"`
	case strings.ContainsRune("‘’‚", c):
		return "a curly quote", "'"
	case c == '−' || c != '-' && unicode.Is(unicode.Pd, c):
		return "a typographic dash", "-"
	case '！' <= c && c <= '～':
		return "a full-width character", string(c - '！' + '!')
	}
	return "", string(c)
}

// blameLookalike blames a mistake on a look-alike character if the plain character fixes it. Such
// characters are valid in sentences and comments.
func blameLookalike(src []byte, mistake *Error) *Error {
	lines := strings.Split(string(text.Decode(src)), "\n")
	for _, n := range []int{mistake.Line, neighbour(lines, mistake.Line, -1), neighbour(lines, mistake.Line, +1)} {
		if n < 1 || n > len(lines) {
			continue
		}
		var cause *Error
		var mended strings.Builder
		for i, c := range []rune(lines[n-1]) {
			name, plain := lookalike(c)
			mended.WriteString(plain)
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
		_, err := readFields(mistake.File, []byte(strings.Join(slices.Concat(lines[:n-1], []string{mended.String()}, lines[n:]), "\n")))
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
