package luaeval

import (
	"errors"
	"fmt"
	"math"
	"regexp"
	"strconv"
	"strings"

	lua "github.com/yuin/gopher-lua"
)

// These functions convert the operands of ".." and the bounds of loops. No script can spell their names.
const (
	textOperand   = "(text)"
	numberOperand = "(number)"
)

// openText converts between numbers and text as Lua 5.1 does. gopher-lua keeps all digits,
// and would hide that a time in microseconds loses its last two on Redis.
func (i *interpreter) openText() {
	l := i.lua
	l.Register(textOperand, func(l *lua.LState) int { return push(l, asText(l.Get(1))) })
	l.Register(numberOperand, func(l *lua.LState) int { return push(l, asNumber(l.Get(1))) })
	l.Register("tonumber", toNumber)
	coerce(i.globals, map[string]string{"tostring": "s", "unpack": "-nn"})
	coerce(i.library("table", functions{"concat": concat}), map[string]string{"concat": "-snn", "remove": "-n"})
	library := i.library("string", functions{"format": format})
	coerce(library, map[string]string{
		"byte": "snn", "find": "ssn", "gmatch": "ss", "gsub": "sssn", "len": "s", "lower": "s",
		"match": "ssn", "rep": "sn", "reverse": "s", "sub": "snn", "upper": "s",
	})
	// In gopher-lua the library is its own metatable, so any string hands it out.
	library.RawSetString("__index", lua.LNil)
	meta := l.NewTable()
	meta.RawSetString("__index", library)
	l.SetMetatable(lua.LString(""), meta)
}

// coerce makes functions convert their arguments: s marks a string, and n a number.
func coerce(library *lua.LTable, parameters map[string]string) {
	for name, kinds := range parameters {
		f := library.RawGetString(name).(*lua.LFunction)
		original := f.GFunction
		f.GFunction = func(l *lua.LState) int {
			for at := 1; at <= min(len(kinds), l.GetTop()); at++ {
				switch v := l.Get(at); {
				case kinds[at-1] == 's':
					l.Replace(at, asText(v))
				case kinds[at-1] == 'n' && v != lua.LNil:
					l.Replace(at, checkNumber(l, at))
				}
			}
			return original(l)
		}
	}
}

// asText converts a number to a string, and returns other values as they are.
func asText(v lua.LValue) lua.LValue {
	n, is := v.(lua.LNumber)
	if !is {
		return v
	}
	return lua.LString(strings.TrimPrefix(strings.ToLower(strconv.FormatFloat(float64(n), 'g', 14, 64)), "+"))
}

func toNumber(l *lua.LState) int {
	v, base := l.CheckAny(1), l.OptInt(2, 10)
	if base == 10 {
		return push(l, asNumber(v))
	}
	text := strings.TrimSpace(l.CheckString(1))
	if base == 16 {
		text = strings.TrimPrefix(strings.ToLower(text), "0x")
	}
	if n, err := strconv.ParseUint(text, base, 64); err == nil || errors.Is(err, strconv.ErrRange) {
		return push(l, lua.LNumber(n))
	}
	return push(l, lua.LNil)
}

// asNumber reads a value as C's strtod does. It returns nil if that fails.
func asNumber(v lua.LValue) lua.LValue {
	if v.Type() == lua.LTNumber {
		return v
	}
	text := strings.TrimSpace(lua.LVAsString(v))
	if strings.ContainsAny(text, "xX") && !strings.ContainsAny(text, "pP") {
		text += "p0"
	}
	f, err := strconv.ParseFloat(text, 64)
	if err != nil && !math.IsInf(f, 0) || strings.Contains(text, "_") {
		return lua.LNil
	}
	return lua.LNumber(f)
}

// checkNumber returns an argument that is a number, or a string that holds one.
func checkNumber(l *lua.LState, at int) lua.LNumber {
	n, is := asNumber(l.Get(at)).(lua.LNumber)
	if !is {
		l.TypeError(at, lua.LTNumber)
	}
	return n
}

func concat(l *lua.LState) int {
	t := l.CheckTable(1)
	var parts []string
	for at, last := l.OptInt(3, 1), l.OptInt(4, t.Len()); at <= last; at++ {
		part, is := asText(t.RawGetInt(at)).(lua.LString)
		if !is {
			return fail(l, fmt.Sprintf("invalid value (at index %d) in table for 'concat'", at))
		}
		parts = append(parts, string(part))
	}
	return push(l, lua.LString(strings.Join(parts, l.OptString(2, ""))))
}

var (
	directive = regexp.MustCompile(`%[-+ #0]*\d{0,2}(\.\d{0,2})?.?`)
	quoting   = strings.NewReplacer(`"`, `\"`, `\`, `\\`, "\n", "\\\n", "\r", `\r`, "\x00", `\000`)
)

// format is string.format with the verbs of C. gopher-lua hands them to package fmt.
func format(l *lua.LState) int {
	at := 1
	return push(l, lua.LString(directive.ReplaceAllStringFunc(l.CheckString(1), func(d string) string {
		if d == "%%" {
			return "%"
		}
		at++
		flags, verb := d[:len(d)-1], d[len(d)-1:]
		switch verb {
		case "d", "i":
			return fmt.Sprintf(flags+"d", truncate(checkNumber(l, at)))
		case "u", "o", "x", "X":
			return fmt.Sprintf(strings.Replace(d, "u", "d", 1), uint64(truncate(checkNumber(l, at))))
		case "c":
			return string([]byte{byte(truncate(checkNumber(l, at)))})
		case "e", "E", "f", "g", "G":
			if !strings.Contains(flags, ".") {
				flags += ".6"
			}
			return fmt.Sprintf(flags+verb, float64(checkNumber(l, at)))
		case "s":
			l.CheckString(at)
			return fmt.Sprintf(d, asText(l.Get(at)).String())
		case "q":
			return `"` + quoting.Replace(l.CheckString(at)) + `"`
		}
		fail(l, "invalid option '%"+verb+"' to 'format'")
		return ""
	})))
}
