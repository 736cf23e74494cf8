package lockspec

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/goccy/go-yaml/ast"

	"github.com/lockchaos/simrun/internal/base/dialect"
)

// step is one command or script, and so one round trip to Redis. A step without words is "else"
// or "fail".
type step struct {
	line   int
	fails  bool     // the line "fail"
	script string   // empty for a command
	words  []string // the command, or what follows the script in EVAL
	want   condition

	// The dry run explains failures with these.
	uses     []string // the placeholders that the step reads
	source   string   // as the author wrote it
	implicit bool     // a script that reads ARGV, although the file lists no arguments
	warnings []*Error
}

func (s step) isElse() bool { return s.words == nil && !s.fails }

// null stands for Redis's null reply.
const null = "nil"

// command returns the words to send.
func (s step) command(v values) []string {
	if s.script == "" {
		return v.fill(s.words)
	}
	return append([]string{"EVAL", s.script}, v.fill(s.words)...)
}

// refusesWith reports whether an error reply is a text from the script, and so its way to say no.
func (s step) refusesWith(message string) bool {
	return s.script != "" && hasQuoted(s.source, message, strings.TrimPrefix(message, "ERR "))
}

// hasQuoted reports whether one of the texts stands in quotes in source.
func hasQuoted(source string, texts ...string) bool {
	return slices.ContainsFunc(texts, func(t string) bool {
		return strings.Contains(source, `"`+t+`"`) || strings.Contains(source, "'"+t+"'")
	})
}

// follow tries the steps in order. After a failure it continues behind the next "else".
func follow(steps []step, try func(step) (bool, error)) (ok bool, err error) {
	ok = true
	for _, s := range steps {
		switch {
		case s.isElse() && ok:
			return true, nil
		case s.isElse():
			ok = true
		case ok:
			if ok, err = try(s); err != nil {
				return false, err
			}
		}
	}
	return ok, nil
}

// condition says which replies mean success. The zero value accepts all but nil and 0.
type condition struct {
	item              int // which item of a list stands for the reply, from 0
	operator, operand string
}

func (c condition) isDefault() bool { return c.operator == "" && c.operand == "" }

// itemChoice matches the start of a condition such as "item 2 > 0".
var itemChoice = regexp.MustCompile(`^\s*item +([1-9]\d{0,3})(\s+|$)`)

var conditionParts = regexp.MustCompile(`(?s)^\s*(?:\(integer\)|(<=|>=|!=|<|>))?\s*(.*?)\s*$`)

func readCondition(v scalar) (condition, error) {
	var c condition
	if choice := itemChoice.FindStringSubmatch(v.text); choice != nil {
		n, _ := strconv.Atoi(choice[1]) // it has only a few digits
		c.item, v.text = n-1, v.text[len(choice[0]):]
	}
	m := conditionParts.FindStringSubmatch(v.text)
	c.operator, c.operand = m[1], m[2]
	if c.operator == "<" && strings.HasSuffix(c.operand, ">") { // a text such as <TOKEN>
		return condition{item: c.item, operand: "<" + c.operand}, nil
	}
	if c.operand == "(nil)" {
		c.operand = null
	}
	if c.operator != "" && c.operator != "!=" && !isNumber(values{}.fillWord(c.operand)) {
		return c, errorAt(v.line, "%s takes a whole number or a time, as in < NOW", c.operator)
	}
	return c, nil
}

// decisive returns the part of go-redis's reply that the condition tests, as text.
func (c condition) decisive(reply any) string {
	if items, isList := reply.([]any); isList {
		if reply = nil; c.item < len(items) {
			reply = items[c.item]
		}
	}
	if reply == nil {
		return null
	}
	return fmt.Sprint(reply)
}

func (c condition) accepts(reply string, v values) bool {
	operand := v.fillWord(c.operand)
	switch {
	case c.isDefault():
		return reply != null && reply != "0"
	case c.operator == "":
		return c.operand == "any" || reply == operand
	case c.operator == "!=":
		return reply != operand
	}
	got, err := strconv.ParseFloat(reply, 64)
	if err != nil && reply != null { // a missing key counts as 0, as in INCR
		return false
	}
	bound, _ := strconv.ParseFloat(operand, 64)
	return strings.ContainsRune(c.operator, rune("<=>"[1+cmp.Compare(got, bound)]))
}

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
		script.lines, err = readFields(n, map[string]any{"script": &script.scalar, "keys": &script.keys, "args": &script.args, "success": &script.want})
		if err == nil && script.text == "" {
			err = errorAt(n.GetToken().Position.Line, "script is missing; add it beside this key")
		}
	default:
		if script.scalar, err = readScalar(n); err == nil && !looksLikeLua.MatchString(unquote(script.text)) {
			return readCommands(script.scalar)
		}
	}
	if err != nil {
		return nil, err
	}
	s, err := script.step()
	return []step{s}, err
}

