//go:build ci

package redisconformance

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// family is a group of generated cases.
type family struct {
	what  string
	cases []script
}

// add adds a case whose steps are separated by " | ". Connection a sends bare commands.
func (f *family) add(t *testing.T, parts ...string) {
	t.Helper()
	c := script{name: strings.Join(parts, " | ")}
	for line := range strings.SplitSeq(c.name+" | keys", " | ") {
		if line[0] < 'a' {
			line = "a> " + line
		}
		s, err := parseStep(line)
		if err != nil {
			t.Fatal(err)
		}
		c.steps = append(c.steps, s)
	}
	f.cases = append(f.cases, c)
}

// entries returns the lines of a file of the corpus, without comments.
func entries(t *testing.T, name string) []string {
	t.Helper()
	return slices.DeleteFunc(strings.Split(read(t, "testdata/corpus/"+name+".txt"), "\n"),
		func(line string) bool { return line == "" || line[0] == '#' })
}

// states are what a lock may find under its key.
var states = []string{
	"DEL k", "SET k a PX 90400", "SET k 7", "HSET k a 1 b 2 | PEXPIRE k 90400", "RPUSH k a b a", "ZADD k 1 a 2.5 b", "SADD k a",
}

// scripted sends a command from a script.
func scripted(command string) string { return `EVAL "return redis.call(unpack(ARGV))" 0 ` + command }

// corpus builds the cases on which the servers are compared.
func corpus(t *testing.T) []family {
	t.Helper()
	lua := family{what: "Lua: numbers, text, errors, libraries"}
	for _, text := range entries(t, "lua") {
		lua.add(t, "SET k a", "EVAL "+strconv.Quote(text)+" 2 k l a 30000")
	}
	single := family{what: "a command on each type of key; in RESP3, in MULTI, in a script; under WATCH"}
	commands := entries(t, "commands")
	for _, c := range commands {
		for _, state := range states {
			single.add(t, state, "b> WATCH k", c, "b> MULTI", "b> EXEC", "keys",
				"FLUSHALL", state, "c3> "+c, "FLUSHALL", state, "MULTI", c, "INCR n", "EXEC", "FLUSHALL", state, scripted(c))
		}
	}
	refused := family{what: "commands, transactions and scripts at OOM, MISCONF, READONLY, NOAUTH and BUSY"}
	for _, code := range []string{"OOM", "MISCONF", "READONLY", "NOAUTH", "BUSY"} {
		for _, c := range entries(t, "refused") {
			refused.add(t, "b> SET k a", "b> RPUSH l a b", "refuse "+code, c, "recover")
			if code != "NOAUTH" && !strings.Contains(c, " | ") && !strings.Contains(c, "SUBSCRIBE") {
				refused.add(t, "SET k a", "RPUSH l a b", "MULTI", c, "refuse "+code, "EXEC", "MULTI", c, "EXEC", scripted(c), "recover")
			}
		}
	}
	written := family{what: "written sequences: waiters, pub/sub, expiry, the scripts of package `lock`"}
	for _, c := range entries(t, "sequences") {
		written.add(t, c)
	}
	for _, n := range []int{0, 1, 3, 4, 8, 9, 16, 17, 32, 33, 36, 64, 97, 128, 129, 240, 241, 1024, 1025, 2500} {
		written.add(t, "SET k "+strconv.Quote(strings.Repeat("lock-holder", 250)[:n]), "DIGEST k")
	}
	all := files(t)
	for _, name := range slices.Sorted(maps.Keys(all)) {
		written.cases = append(written.cases, all[name].cases...)
	}
	return []family{lua, single, refused, written, interleavings(t)}
}

// interleavings lets two clients use each style of lock in random order, as time passes.
func interleavings(t *testing.T) family {
	t.Helper()
	f, r := family{what: "two clients use a style of lock in random order"}, rand.New(rand.NewPCG(1, 1))
	for _, style := range entries(t, "locks") {
		moves := strings.Split(style, " || ")
		if !strings.Contains(style, "WATCH") { // a jump rewrites the keys of a real server
			moves = append(moves, "clock +21s")
		}
		for range 25 {
			var steps []string
			for n := range 12 {
				move := moves[r.IntN(len(moves))]
				steps = append(steps, strings.NewReplacer("$me", string(rune('a'+r.IntN(2))), "$now", fmt.Sprint(n)).Replace(move))
			}
			f.add(t, steps...)
		}
	}
	return f
}
