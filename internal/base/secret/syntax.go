package secret

import (
	"regexp"
	"slices"
	"strings"
)

// This file finds a secret by what stands around it.

var (
	// userPart matches after a scheme. A password ends at the last @, because people put them into URLs without escaping them.
	userPart = regexp.MustCompile(`^([^\s:/"]*:[^\s"]+|[^\s:/"?#]+)@`)
	// goAddress is the address of a database in Go's driver for MySQL, which has no scheme.
	goAddress = regexp.MustCompile(`([\w.-]+(?::[^\s"]*)?)@(?:tcp[46]?|unix)\([^\s"]*`)
	query     = regexp.MustCompile(`^[^\s"?]*\?[^\s"'<>]*`)
	// queryValue also knows the & as JSON escapes it, and leaves the punctuation after an address.
	queryValue = regexp.MustCompile(`=([^&\\]*[^&\\,;:.)\]}])`)
)

// inAddresses finds the user part and the query values of each URL and database address.
func inAddresses(text string) (users, values []span) {
	inQuery := func(from int, rest string) {
		address := query.FindString(rest)
		start := strings.IndexByte(address, '?') + 1
		for _, m := range queryValue.FindAllStringSubmatchIndex(address[start:], -1) {
			values = append(values, span{from + start + m[2], from + start + m[3]})
		}
	}
	const afterScheme = "://"
	from := 0
	for part := range strings.SplitSeq(text, afterScheme) { // a list of URLs may have no spaces
		if isSourceFile := strings.HasSuffix(text[:from], "file"+afterScheme); from > 0 && !isSourceFile {
			if m := userPart.FindStringSubmatchIndex(part); m != nil {
				users = append(users, span{from + m[2], from + m[3]})
			}
			inQuery(from, part)
		}
		from += len(part) + len(afterScheme)
	}
	if strings.Contains(text, "@") { // this spares most texts the search
		for _, m := range goAddress.FindAllStringSubmatchIndex(text, -1) {
			users = append(users, span{m[2], m[3]})
			inQuery(m[3], text[m[3]:m[1]])
		}
	}
	return users, values
}

var (
	wordOfName = regexp.MustCompile(`[A-Z]?[a-z]+|[A-Z]+`)
	// These match the words of a name, in lower case and joined by spaces. A plain key or token is a lock's.
	secretWords = regexp.MustCompile(`(password|passwd|passphrase|secret|credential)s?\b|\b(requirepass|masterauth|apikey|pwd)\b|` +
		`(\w pass|\bauth|\bauthorization)$|\b(api|access|private|auth|bearer) ?(key|token)\b`)
	ofSomethingElse = regexp.MustCompile(` (file|path|dir|name|lock)$|\block (\w+ )?(key|token)$`)
	// Each match of secretWords has one of these. They spare most names the regular expressions.
	hints = []string{"pass", "secret", "credential", "auth", "pwd", "key", "token"}
)

func wordsOf(name string) string {
	return strings.ToLower(strings.Join(wordOfName.FindAllString(name, -1), " "))
}

// isSecretName reports whether a variable, field, function or flag with this name has a secret.
func isSecretName(name string) bool {
	lower := strings.ToLower(name)
	if !slices.ContainsFunc(hints, func(hint string) bool { return strings.Contains(lower, hint) }) {
		return false
	}
	words := wordsOf(name)
	return secretWords.MatchString(words) && !ofSomethingElse.MatchString(words)
}

// Each of these matches what follows a name, and captures its value.
var (
	// password="x", 'password': 'x', and the same within a quoted string, or with its end cut off
	quotedValue = regexp.MustCompile(`^(?:\\?["'])?[ \t]*[=:][ \t]*b?(?:"((?:[^"\\\n]|\\.)*)|'((?:[^'\\\n]|\\.)*)|\\"([^\n]*?)(?:\\"|\n|$))`)
	// password=x, password: x, {Password:x}
	bareValue = regexp.MustCompile(`^(?:\\?["'])?(?:[ \t]*=[ \t]*|:[ \t]*)(?:(?:Bearer|Basic) )?([^\s"'=:>(\[{$%][^\s"]*)`)
	// --password x
	nextWord = regexp.MustCompile(`^ +([^\s"'-][^\s"]*)`)
)

