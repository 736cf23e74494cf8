package text

import (
	"strings"
	"unicode"
)

// Lookalike names a character that web pages and word processors put in place of a plain
// one, and returns the plain one. The name is empty for any other character.
func Lookalike(c rune) (name, plain string) {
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
