package luaeval

import (
	"math"
	"strconv"
	"strings"

	"github.com/alicebob/miniredis/v2/fpconv"
	lua "github.com/yuin/gopher-lua"

	"github.com/lockchaos/simrun/internal/base/dialect"
)

var constants = map[string]lua.LNumber{
	"LOG_DEBUG": 0, "LOG_VERBOSE": 1, "LOG_NOTICE": 2, "LOG_WARNING": 3,
	"REPL_NONE": 0, "REPL_AOF": 1, "REPL_SLAVE": 2, "REPL_REPLICA": 2, "REPL_ALL": 3,
}

// openRedis adds the library redis.
func (i *interpreter) openRedis() {
	yes := func(l *lua.LState) int { return push(l, lua.LTrue) }
	t := i.library("redis", functions{
		"call":               func(l *lua.LState) int { return i.command(l, true) },
		"pcall":              func(l *lua.LState) int { return i.command(l, false) },
		"error_reply":        errorReply,
		"status_reply":       func(l *lua.LState) int { return push(l, table(l, "ok", l.CheckString(1))) },
		"sha1hex":            func(l *lua.LState) int { return push(l, lua.LString(sha1Hex(lua.LVAsString(asText(l.CheckAny(1)))))) },
		"log":                log,
		"replicate_commands": yes,
		"acl_check_cmd":      yes,
		"setresp":            i.fixedAt(2, "redis.setresp"),
		"set_repl":           i.fixedAt(constants["REPL_ALL"], "redis.set_repl"),
	})
	for name, v := range constants {
		t.RawSetString(name, v)
	}
	t.Metatable = i.lua.SetFuncs(i.lua.NewTable(), functions{"__index": i.version})
}

// fixedAt returns the setter of a setting that must keep its default.
func (i *interpreter) fixedAt(value lua.LNumber, name string) lua.LGFunction {
	return func(l *lua.LState) int {
		if l.CheckNumber(1) != value {
			return i.lacks(l, name)
		}
		return 0
	}
}

// version returns the constants that depend on the server.
func (i *interpreter) version(l *lua.LState) int {
	d := i.env.Dialect
	product, name, _ := strings.Cut(l.ToString(2), "_")
	if d == dialect.Valkey && product == "REDIS" {
		d = dialect.Redis7 // Valkey names the release that it forked from
	}
	if product != strings.ToUpper(d.Product) {
		return push(l, lua.LNil)
	}
	switch name {
	case "VERSION":
		return push(l, lua.LString(d.Release+".0"))
	case "VERSION_NUM":
		number := 0
		for part := range strings.SplitSeq(d.Release, ".") {
			n, _ := strconv.Atoi(part)
			number = (number | n) << 8
		}
		return push(l, lua.LNumber(number))
	}
	return push(l, lua.LNil)
}

func table(l *lua.LState, key, text string) *lua.LTable {
	t := l.CreateTable(0, 1)
	t.RawSetString(key, lua.LString(text))
	return t
}

// command is redis.call, or redis.pcall, which returns errors.
func (i *interpreter) command(l *lua.LState, raises bool) int {
	reply := i.send(l)
	v, _ := readReply(l, reply)
	if raises && reply[0] == '-' {
		l.Error(v, 0)
	}
	return push(l, v)
}

func (i *interpreter) send(l *lua.LState) (reply string) {
	args := make([]string, l.GetTop())
	if len(args) == 0 {
		return "-ERR Please specify at least one argument for this redis lib call\r\n"
	}
	for n := range args {
		switch a := l.Get(n + 1).(type) {
		case lua.LNumber:
			args[n] = argument(float64(a))
		case lua.LString:
			args[n] = string(a)
		default:
			return "-ERR Lua redis lib command arguments must be strings or integers\r\n"
		}
	}
	return i.env.Call(args[0], args[1:])
}

// argument writes a number for a command. Unlike tostring, it keeps all digits.
func argument(f float64) string {
	if f == math.Trunc(f) && math.Abs(f) <= math.MaxInt64/2 {
		return strconv.FormatInt(int64(f), 10)
	}
	return fpconv.Dtoa(f)
}

func errorReply(l *lua.LState) int {
	text := strings.TrimPrefix(l.CheckString(1), "-")
	if !strings.Contains(text, " ") {
		text = "ERR " + text
	}
	return push(l, table(l, "err", text))
}

// log checks its arguments and drops them.
func log(l *lua.LState) int {
	l.CheckInt(1)
	l.CheckAny(2)
	return 0
}

// readReply converts the first reply of a text in RESP2.
func readReply(l *lua.LState, reply string) (v lua.LValue, rest string) {
	head, rest, _ := strings.Cut(reply[1:], "\r\n")
	switch reply[0] {
	case '+':
		return table(l, "ok", head), rest
	case '-':
		return table(l, "err", head), rest
	}
	n, _ := strconv.ParseInt(head, 10, 64)
	switch {
	case reply[0] == ':':
		return lua.LNumber(n), rest
	case n < 0:
		return lua.LFalse, rest
	case reply[0] == '$':
		return lua.LString(rest[:n]), rest[n+2:]
	}
	t := l.CreateTable(int(n), 0)
	for range n {
		v, rest = readReply(l, rest)
		t.Append(v)
	}
	return t, rest
}

var oneLine = strings.NewReplacer("\r", " ", "\n", " ")

func line(kind byte, text string) string { return string(kind) + oneLine.Replace(text) + "\r\n" }

// maxDepth bounds the nesting of tables, which may contain themselves.
const maxDepth = 1000

// encoder converts a script's result to a reply.
type encoder struct{ resp3, tooDeep bool }

func (e *encoder) value(v lua.LValue, depth int) string {
	switch v := v.(type) {
	case lua.LNumber:
		return ":" + strconv.FormatInt(truncate(v), 10) + "\r\n"
	case lua.LString:
		return line('$', strconv.Itoa(len(v))) + string(v) + "\r\n"
	case *lua.LTable:
		return e.table(v, depth)
	}
	switch {
	case v == lua.LTrue:
		return ":1\r\n"
	case e.resp3:
		return "_\r\n"
	}
	return "$-1\r\n"
}

func (e *encoder) table(t *lua.LTable, depth int) string {
	if e.tooDeep = e.tooDeep || depth > maxDepth; e.tooDeep {
		return line('-', "ERR reached lua stack limit")
	}
	if text, is := t.RawGetString("err").(lua.LString); is {
		return line('-', string(text))
	}
	if text, is := t.RawGetString("ok").(lua.LString); is {
		return line('+', string(text))
	}
	var items []string
	for at := 1; t.RawGetInt(at) != lua.LNil; at++ {
		items = append(items, e.value(t.RawGetInt(at), depth+1))
	}
	return line('*', strconv.Itoa(len(items))) + strings.Join(items, "")
}
