package luaeval

import (
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"

	lua "github.com/yuin/gopher-lua"
)

// openJSON adds the library cjson.
func (i *interpreter) openJSON() {
	t := i.library("cjson", functions{
		"encode": func(l *lua.LState) int { return push(l, lua.LString(i.encode(l, l.CheckAny(1), 0))) },
		"decode": func(l *lua.LState) int {
			var v any
			if err := json.Unmarshal([]byte(l.CheckString(1)), &v); err != nil {
				return fail(l, err.Error())
			}
			return push(l, i.decoded(v))
		},
	})
	t.RawSetString("null", i.null)
	t.Metatable = i.lua.SetFuncs(i.lua.NewTable(), functions{
		"__index": func(l *lua.LState) int { return i.lacks(l, fmt.Sprintf("%.40q", "cjson."+l.ToString(2))) },
	})
}

func (i *interpreter) decoded(v any) lua.LValue {
	switch v := v.(type) {
	case bool:
		return lua.LBool(v)
	case float64:
		return lua.LNumber(v)
	case string:
		return lua.LString(v)
	case []any:
		t := i.lua.CreateTable(len(v), 0)
		for _, item := range v {
			t.Append(i.decoded(item))
		}
		return t
	case map[string]any:
		t := i.lua.CreateTable(0, len(v))
		for _, key := range slices.Sorted(maps.Keys(v)) { // pairs must not differ between runs
			t.RawSetString(key, i.decoded(v[key]))
		}
		return t
	}
	return i.null
}

func (i *interpreter) encode(l *lua.LState, v lua.LValue, depth int) string {
	switch v := v.(type) {
	case lua.LBool:
		return v.String()
	case lua.LNumber:
		if f := float64(v); !math.IsInf(f, 0) && !math.IsNaN(f) {
			return asText(v).String()
		}
	case lua.LString:
		return quote(string(v))
	case *lua.LTable:
		if depth < maxDepth {
			return i.encodeTable(l, v, depth+1)
		}
	}
	if v != lua.LNil && v != i.null {
		fail(l, "Cannot serialise "+v.Type().String())
	}
	return "null"
}

func (i *interpreter) encodeTable(l *lua.LState, t *lua.LTable, depth int) string {
	var parts []string
	if n := arrayLength(l, t); n > 0 {
		for at := range n {
			parts = append(parts, i.encode(l, t.RawGetInt(at+1), depth))
		}
		return "[" + strings.Join(parts, ",") + "]"
	}
	for k, v := t.Next(lua.LNil); k != lua.LNil; k, v = t.Next(k) {
		if !lua.LVCanConvToString(k) {
			fail(l, "Cannot serialise "+k.Type().String()+": table key must be a number or string")
		}
		parts = append(parts, quote(asText(k).String())+":"+i.encode(l, v, depth))
	}
	slices.Sort(parts)
	return "{" + strings.Join(parts, ",") + "}"
}

// arrayLength returns the greatest key of a table whose keys are all positive integers, or 0.
func arrayLength(l *lua.LState, t *lua.LTable) int {
	var last, items lua.LNumber
	for k, _ := t.Next(lua.LNil); k != lua.LNil; k, _ = t.Next(k) {
		n, is := k.(lua.LNumber)
		if !is || n < 1 || float64(n) != math.Trunc(float64(n)) {
			return 0
		}
		last, items = max(last, n), items+1
	}
	if last > max(10, 2*items) {
		fail(l, "Cannot serialise table: excessively sparse array")
	}
	return int(last)
}

// quote escapes as cjson does: slashes too, and no byte beyond ASCII.
func quote(s string) string {
	b := []byte{'"'}
	for _, c := range []byte(s) {
		switch at := strings.IndexByte("\"\\/\b\f\n\r\t", c); {
		case at >= 0:
			b = append(b, '\\', `"\/bfnrt`[at])
		case c < ' ' || c == 0x7f:
			b = fmt.Appendf(b, `\u%04x`, c)
		default:
			b = append(b, c)
		}
	}
	return string(append(b, '"'))
}
