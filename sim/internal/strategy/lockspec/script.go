package lockspec

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	luaparse "github.com/yuin/gopher-lua/parse"

	"github.com/lockchaos/simrun/internal/base/dialect"
	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/redis/luaeval"
)

// script is a Lua script as the file gives it.
type script struct {
	scalar
	keys, args []string
	want       condition
	lines      map[string]int // where each key stands; nil for a script without "script:"
}

const stringLiteral = `"""(?s:.*?)"""|'{3}(?s:.*?)'{3}|` + "`[^`]*`|" + quotedText

// gap is what may stand between two strings of a program.
const gap = `(?:[\s+\\]|(?://|#).*(?:\n|$))*`

var (
	// looksLikeLua tells a script from commands.
	looksLikeLua = regexp.MustCompile(`^(\s*(#|//|--).*\n)*\s*(--\[\[|(if|local|return|for|while|repeat|do|function)\b|[\w.]+\s*[(=])|^\s*#!`)

	// inProgram matches a script as it stands in Java, Python, JavaScript or Go: strings that are
	// joined, and perhaps assigned to a variable.
	inProgram = regexp.MustCompile(`^` + gap + `(?:[\w. ]+:?=[\w. ]*)?\(?` + gap + `(?:[rb]?(?:` + stringLiteral + `)` + gap + `)+[),;]*` + gap + `$`)
	literals  = regexp.MustCompile(`(?://|#).*|` + stringLiteral) // and comments

	foreignComment = regexp.MustCompile(`(?m)^[ \t]*(#([^!\n].*)?|//.*)$`)
	luaText        = regexp.MustCompile(`(--)?\[=*\[(?s:.*?)\]=*\]|--.*|` + quotedText) // comments and strings
	argument       = regexp.MustCompile(`\b(KEYS|ARGV)\b(?:\[\s*(\d+)\s*\])?`)
	capitals       = regexp.MustCompile(`^[A-Z][A-Z_]{2,}$`)
)

// unquote returns the content of a script that is still in its program's quotes, or else src.
// Lines keep their numbers where a line break does not change the script.
func unquote(src string) string {
	if !inProgram.MatchString(src) {
		return src
	}
	content := ""
	for _, at := range literals.FindAllStringIndex(src, -1) {
		literal, quote := src[at[0]:at[1]], 1
		if literal[0] == '/' || literal[0] == '#' {
			continue
		}
		if len(literal) >= 6 && literal[1] == literal[0] {
			quote = 3
		}
		part := unescape.Replace(literal[quote : len(literal)-quote])
		betweenWords := content == "" || strings.HasSuffix(content, " ") || strings.HasPrefix(part, " ")
		if behind := strings.Count(src[:at[0]], "\n") - strings.Count(content, "\n"); behind > 0 && betweenWords {
			content += strings.Repeat("\n", behind)
		}
		content += part
	}
	return content
}

// step compiles the script. It declares a variable for each placeholder. The declarations add no
// line break, so that Lua's line numbers stay right.
func (s script) step() (step, error) {
	if err := s.compile(); err != nil {
		return step{}, err
	}
	prelude, words := "", slices.Concat([]string{strconv.Itoa(len(s.keys))}, s.keys, s.args)
	for _, name := range slices.Compact(slices.Sorted(slices.Values(placeholder.FindAllString(s.text, -1)))) {
		value := "table.remove(ARGV)"
		if i := slices.Index(s.keys, name); i >= 0 {
			value = fmt.Sprintf("KEYS[%d]", i+1)
		} else if i := slices.Index(s.args, name); i >= 0 {
			value = fmt.Sprintf("ARGV[%d]", i+1)
		} else {
			words = append(words, name)
		}
		if name != "KEY" && name != "TOKEN" {
			value = "tonumber(" + value + ")"
		}
		prelude = "local " + name + " = " + value + "; " + prelude
	}
	at := 0
	if strings.HasPrefix(s.text, "#!") {
		at = strings.Index(s.text, "\n") + 1
	}
	out := step{line: s.line, script: s.text[:at] + prelude + s.text[at:], words: words, want: s.want, source: s.text}
	err := cmp.Or(s.readArguments(&out), s.readStrings(&out))
	return out, err
}

// lineAt returns the file's line for an offset in the script.
func (s script) lineAt(offset int) int { return s.line + strings.Count(s.text[:offset], "\n") }

// code returns the script with spaces in place of its comments and strings.
func (s script) code() string {
	return luaText.ReplaceAllStringFunc(s.text, func(t string) string { return strings.Repeat(" ", len(t)) })
}