// checkOrder refuses steps that cannot run when their author expects it.
func checkOrder(steps []step) error {
	created := "" // by a SETNX that must have succeeded
	for i, s := range steps {
		switch {
		case s.isElse() && (i == 0 || i == len(steps)-1 || steps[i-1].isElse()):
			return errorAt(s.line, "else needs a step before it and one after it")
		case s.isElse():
			created = ""
		case s.fails && i == 0:
			return errorAt(s.line, "fail needs a step before it")
		case i > 0 && steps[i-1].fails:
			return errorAt(s.line, `this step follows fail, and so never runs; move it up, or write a line "else" before it`)
		case len(s.words) < 2:
		case strings.EqualFold(s.words[0], "SETNX") && s.want.isDefault():
			created = s.words[1]
		case strings.EqualFold(s.words[0], "GETSET") && s.words[1] == created:
			return errorAt(s.line, `GETSET runs only if SETNX succeeded; write a line "else" after SETNX, and "=> < NOW" after GET and GETSET`)
		}
	}
	return nil
}

// stateful are the commands that change their connection, which the lock's steps do not keep.
var stateful = []string{"SUBSCRIBE", "PSUBSCRIBE", "SSUBSCRIBE", "SELECT", "HELLO", "CLIENT", "RESET", "QUIT"}

// These match the parts of a pasted session of redis-cli that are no command.
var (
	prompt = regexp.MustCompile(`^\s*((redis )?[\w.:\[\]-]*>\s|(\$ )?(redis|valkey)-cli\s)`)
	output = regexp.MustCompile(`^\s*(OK|\((integer|nil|error)\).*|"[^"]*")\s*$`)
)

// readCommands reads one command from each line.
func readCommands(block scalar) (steps []step, err error) {
	for i, line := range strings.Split(block.text, "\n") {
		s := step{line: block.line + i, source: plain(line)}
		words, arrow, err := scalar{text: prompt.ReplaceAllString(line, ""), line: s.line}.words(commandWord)
		switch {
		case err != nil:
			return nil, err
		case len(words) == 0 && arrow == "":
			continue
		case len(words) == 0:
			return nil, errorAt(s.line, "=> belongs on the line of its command")
		case len(words) == 1 && arrow == "" && strings.EqualFold(words[0], "fail"):
			s.fails = true
		case len(words) > 1 || !strings.EqualFold(strings.TrimSuffix(words[0], ":"), "else"):
			if err := s.setCommand(words, arrow); err != nil {
				return nil, err
			}
		}
		steps = append(steps, s)
	}
	return steps, nil
}

func (s *step) setCommand(words []string, arrow string) error {
	switch c := dialect.Default.Lookup(words[0], words[1:]); {
	case c == nil && output.MatchString(s.source):
		return errorAt(s.line, "this is a reply of Redis; remove it, or write it after the command and =>")
	case c == nil && (strings.EqualFold(words[0], "else") || strings.EqualFold(words[0], "fail")):
		return errorAt(s.line, "%s needs a line of its own", strings.ToLower(words[0]))
	case c == nil && looksLikeLua.MatchString(strings.TrimLeft(s.source, " \t\"'`")):
		return errorAt(s.line, "this is Lua among other text; paste the script alone, or make it an item of a YAML list")
	case c == nil:
		return errorAt(s.line, "Redis has no command %.40q; write it as in redis-cli", words[0])
	case slices.Contains([]string{"WATCH", "MULTI", "EXEC"}, c.Word):
		return errorAt(s.line, "a lock spec cannot use %s; one script can stand in for WATCH, GET, MULTI and EXEC, as in: return redis.call('GET', KEY) == TOKEN and redis.call('DEL', KEY)", c.Word)
	case c.Has(dialect.Blocking|dialect.Admin) || slices.Contains(stateful, c.Word):
		return errorAt(s.line, "a lock spec cannot use %s; test such a lock in Go or as a worker", c.Word)
	}
	s.words, s.uses = words, placeholder.FindAllString(strings.Join(words, " ")+" "+arrow, -1)
	if arrow == "" {
		return nil
	}
	arrow = strings.TrimPrefix(arrow, "=>")
	choice := itemChoice.FindString(arrow)
	parts := conditionParts.FindStringSubmatch(arrow[len(choice):])
	reply, more, err := scalar{text: parts[2], line: s.line}.words(commandWord)
	if err != nil {
		return err
	}
	onlyChoice := choice != "" && len(reply) == 0
	if len(reply) != 1 && !onlyChoice || more != "" {
		return errorAt(s.line, "=> takes one word, the reply that means success")
	}
	s.want, err = readCondition(scalar{text: choice + parts[1] + strings.Join(reply, ""), line: s.line})
	return err
}
