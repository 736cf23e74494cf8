package luaeval

import (
	_ "embed"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	lua "github.com/yuin/gopher-lua"

	"github.com/lockchaos/simrun/internal/base/dialect"
)

// These tests are about the reuse of interpreters. Package redisconformance compares the
// answers of scripts with those of real servers.

// counting answers each command with the number of its arguments.
type counting struct{}

func (counting) Call(_ string, args []string) string { return fmt.Sprintf(":%d\r\n", len(args)) }
func (counting) Lack(string)                         {}

func testEnv(arg string) Env {
	return Env{Host: counting{}, Dialect: dialect.Default, Random: new(Unseeded), Keys: []string{"k", "l"}, Args: []string{arg, "5000"}}
}

// lockScripts returns the scripts of this module's locks, by file.
func lockScripts(t testing.TB) map[string]string {
	t.Helper()
	found := map[string]string{}
	err := filepath.WalkDir("../../../lock", func(path string, _ fs.DirEntry, err error) error {
		if err != nil || filepath.Ext(path) != ".lua" {
			return err
		}
		text, err := os.ReadFile(path)
		found[filepath.Base(path)] = string(text)
		return err
	})
	if err != nil || len(found) < 8 {
		t.Fatalf("only %d scripts of locks were found: %v", len(found), err)
	}
	return found
}

// A new interpreter for each script would double the time of a simulation.
func TestScriptsOfLocksShareInterpreters(t *testing.T) {
	for name, text := range lockScripts(t) {
		if s, err := Compile(text); err != nil || !s.tidy {
			t.Errorf("%s needs a new interpreter each time: %v", name, err)
		}
	}
}

// odd has one script on each line. Many try to change their interpreter.
//
//go:embed testdata/odd.txt
var odd string

func lines(s string) []string { return strings.Split(strings.Trim(s, "\n"), "\n") }

func TestNoScriptSeesAnother(t *testing.T) {
	for _, text := range []string{`string.rep = nil`, `local s = ('').__index s.rep = nil`, `getmetatable('').__index.rep = nil`} {
		var got string
		for _, text := range []string{text, `return ('a'):rep(2)`} {
			s, err := Compile(text)
			if err != nil {
				t.Fatal(err)
			}
			got = s.Run(testEnv(""))
		}
		if got != "$2\r\naa\r\n" {
			t.Errorf("after %s, the next script answers %q", text, got)
		}
	}
}

// inside lists all that can be reached in an interpreter from its globals.
func inside(i *interpreter) string {
	var found []string
	seen := map[*lua.LTable]bool{}
	var walk func(path string, v lua.LValue)
	walk = func(path string, v lua.LValue) {
		found = append(found, fmt.Sprintf("%s %v", path, v))
		t, ok := v.(*lua.LTable)
		if !ok || seen[t] {
			return
		}
		seen[t] = true
		walk(path+"'s metatable", i.lua.GetMetatable(t))
		fields := map[string]lua.LValue{}
		t.ForEach(func(k, v lua.LValue) { fields[k.String()] = v })
		for _, k := range slices.Sorted(maps.Keys(fields)) {
			if k != "KEYS" && k != "ARGV" {
				walk(path+"."+k, fields[k])
			}
		}
	}
	walk("_G", i.globals)
	walk("a string's metatable", i.lua.GetMetatable(lua.LString("")))
	return fmt.Sprintf("%s\nand a stack of %d", strings.Join(found, "\n"), i.lua.GetTop())
}

var slow = regexp.MustCompile(`while|repeat|for|goto|function|rep|collect`)

// FuzzScript looks for what a script leaves in an interpreter that is used again.
func FuzzScript(f *testing.F) {
	for _, text := range slices.AppendSeq(lines(odd), maps.Values(lockScripts(f))) {
		f.Add(text, "7")
	}
	f.Fuzz(func(t *testing.T, text, arg string) {
		s, err := Compile(text)
		if err != nil || slow.MatchString(text) && !slices.Contains(lines(odd), text) {
			t.Skip("does not compile, or may take long")
		}
		i := newInterpreter()
		untouched := inside(i)
		if reply := i.run(s, testEnv(arg)); !strings.HasSuffix(reply, "\r\n") {
			t.Errorf("%q answers %q", text, reply)
		}
		if got := inside(i); s.tidy && !i.failed && got != untouched {
			t.Errorf("%q left\n%s\nin what was\n%s", text, got, untouched)
		}
	})
}
