package secret

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"sync"
	"unicode/utf16"
)

// This file has the secrets that are masked wherever they stand.

const (
	shortest  = 8  // a shorter value may be an ordinary word or number
	maxRecent = 64 // a client may send a new password on each connection, and each live run has its own key
)

var known knowledge

type knowledge struct {
	mu       sync.Mutex
	environ  []string // from which given was read; a test may set variables at any time
	given    []string // by the environment and the command line
	sent     []string // in AUTH
	values   []value  // given and sent
	keys     []string
	listener func(string)
}

func (k *knowledge) current() (values []value, keys []string) {
	environ := os.Environ()
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.values == nil || !slices.Equal(environ, k.environ) {
		k.environ, k.given = environ, givenBy(environ, os.Args)
		k.values = valuesOf(slices.Concat(k.given, k.sent))
	}
	return k.values, k.keys
}

var (
	// In the environment, a token or a key is usually that of some service.
	secretVariable = regexp.MustCompile(`(key|token|pw)$|^pass$`)
	lockVariable   = regexp.MustCompile(`\b(lock|lease|owner|fence|fencing) (\w+ )?(key|token)$`)
	onlyTheWord    = regexp.MustCompile(`^(?i:password)$`)
)

func givenBy(environ, args []string) (values []string) {
	within := func(text string) {
		users, _ := inAddresses(text)
		for _, s := range users { // the name of a user and a query's values may be ordinary words
			part := text[s.from:s.to]
			values = append(values, part[strings.IndexByte(part, ':')+1:])
		}
		for _, s := range afterNames(text) {
			values = append(values, text[s.from:s.to])
		}
	}
	for _, variable := range environ {
		name, value, _ := strings.Cut(variable, "=")
		words := wordsOf(name)
		isSecret := isSecretName(name) && name != "PWD" || secretVariable.MatchString(words) && !lockVariable.MatchString(words)
		if within(value); isSecret && maybeSecret(value) {
			values = append(values, value)
		}
	}
	for i, word := range args {
		if value, is := flagValue(args, i); is {
			values = append(values, value)
		}
		within(word)
	}
	return values
}

// value finds a known secret, also where a string literal, JSON or a URL has escaped some of its characters.
type value struct {
	plain   string // its longest part that nothing escapes
	pattern *regexp.Regexp
}

// valuesOf never returns nil.
func valuesOf(secrets []string) []value {
	values := []value{}
	for _, secret := range slices.Compact(slices.Sorted(slices.Values(secrets))) {
		for line := range strings.Lines(strings.ToValidUTF8(secret, "\n")) { // a masked text keeps its lines
			if line = strings.TrimSpace(line); len(line) >= shortest && !onlyTheWord.MatchString(line) {
				plain := slices.MaxFunc(escapable.Split(line, -1), func(a, b string) int { return len(a) - len(b) })
				values = append(values, value{plain, regexp.MustCompile(escapable.ReplaceAllStringFunc(line, anyForm))})
			}
		}
	}
	return values
}

var escapable = regexp.MustCompile(`[^A-Za-z0-9]`)

// anyForm returns the pattern of a character with its escapes, which may themselves be escaped.
func anyForm(char string) string {
	var inURL, inJSON string
	for _, b := range []byte(char) {
		inURL += fmt.Sprintf("%%(?:25)*%02x", b)
	}
	for _, unit := range utf16.Encode([]rune(char)) {
		inJSON += fmt.Sprintf(`\\+u%04x`, unit)
	}
	if char == " " {
		inURL += `|\+`
	}
	return `(?:\\*` + regexp.QuoteMeta(char) + `|(?i:` + inURL + `|` + inJSON + `))`
}

func (v value) in(text string) (found []span) {
	if strings.Contains(text, v.plain) {
		for _, m := range v.pattern.FindAllStringIndex(text, -1) {
			found = append(found, span{m[0], m[1]})
		}
	}
	return found
}

// NoteCommand learns the password of a Redis command, if it has one. name is in lower case.
func NoteCommand(name string, args []string) {
	switch {
	case name == "auth" && len(args) > 0:
		Learn(args[len(args)-1])
	case name == "hello":
		if i := slices.IndexFunc(args, func(arg string) bool { return strings.EqualFold(arg, "auth") }); i >= 0 && i+2 < len(args) {
			Learn(args[i+2]) // after the user
		}
	}
}

// Learn makes this process mask the values from now on.
func Learn(values ...string) {
	for _, value := range values {
		known.mu.Lock()
		isNew, listener := value != "" && !slices.Contains(known.sent, value), known.listener
		if isNew {
			known.sent, known.values = withRecent(known.sent, value), nil
		}
		known.mu.Unlock()
		if isNew && listener != nil {
			listener(value)
		}
	}
}

// Learned returns the values of [Learn], for another process.
func Learned() []string {
	known.mu.Lock()
	defer known.mu.Unlock()
	return known.sent
}

// OnLearn sets the function that gets each new value of [Learn].
func OnLearn(listener func(value string)) {
	known.mu.Lock()
	defer known.mu.Unlock()
	known.listener = listener
}

// KeepKeys exempts the keys of a lock, even if a secret is a part of one.
func KeepKeys(keys ...string) {
	known.mu.Lock()
	defer known.mu.Unlock()
	for _, key := range keys {
		if key != "" && !slices.Contains(known.keys, key) {
			known.keys = withRecent(known.keys, key)
		}
	}
}

// withRecent returns a new list, because readers keep the old one.
func withRecent(list []string, value string) []string {
	return slices.Concat(list[max(0, len(list)+1-maxRecent):], []string{strings.Clone(value)})
}
