package lockfile

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/goccy/go-yaml/ast"
	luaparse "github.com/yuin/gopher-lua/parse"

	"github.com/lockchaos/simrun/internal/base/dialect"
	"github.com/lockchaos/simrun/internal/redis/luaeval"
)

// step is one command or script, and so one round trip to Redis.
type step struct {
	line   int
	script string   // empty for a command
	words  []string // the command, or what follows the script in EVAL
	want   string   // the reply that means success; see accepts
}

// null stands for Redis's null reply.
const null = "nil"

// command returns the words to send.
func (s step) command(v values) []string {
	if s.script == "" {
		return v.fill(s.words)
	}
	return append([]string{"EVAL", s.script}, v.fill(s.words)...)
}

// accepts reports whether a reply means success.
func (s step) accepts(reply string, v values) bool {
	if s.want == "" {
		return reply != null && reply != "0"
	}
	return s.want == "any" || reply == v.fill([]string{s.want})[0]
}

// values are what the placeholders stand for.
type values struct {
	key, token string
	lease      time.Duration
}

var (
	placeholders = []string{"KEY", "TOKEN", "LEASE", "SECONDS"}
	placeholder  = regexp.MustCompile(`\b(` + strings.Join(placeholders, "|") + `)\b`)
)

func (v values) fill(words []string) []string {
	filled := slices.Clone(words)
	for i, word := range words {
		// The search is slow, and most words do not need it.
		if slices.Contains(placeholders, word) {
			filled[i] = v.lookup(word)
		} else if len(word) > len("KEY") {
			filled[i] = placeholder.ReplaceAllStringFunc(word, v.lookup)
		}
	}
	return filled
}

func (v values) lookup(name string) string {
	unit := time.Millisecond
	switch name {
	case "KEY":
		return v.key
	case "TOKEN":
		return v.token
	case "SECONDS":
		unit = time.Second
	}
	return strconv.FormatInt(int64((v.lease+unit-1)/unit), 10)
}

// looksLikeLua tells a script from commands.
var looksLikeLua = regexp.MustCompile(`^\s*(--|#!|(if|local|return|for|while|repeat|do)\b|[\w.]+\s*[(=])`)

// beyondDefaults matches the arguments that a script gets only if the file lists them.
var beyondDefaults = regexp.MustCompile(`KEYS\[[2-9]\]|ARGV\[[3-9]\]`)

// readSteps reads commands, a script, a script with its arguments, or a list of these.
func readSteps(n ast.Node) (steps []step, err error) {
	script := script{keys: []string{"KEY"}, args: []string{"TOKEN", "LEASE"}}
	switch n := n.(type) {
	case *ast.SequenceNode:
		for _, item := range n.Values {
			more, err := readSteps(item)
			if err != nil {
				return nil, err
			}
			steps = append(steps, more...)
		}
		return steps, nil
	case *ast.MappingNode:
		_, err = readFields(n, map[string]any{"script": &script.scalar, "keys": &script.keys, "args": &script.args, "success": &script.want})
		if err == nil && script.text == "" {
			err = errorAt(n.GetToken().Position.Line, "script is missing; add it beside this key")
		}
	default:
		if script.scalar, err = readScalar(n); err == nil && !looksLikeLua.MatchString(script.text) {
			return readCommands(script.scalar)
		}
		if at := beyondDefaults.FindStringIndex(script.text); at != nil {
			err = errorAt(script.line+strings.Count(script.text[:at[0]], "\n"),
				`%s is not set; put the script under "script:", with its "keys:" and "args:"`, script.text[at[0]:at[1]])
		}
	}
	if err != nil {
		return nil, err
	}
	return []step{script.step()}, script.compile()
}

// stateful are the commands that change their connection, which the lock's steps do not keep.
var stateful = []string{"MULTI", "EXEC", "WATCH", "SUBSCRIBE", "PSUBSCRIBE", "SSUBSCRIBE", "SELECT", "HELLO", "CLIENT", "RESET", "QUIT"}

// readCommands reads one command from each line.
func readCommands(block scalar) (steps []step, err error) {
	for i, line := range strings.Split(block.text, "\n") {
		s := step{line: block.line + i}
		if s.words, err = (scalar{line, s.line}).words(); err != nil {
			return nil, err
		}
		if n := len(s.words); n == 0 {
			continue
		} else if n > 2 && s.words[n-2] == "=>" {
			s.words, s.want = s.words[:n-2], s.words[n-1]
		}
		switch c := dialect.Default.Lookup(s.words[0], s.words[1:]); {
		case c == nil:
			return nil, errorAt(s.line, "Redis has no command %.40q; write it as in redis-cli", s.words[0])
		case c.Has(dialect.Blocking|dialect.Admin) || slices.Contains(stateful, c.Word):
			return nil, errorAt(s.line, "a lock file cannot use %s; test such a lock in Go or as a worker", c.Word)
		case slices.Contains(s.words, "=>"):
			return nil, errorAt(s.line, "=> takes one word, the reply that means success")
		}
		steps = append(steps, s)
	}
	return steps, nil
}

var word = regexp.MustCompile(`"[^"]*"|'[^']*'|#.*|\S+`)

// words splits a line at spaces. Quotes keep words together, and # begins a comment.
func (s scalar) words() (words []string, err error) {
	for _, w := range word.FindAllString(s.text, -1) {
		switch w[0] {
		case '#':
			continue
		case '"', '\'':
			if len(w) == 1 || w[len(w)-1] != w[0] {
				return nil, errorAt(s.line, "a quote is not closed; end it with %c", w[0])
			}
			w = w[1 : len(w)-1]
		}
		words = append(words, w)
	}
	return words, nil
}

// script is a Lua script as the file gives it.
type script struct {
	scalar
	keys, args []string
	want       string
}

// step declares a variable for each placeholder in the script. The declarations add no line break,
// so that Lua's line numbers stay right.
func (s script) step() step {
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
		if name == "LEASE" || name == "SECONDS" {
			value = "tonumber(" + value + ")"
		}
		prelude = "local " + name + " = " + value + "; " + prelude
	}
	at := 0
	if strings.HasPrefix(s.text, "#!") {
		at = strings.Index(s.text, "\n") + 1
	}
	return step{line: s.line, script: s.text[:at] + prelude + s.text[at:], words: words, want: s.want}
}

func (s script) compile() error {
	_, err := luaeval.Compile(s.text)
	syntax, placed := errors.AsType[*luaparse.Error](err)
	switch {
	case placed && syntax.Pos.Line > 0:
		return errorAt(s.line+syntax.Pos.Line-1, "Lua: %s near %.40q", syntax.Message, cmp.Or(syntax.Token, "the end of the line"))
	case placed:
		return errorAt(s.line+strings.Count(strings.TrimRight(s.text, "\n"), "\n"), "Lua: the script ends too early; is an end, a quote or a bracket missing?")
	case err != nil:
		return errorAt(s.line, "Lua: %v", err)
	}
	return nil
}
