// Package secret masks passwords and other secrets. A text passes it where it enters simrun from the user's code,
// before it is cut or scrubbed. So results, pages and shards need no filter of their own.
//
// Non-goals: the names of locks and scenarios, keys, tokens and paths, because a report is useless without them. Source
// lines, because the user's repository has them too.
package secret

import (
	"cmp"
	"slices"
	"strings"
)

const (
	mask   = "xxxxx"          // a plain word, which the scrubbing of errors keeps
	fillIn = "FILL_IN_SECRET" // needs no quotes in a shell or a URL
)

// span is the part [from, to) of a text.
type span struct{ from, to int }

func (s span) contains(part span) bool { return s.from <= part.from && part.to <= s.to }

// Mask replaces each secret in a text. The text keeps its lines.
func Mask(text string) string { return replace(text, mask) }

// MaskCommand is [Mask] for a command that the user may run again. It says where to fill a secret in.
func MaskCommand(line string) string { return replace(line, fillIn) }

// MaskArguments is [MaskCommand] for the words of a command.
func MaskArguments(words []string) []string {
	masked := make([]string, len(words))
	for i, word := range words {
		if value, is := flagValue(words, i); is {
			masked[i] = strings.TrimSuffix(word, value) + fillIn
		} else {
			masked[i] = MaskCommand(word)
		}
	}
	return masked
}

// flagValue returns the value of a flag such as -db.password, if the word at i has one.
func flagValue(words []string, i int) (value string, is bool) {
	flag, value, _ := strings.Cut(words[i], "=")
	if !strings.HasPrefix(flag, "-") && i > 0 && !strings.Contains(words[i-1], "=") {
		flag, value = words[i-1], words[i]
	}
	return value, strings.HasPrefix(flag, "-") && isSecretName(flag) && maybeSecret(value)
}

func replace(text, with string) string {
	if text == "" { // as in most events
		return text
	}
	values, keys := known.current()
	users, inQueries := inAddresses(text)
	for i, user := range users {
		if text[user.from] == ':' { // without a name, the colon tells the reader to fill in only a password
			users[i].from++
		}
	}
	found := slices.Concat(users, inQueries, afterNames(text))
	for _, value := range values {
		found = append(found, slices.DeleteFunc(value.in(text), func(s span) bool { return isInPath(text, s) })...)
	}
	if len(found) == 0 {
		return text
	}
	kept := occurrences(text, slices.Concat(keys, redisPhrases))
	slices.SortFunc(found, func(a, b span) int { return cmp.Compare(a.from, b.from) })
	var out strings.Builder
	done := 0
	for _, s := range found {
		if slices.ContainsFunc(kept, func(k span) bool { return k.contains(s) }) {
			continue
		}
		if s.from >= done {
			out.WriteString(text[done:s.from] + with)
		}
		done = max(done, s.to)
	}
	return out.String() + text[done:]
}

// redisPhrases are the parts of Redis's errors that the judge reads, so masking them could change a verdict.
var redisPhrases = []string{"ERR ", "NOSCRIPT", "NOPERM", "WRONGTYPE", "ACL failure", "not an integer", "same slot", "same key slot", "same hash slot", "same hashslot"}

func occurrences(text string, words []string) (found []span) {
	for _, word := range words {
		for from := 0; ; {
			i := strings.Index(text[from:], word)
			if i < 0 {
				break
			}
			from += i + len(word)
			found = append(found, span{from - len(word), from})
		}
	}
	return found
}
