// Package luaeval runs Lua scripts on gopher-lua, with Redis's replies, numbers and errors.
//
// It reuses interpreters, because building one takes far longer than a lock's script. It drops
// an interpreter that a script may have changed.
//
// Functions (FCALL), the libraries struct and cmsgpack, and RESP3 within a script are not
// supported; see [Host].Lack.
package luaeval

import (
	"crypto/sha1"
	"encoding/hex"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"

	lua "github.com/yuin/gopher-lua"
	"github.com/yuin/gopher-lua/parse"

	"github.com/lockchaos/simrun/internal/base/dialect"
)

// Host is the server on which a script runs.
type Host interface {
	// Call applies a command and returns its reply in RESP2.
	Call(name string, args []string) string
	// Lack records that the script uses an unsupported feature.
	Lack(what string)
}

// Env is the input of one run of a script.
type Env struct {
	Host
	Dialect    *dialect.Dialect
	Random     *Random
	Keys, Args []string
	Resp3      bool // the protocol of the reply
}

// Script is a compiled script.
type Script struct {
	SHA                string
	Declares           bool // it begins with #!lua, and so declares its flags:
	NoWrites, AllowOOM bool
	AsksACL            bool // it may call redis.acl_check_cmd, which always says yes

	proto *lua.FunctionProto
	tidy  bool // it cannot change its interpreter
}

// scripts caches compiled scripts by their text.
var (
	scripts  sync.Map
	compiled atomic.Int64
)

// maxScripts bounds scripts: a lock may write a new token into its script each time.
const maxScripts = 1000

// chunkName is a script's name in errors.
const chunkName = "user_script"

// Compile returns the script with that text.
func Compile(text string) (*Script, error) {
	if s, ok := scripts.Load(text); ok {
		return s.(*Script), nil
	}
	s := &Script{AsksACL: strings.Contains(text, "acl_check_cmd"), SHA: sha1Hex(text)}
	body, err := s.readFlags(text)
	if err != nil {
		return nil, err
	}
	chunk, err := parse.Parse(strings.NewReader(body), chunkName)
	if err == nil {
		s.tidy = prepare(chunk)
		s.proto, err = lua.Compile(chunk, chunkName)
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", "Error compiling script (new function)", err)
	}
	s.proto.IsVarArg &^= lua.VarArgNeedsArg // or each run builds a table "arg" that it cannot see
	if compiled.Add(1)%maxScripts == 0 {
		scripts.Clear()
	}
	scripts.Store(text, s)
	return s, nil
}

// readFlags reads a first line such as "#!lua flags=allow-oom", and returns the rest.
func (s *Script) readFlags(text string) (body string, err error) {
	if s.Declares = strings.HasPrefix(text, "#!"); !s.Declares {
		return text, nil
	}
	line, body, valid := strings.Cut(text, "\n")
	words := strings.Fields(line)
	for _, word := range words[1:] {
		flags, is := strings.CutPrefix(word, "flags=")
		valid = valid && is
		for flag := range strings.SplitSeq(flags, ",") {
			switch flag {
			case "no-writes":
				s.NoWrites = true
			case "allow-oom":
				s.AllowOOM = true
			case "", "allow-stale", "no-cluster", "allow-cross-slot-keys":
			default:
				valid = false
			}
		}
	}
	if !valid || words[0] != "#!lua" {
		return "", fmt.Errorf("invalid script shebang: %.100s", line)
	}
	return "\n" + body, nil
}

var interpreters = sync.Pool{New: func() any { return newInterpreter() }}

// Run runs the script and returns the encoded reply.
func (s *Script) Run(env Env) string {
	i := interpreters.Get().(*interpreter)
	reply := i.run(s, env)
	if s.tidy && !i.failed {
		interpreters.Put(i)
	}
	return reply
}

func sha1Hex(s string) string {
	sum := sha1.Sum([]byte(s))
	return hex.EncodeToString(sum[:])
}
