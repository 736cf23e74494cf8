package lockspec

import (
	"regexp"
	"strconv"
	"strings"

	"github.com/goccy/go-yaml/ast"
	"github.com/goccy/go-yaml/token"

	"github.com/lockchaos/simrun/internal/base/text"
)

const quotedText = `"(?:[^"\\]|\\(?s:.))*"|'(?:[^'\\]|\\(?s:.))*'`

var (
	commandWord = regexp.MustCompile(quotedText + `|(?:#|//|--\s).*|=>.*|\S+`)
	listWord    = regexp.MustCompile(quotedText + `|#.*|[^\s,]+`)

	// foreignPlaceholder matches the ways in which other texts mark a value to fill in.
	foreignPlaceholder = regexp.MustCompile(`^(\$\{?\w.*|<\w.*|\{+\w*\}+|%[sdv]|\[\w+\]|(KEYS|ARGV)\[\d+\])$`)

	unescape = strings.NewReplacer(`\"`, `"`, `\'`, `'`, `\\`, `\`, `\n`, "\n", `\t`, "\t", "\\\n", "\n")
)

// plain replaces the characters that web pages put in place of plain ones.
func plain(s string) string {
	var b strings.Builder
	for _, c := range s {
		_, replacement := text.Lookalike(c)
		b.WriteString(replacement)
	}
	return b.String()
}

// words splits a line as redis-cli does. It drops a comment, commas after words, and a final
// semicolon. It returns the rest from => on separately.
func (s scalar) words(pattern *regexp.Regexp) (words []string, arrow string, err error) {
	ended := false
	for _, w := range pattern.FindAllString(plain(s.text), -1) {
		switch {
		case w[0] == '#' || strings.HasPrefix(w, "//") || strings.HasPrefix(w, "-- "):
		case strings.HasPrefix(w, "=>"):
			arrow = w
		case ended || w == "&&" || w == "||":
			return nil, "", errorAt(s.line, "this line has several commands; put | after the key, and each command on a line of its own")
		case w[0] == '"' || w[0] == '\'':
			if len(w) == 1 || w[len(w)-1] != w[0] {
				return nil, "", errorAt(s.line, "a quote is not closed; end it with %c", w[0])
			}
			words = append(words, unescape.Replace(w[1:len(w)-1]))
		default:
			ended = strings.HasSuffix(w, ";")
			if w = strings.TrimRight(w, ",;"); w == "" {
				continue
			}
			if err := s.checkWord(w, words); err != nil {
				return nil, "", err
			}
			words = append(words, w)
		}
	}
	return words, arrow, nil
}

// checkWord refuses an unquoted word that its author hardly means as text.
func (s scalar) checkWord(w string, before []string) error {
	afterTime := len(before) > 0 && endsInTime.MatchString(before[len(before)-1])
	switch {
	case foreignPlaceholder.MatchString(w) && !placeholder.MatchString(w):
		return errorAt(s.line, "%.40s is no placeholder; use one of %s, or put fixed text in quotes", w, placeholders)
	case w == "->" || w == "==" || w == "→" || strings.Contains(w, "=>"):
		return errorAt(s.line, "%.40s would be sent to Redis; write a space and => before the reply that means success", w)
	case afterTime && len(w) == 1 && strings.Contains("+-*/", w):
		return errorAt(s.line, "%s would be sent to Redis; write arithmetic without spaces, as in NOW+LEASE", w)
	case hasArithmetic.MatchString(w) && !isNumber(strings.TrimPrefix(values{}.fillWord(w), "(")) && !strings.ContainsAny(w, ":|"):
		return errorAt(s.line, "%.40s is no number; compute only with NOW, LEASE, SECONDS and whole numbers", w)
	}
	return nil
}

var (
	endsInTime    = regexp.MustCompile(`\b(` + numeric + `)$`)
	hasArithmetic = regexp.MustCompile(`\b(` + numeric + `)[+*(]|[+*](` + numeric + `)\b`)
)

func isNumber(s string) bool {
	_, err := strconv.ParseInt(s, 10, 64)
	return err == nil
}

// readList reads words that spaces or commas separate, or a YAML list of them.
func readList(n ast.Node) (all []string, err error) {
	items := []ast.Node{n}
	list, isList := n.(*ast.SequenceNode)
	if isList {
		items = list.Values
	}
	for _, item := range items {
		v, err := readScalar(item)
		if err != nil {
			return nil, err
		}
		if isList && item.GetToken().Indicator == token.QuotedScalarIndicator {
			all = append(all, v.text)
			continue
		}
		words, arrow, err := v.words(listWord)
		if err != nil {
			return nil, err
		}
		if arrow != "" {
			return nil, errorAt(v.line, `=> follows only a command; give a script "success:"`)
		}
		all = append(all, words...)
	}
	return all, nil
}