var (
	nextField  = regexp.MustCompile(`[,;&]\w+=`)
	isNoSecret = regexp.MustCompile(`^(?i:|none|null|nil|<nil>|undefined|true|false)$`).MatchString
	isPath     = regexp.MustCompile(`^(/[a-z]+|/Users|~|\.\.?)/[\w./@ -]*(:\d+)*$|^[A-Za-z]:\\`).MatchString
	isSource   = regexp.MustCompile(`\.(go|py|[cm]?[jt]s|java|ya?ml|json)$|^[a-z]+\.[a-z]+/\w+(/|$)`).MatchString
)

func maybeSecret(value string) bool { return !isNoSecret(value) && !isPath(value) }

func isNamePart(c byte) bool {
	return c == '_' || c == '-' || '0' <= c && c <= '9' || 'a' <= c|0x20 && c|0x20 <= 'z'
}

// afterNames finds the values that follow a word such as password.
func afterNames(text string) (found []span) {
	for to := 0; to < len(text); to++ {
		from := to
		for to < len(text) && isNamePart(text[to]) {
			to++
		}
		if !isSecretName(text[from:to]) {
			continue
		}
		if s, hasValue := valueAfter(text, span{from, to}); hasValue && maybeSecret(text[s.from:s.to]) {
			found = append(found, s)
		}
	}
	return found
}

func valueAfter(text string, name span) (span, bool) {
	capture := func(re *regexp.Regexp) (s span, ok bool) {
		m := re.FindStringSubmatchIndex(text[name.to:])
		for i := 2; i < len(m); i += 2 {
			if m[i] >= 0 {
				return span{name.to + m[i], name.to + m[i+1]}, true
			}
		}
		return s, false
	}
	if s, isQuoted := capture(quotedValue); isQuoted || isInPath(text, name) {
		return s, isQuoted
	}
	if s, ok := capture(bareValue); ok {
		s = trimmed(text, s)
		return s, !isKeyOrTitle(text, name, s)
	}
	s, ok := capture(nextWord)
	isFlag := text[name.from] == '-'
	return trimmed(text, s), ok && isFlag
}

// trimmed ends a value without quotes before the next field, and before the punctuation around it.
func trimmed(text string, s span) span {
	value := text[s.from:s.to]
	if m := nextField.FindStringIndex(value); m != nil {
		value = value[:m[0]]
	}
	return span{s.from, s.from + len(strings.TrimRight(value, `,;:)]}'\`))}
}

// isKeyOrTitle reports whether a colon joins the parts of a Redis key, as in secret:rotation, or follows the name
// of a lock or a scenario, as in "password-reset: taken".
func isKeyOrTitle(text string, name, value span) bool {
	word, rest := text[name.from:name.to], text[value.from:value.to]
	switch text[name.to:value.from] {
	case ":":
		isLower := word == strings.ToLower(word)
		return strings.HasSuffix(text[:name.from], ":") || isLower && (word != "password" || strings.Contains(rest, ":") || strings.Trim(rest, "0123456789") == "")
	case ": ":
		last := word[strings.LastIndexByte(word, '-')+1:]
		return strings.HasSuffix(text[:name.from], ":") || !isSecretName(last) && last != "key" && last != "Key"
	}
	return false
}

// isInPath reports whether a part of a text is only a part of a path.
func isInPath(text string, part span) bool {
	isPathPart := func(c byte) bool { return isNamePart(c) || strings.IndexByte(`./\@~`, c) >= 0 }
	whole := part
	for whole.from > 0 && isPathPart(text[whole.from-1]) {
		whole.from--
	}
	for whole.to < len(text) && isPathPart(text[whole.to]) {
		whole.to++
	}
	path := text[whole.from:whole.to]
	return whole != part && (isPath(path) || isSource(path))
}
