package keyobserver

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"
)

// State is the key at one moment.
type State struct {
	There   bool
	Value   string        // as text; it stays the same while the holder does
	Parts   Parts         // nil if Value is the only part
	Entries []string      // the fields, elements or members, in any order
	Expires time.Time     // by time.Now, at the earliest; zero: never
	Unsure  time.Duration // the key may live this much longer
	Made    bool          // the preceding command can create keys

	Told    bool // the strategy names the Holders, whatever the key contains
	Holders []string
	Again   time.Time // when to ask for the Holders again, since time alone may end a hold
}

// Parts are the fields of a hash or JSON object, or the members of a set, by name.
// Another string, or a list, is one part with an empty name.
type Parts map[string]string

func (s State) parts() Parts {
	if s.Parts == nil {
		return Parts{"": s.Value}
	}
	return s.Parts
}

// Due reports whether the key expires within slack, or should have expired.
func (s State) Due(slack time.Duration) bool {
	return s.There && !s.Expires.IsZero() && time.Until(s.Expires) <= slack
}

// life returns the key's remaining nanoseconds, or 0 if it never expires.
func (s State) life() int64 {
	if s.Expires.IsZero() {
		return 0
	}
	return int64(time.Until(s.Expires))
}

// next returns when time alone may change the state; zero: never.
func (s State) next() time.Time {
	switch {
	case s.Told && len(s.Holders) > 0 && (!s.There || s.Expires.IsZero() || s.Again.Before(s.Expires)):
		return s.Again
	case s.There:
		return s.Expires
	}
	return time.Time{}
}

// Value is a key's value; the fields that its type does not use are empty.
type Value struct {
	String string
	Hash   map[string]string
	List   []string
	Set    []string // in any order
	Ranked []string // the members of a sorted set, in any order
}

// Held returns the state of a key with this value and no expiry.
func (v Value) Held() State {
	s := State{There: true, Value: v.String, Entries: slices.AppendSeq(slices.Concat(v.List, v.Set, v.Ranked), maps.Keys(v.Hash))}
	switch {
	case len(v.Hash) > 0:
		var b strings.Builder
		for _, field := range slices.Sorted(maps.Keys(v.Hash)) {
			b.WriteString(field + "=" + v.Hash[field] + "\n")
		}
		s.Value, s.Parts = b.String(), v.Hash
	case len(v.List) > 0: // the head of a queue holds the lock; "[" keeps a ticket from looking like a count
		s.Value, s.Parts = v.List[0], Parts{"": "[" + v.List[0]}
	case len(v.Set) > 0:
		s.Value, s.Parts = strings.Join(slices.Sorted(slices.Values(v.Set)), "\n"), Parts{}
		for _, member := range v.Set {
			s.Parts[member] = "member"
		}
	case strings.HasPrefix(v.String, "{"):
		var object map[string]json.RawMessage
		if json.Unmarshal([]byte(v.String), &object) == nil && len(object) > 0 {
			s.Parts = Parts{}
			for name, raw := range object {
				s.Parts[name] = string(raw)
			}
		}
	}
	return s
}

// Makes reports whether the command creates its key if there is none.
func Makes(command string) bool {
	switch command {
	case "set", "setnx", "setex", "psetex", "getset", "append", "incr", "incrby", "incrbyfloat", "decr", "decrby",
		"mset", "msetnx", "setbit", "setrange", "pfadd", "geoadd", "xadd",
		"hset", "hsetnx", "hmset", "hincrby", "hincrbyfloat", "lpush", "rpush", "sadd", "zadd", "zincrby":
		return true
	}
	return false
}

// Zeroes reports whether the command gives its key a time to live of 0 or less, which removes the key.
func Zeroes(command string, args []string) bool {
	if command != "expire" && command != "pexpire" || len(args) < 2 {
		return false
	}
	ttl, err := strconv.ParseInt(args[1], 10, 64)
	return err == nil && ttl <= 0
}

// Leaves returns an explanation if the command leaves the watched database, or else "".
func Leaves(command string, args []string) (why string) {
	if !strings.EqualFold(command, "select") || len(args) == 0 || args[0] == "0" {
		return ""
	}
	return fmt.Sprintf("the lock uses database %.10q, and only keys in database 0 are watched; test it there", args[0])
}

// Touches reports whether a command, given in lower case, may change the key. Any script may, because
// it can build the key's name.
func Touches(command string, args []string, key string) bool {
	switch command {
	case "eval", "evalsha", "fcall", "exec", "flushall", "flushdb", "swapdb":
		return true
	}
	return slices.Contains(args, key)
}
