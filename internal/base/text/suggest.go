package text

import (
	"fmt"
	"slices"
	"strings"

	"github.com/agnivade/levenshtein"
)

// Suggest proposes the valid word nearest to got, or lists all if none is near.
func Suggest(got string, valid []string) string {
	if word := Nearest(got, valid); word != "" {
		return fmt.Sprintf("did you mean %q?", word)
	}
	return "use one of " + strings.Join(valid, ", ")
}

// Nearest returns the valid word that got is a form of, abbreviates or misspells. Otherwise it
// returns "", because no suggestion is better than an unrelated one.
func Nearest(got string, valid []string) string {
	const longest = 64 // a longer word is no misspelling, and would cost time
	if len(got) > longest {
		return ""
	}
	if slices.Contains(valid, got) {
		return got
	}
	if i := slices.IndexFunc(valid, func(word string) bool { return SameName(got, word) }); i >= 0 {
		return valid[i]
	}
	if word := abbreviated(letters(got), valid); word != "" {
		return word
	}
	return misspelled(letters(got), valid)
}

// SameName reports whether two names differ only in capitals, plurals, and what separates their words.
func SameName(a, b string) bool { return singular(a) == singular(b) }

// nameWords splits a name into words in lower case.
func nameWords(name string) []string {
	name = strings.ReplaceAll(strings.ReplaceAll(strings.ToLower(name), "'", ""), "’", "")
	return strings.FieldsFunc(name, func(c rune) bool { return c == ' ' || c == '-' || c == '_' })
}

func letters(name string) string { return strings.Join(nameWords(name), "") }

// singular is [letters] without the endings of regular plurals. The result need not be English.
func singular(name string) string {
	words := nameWords(name)
	for i, word := range words {
		if stem, cut := strings.CutSuffix(word, "ies"); cut {
			words[i] = stem + "y"
		} else if stem, cut := strings.CutSuffix(word, "es"); cut && endsInSibilant(stem) {
			words[i] = stem
		} else if len(word) > 3 && !strings.HasSuffix(word, "ss") {
			words[i] = strings.TrimSuffix(word, "s")
		}
	}
	return strings.Join(words, "")
}

func endsInSibilant(word string) bool {
	return slices.ContainsFunc([]string{"ss", "sh", "ch", "x"}, func(end string) bool { return strings.HasSuffix(word, end) })
}

// abbreviated returns the only word that begins with got, if got is at least a quarter of it.
// A word and its own continuations, such as seed and seeds, count as one.
func abbreviated(got string, valid []string) string {
	begin := slices.DeleteFunc(slices.Clone(valid), func(word string) bool { return !strings.HasPrefix(letters(word), got) })
	if len(got) < 2 || len(begin) == 0 {
		return ""
	}
	shortest := slices.MinFunc(begin, func(a, b string) int { return len(a) - len(b) })
	ambiguous := slices.ContainsFunc(begin, func(word string) bool { return !strings.HasPrefix(word, shortest) })
	if ambiguous || 4*len(got) < len(letters(shortest)) {
		return ""
	}
	return shortest
}

// misspelled returns the word with the fewest edits from got, among those that a slip can explain.
// In a tie it prefers a word of the same length.
func misspelled(got string, valid []string) (best string) {
	least := 0
	for _, word := range valid {
		want := letters(word)
		n := edits(got, want)
		if n <= allowedEdits(got, want) && (best == "" || n < least || n == least && len(want) == len(got)) {
			best, least = word, n
		}
	}
	return best
}

// edits counts the letters to add, remove or replace. Two swapped neighbours are one edit.
func edits(got, want string) int {
	for i := 0; i+1 < len(got); i++ {
		if got[:i]+got[i+1:i+2]+got[i:i+1]+got[i+2:] == want {
			return 1
		}
	}
	return levenshtein.ComputeDistance(got, want)
}

// allowedEdits says how far a misspelling can be from a word. People rarely mistype the start of a
// word, and a few edits turn a short word into an unrelated one: test into list, or node into mode.
func allowedEdits(got, want string) int {
	switch {
	case len(got) < 3 || len(want) < 2:
		return 0
	case len(got) >= 7 && got[:2] == want[:2]:
		return 2
	case len(got) >= 6 || got[0] == want[0]:
		return 1
	}
	return 0
}