// readArguments notes which placeholders the script reads, and checks that its arguments exist.
func (s script) readArguments(out *step) error {
	code := s.code()
	read := []string{code}
	for _, at := range argument.FindAllStringSubmatchIndex(code, -1) {
		name, list := code[at[0]:at[1]], s.keys
		if strings.HasPrefix(name, "ARGV") {
			list, out.implicit = s.args, s.lines["args"] == 0
		}
		if at[4] < 0 { // the index is computed
			read = append(read, list...)
			continue
		}
		switch n, _ := strconv.Atoi(code[at[4]:at[5]]); {
		case 1 <= n && n <= len(list):
			read = append(read, list[n-1])
		case s.lines == nil:
			return errorAt(s.lineAt(at[0]), `%s is not set; put the script under "script:", with its "keys:" and "args:"`, name)
		default:
			out.warnings = append(out.warnings, errorAt(s.lineAt(at[0]), `%s is nil; add it to "keys:" or "args:"`, name))
		}
	}
	out.uses = placeholder.FindAllString(strings.Join(read, " "), -1)
	for _, arg := range s.args {
		known := placeholder.MatchString(arg) || dialect.Default.Lookup(arg, nil) != nil
		if capitals.MatchString(arg) && !known {
			out.warnings = append(out.warnings, errorAt(s.lines["args"], "%.40s is sent as text; the placeholders are %s", arg, placeholders))
		}
	}
	return nil
}

// readStrings looks for placeholders in Lua's strings, where they stay text.
func (s script) readStrings(out *step) error {
	for _, at := range luaText.FindAllStringIndex(s.text, -1) {
		literal := s.text[at[0]:at[1]]
		name := placeholder.FindString(literal)
		if name == "" || strings.HasPrefix(literal, "--") || strings.Contains(literal, " ") {
			continue
		}
		mistake := errorAt(s.lineAt(at[0]), "%.40s is fixed text in Lua; write %s outside the quotes, and join texts with ..", literal, name)
		if !slices.Contains(out.uses, name) {
			return mistake
		}
		out.warnings = append(out.warnings, mistake)
	}
	return nil
}

func compiles(src string) bool {
	_, err := luaeval.Compile(src)
	return err == nil
}

var straightQuotes = strings.NewReplacer("“", `"`, "”", `"`, "„", `"`, "‘", "'", "’", "'", "\u200b", "")

// compile undoes what pasting did to the script, and checks its syntax.
func (s *script) compile() error {
	s.text = unquote(s.text)
	// YAML takes Lua's length operator for a comment.
	if whole := s.text + " " + s.comment; s.comment != "" && !strings.HasPrefix(s.comment, "# ") && compiles(whole) {
		s.text = whole
	}
	if !compiles(s.text) {
		s.text = straightQuotes.Replace(foreignComment.ReplaceAllString(s.text, ""))
	}
	_, err := luaeval.Compile(s.text)
	syntax, placed := errors.AsType[*luaparse.Error](err)
	switch {
	case placed && syntax.Pos.Line > 0:
		if cause := s.foreignSyntax(); cause != nil && cause.Line <= s.line+syntax.Pos.Line-1 {
			return cause
		}
		return errorAt(s.line+syntax.Pos.Line-1, "Lua: %s near %.40q", syntax.Message, cmp.Or(syntax.Token, "the end of the line"))
	case placed:
		return errorAt(s.line+strings.Count(strings.TrimRight(s.text, "\n"), "\n"), "Lua: the script ends too early; is an end, a quote or a bracket missing?")
	case err != nil:
		return errorAt(s.line, "Lua: %v", err)
	}
	return nil
}

// foreign lists what other languages and web pages leave in a script, with the remedy.
var foreign = []struct{ text, remedy string }{
	{"!=", "write ~="}, {"&&", "write and"}, {"||", "write or"},
	{"&lt;", "write <"}, {"&gt;", "write >"}, {"&quot;", `write "`}, {"&#39;", "write '"},
	{"# ", "begin a comment with --"}, {"//", "begin a comment with --"},
	{`\`, "paste the script with all of its program's quotes, or with none"},
	{"=>", `put the script under "script:", and the reply under "success:"`},
}

// foreignSyntax returns the first thing in the script that is not Lua, or nil.
func (s script) foreignSyntax() *Error {
	code := s.code()
	for i, c := range code {
		if name, _ := text.Lookalike(c); name != "" {
			return errorAt(s.lineAt(i), "this line has %s (%U); type it again", name, c)
		}
		for _, f := range foreign {
			if strings.HasPrefix(code[i:], f.text) {
				return errorAt(s.lineAt(i), "%s is not Lua here; %s", strings.TrimSpace(f.text), f.remedy)
			}
		}
	}
	return nil
}
