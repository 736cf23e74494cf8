package luaeval

import (
	"errors"
	"fmt"
	"strings"
	"sync"

	lua "github.com/yuin/gopher-lua"

	"github.com/lockchaos/simrun/internal/base/dialect"
)

// interpreter runs one script at a time.
type interpreter struct {
	lua     *lua.LState
	globals *lua.LTable
	env     Env            // of the current script
	onError *lua.LFunction // sets failed and line
	failed  bool           // an error has left variables of unfinished functions behind
	line    int            // of the last error
	null    lua.LValue     // cjson.null
}

// maxCalls is how deep calls nest in Lua 5.1.
const maxCalls = 20000

func newInterpreter() *interpreter {
	l := lua.NewState(lua.Options{
		SkipOpenLibs: true, CallStackSize: maxCalls, MinimizeStackMemory: true,
		RegistrySize: 512, RegistryGrowStep: 8192, RegistryMaxSize: 10 * maxCalls,
	})
	for _, open := range []lua.LGFunction{lua.OpenBase, lua.OpenCoroutine, lua.OpenTable, lua.OpenString, lua.OpenMath} {
		l.Push(l.NewFunction(open))
		l.Call(0, 0)
	}
	i := &interpreter{lua: l, globals: l.G.Global, null: l.NewUserData()}
	i.onError = l.NewFunction(i.noteError)
	for _, name := range []string{"dofile", "loadfile", "module", "require", "print", "_printregs", "newproxy", "_GOPHER_LUA_VERSION"} {
		l.SetGlobal(name, lua.LNil) // Redis has none of them
	}
	l.SetGlobal("KEYS", list(l, nil))
	l.SetGlobal("ARGV", list(l, nil))
	l.Register("pcall", i.pcall)
	i.openRedis()
	i.openText()
	i.openMath()
	i.openJSON()
	i.globals.Metatable = l.SetFuncs(l.NewTable(), functions{
		"__index":    i.missingGlobal,
		"__newindex": func(l *lua.LState) int { return fail(l, "Attempt to modify a readonly table") },
	})
	return i
}

type functions = map[string]lua.LGFunction

// library adds functions to a global table, which it creates if need be.
func (i *interpreter) library(name string, add functions) *lua.LTable {
	t, exists := i.globals.RawGetString(name).(*lua.LTable)
	if !exists {
		t = i.lua.CreateTable(0, len(add))
		i.globals.RawSetString(name, t)
	}
	return i.lua.SetFuncs(t, add)
}

func (i *interpreter) missingGlobal(l *lua.LState) int {
	name := l.ToString(2)
	switch d := i.env.Dialect; {
	case name == "server" && (d.Lenient || d == dialect.Valkey):
		return push(l, i.globals.RawGetString("redis"))
	case name == "os" && d != dialect.Redis7: // a script takes no time
		return push(l, l.SetFuncs(l.NewTable(), functions{"clock": func(l *lua.LState) int { return push(l, lua.LNumber(0)) }}))
	case name == "struct" || name == "cmsgpack":
		return i.lacks(l, "library "+name)
	}
	return fail(l, "Script attempted to access nonexistent global variable '"+name+"'")
}

// lacks ends a script that uses an unsupported feature.
func (i *interpreter) lacks(l *lua.LState, what string) int {
	i.env.Lack(what + " for scripts")
	return fail(l, "miniredis has no "+what)
}

func (i *interpreter) run(s *Script, env Env) string {
	i.env = env
	defer func() { i.env = Env{} }()
	i.globals.RawSetString("KEYS", list(i.lua, env.Keys))
	i.globals.RawSetString("ARGV", list(i.lua, env.Args))
	i.lua.Push(i.lua.NewFunctionFromProto(s.proto))
	if err := i.lua.PCall(0, 1, i.onError); err != nil {
		i.failed = true
		thrown, coded := thrownBy(err)
		text := lua.LVAsString(thrown)
		if !coded {
			text = "ERR " + text
		}
		return line('-', fmt.Sprintf("%s script: %s, on @%s:%d.", text, s.SHA, chunkName, i.line))
	}
	defer i.lua.SetTop(0)
	return (&encoder{resp3: env.Resp3}).value(i.lua.Get(1), 0)
}

// noteError is the handler of all errors. Without a handler, gopher-lua cuts every closure
// off its variables at an error, even if the script catches it.
func (i *interpreter) noteError(l *lua.LState) int {
	i.failed, i.line = true, 0
	for level := 1; level <= 3 && i.line == 0; level++ {
		_, _ = fmt.Sscanf(strings.TrimPrefix(l.Where(level), chunkName), ":%d", &i.line) // a Go function has no line
	}
	return 1
}

// thrownBy returns the value of an error. For a command's error it returns the text, which
// begins with an error code.
func thrownBy(err error) (v lua.LValue, coded bool) {
	e, is := errors.AsType[*lua.ApiError](err)
	if !is {
		return lua.LString(err.Error()), false
	}
	if t, is := e.Object.(*lua.LTable); is && t.RawGetString("err").Type() == lua.LTString {
		return t.RawGetString("err"), true
	}
	return e.Object, false
}

func (i *interpreter) pcall(l *lua.LState) int {
	l.CheckAny(1)
	if err := l.PCall(l.GetTop()-1, lua.MultRet, i.onError); err != nil {
		i.failed = true
		thrown, _ := thrownBy(err)
		return push(l, lua.LFalse) + push(l, thrown)
	}
	l.Insert(lua.LTrue, 1)
	return l.GetTop()
}

func list(l *lua.LState, of []string) *lua.LTable {
	t := l.CreateTable(len(of), 0)
	for _, s := range of {
		t.Append(lua.LString(s))
	}
	return t
}

// push returns one value to the script.
func push(l *lua.LState, v lua.LValue) int {
	l.Push(v)
	return 1
}

// fail raises an error at the script's calling line.
func fail(l *lua.LState, text string) int {
	l.RaiseError("%s", text)
	return 0
}

// initialGlobals returns the names of the globals of a new interpreter.
var initialGlobals = sync.OnceValue(func() map[string]bool {
	names := map[string]bool{"server": true}
	newInterpreter().globals.ForEach(func(k, _ lua.LValue) { names[k.String()] = true })
	return names
})
