package worker

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/lockchaos/simrun/internal/base/strictjson"
	"github.com/lockchaos/simrun/sim/internal/strategy"
)

// Declaration describes a worker's lock in the answer to start. See [strategy.Strategy] for the
// fields.
type Declaration struct {
	Keys       []string `json:"keys,omitempty"` // Strategy.Watches
	Keeps      []string `json:"keeps,omitempty"`
	Holders    string   `json:"holders,omitempty"` // a Lua script
	BySections bool     `json:"by_sections,omitempty"`
	Permits    int      `json:"permits,omitempty"`
	Quorum     bool     `json:"quorum,omitempty"`
	ByThread   bool     `json:"by_thread,omitempty"`
	MaxWorkMS  int64    `json:"max_work_ms,omitempty"` // in the time of the scenario, so no scale changes it
}

var declarationKeys = strictjson.Keys[Declaration]()

// UnmarshalJSON is strict: a misspelt field would silently change the verdict.
func (d *Declaration) UnmarshalJSON(b []byte) error {
	type plain Declaration
	if err := strictjson.Unmarshal(b, (*plain)(d), declarationKeys, 0); err != nil {
		return fmt.Errorf(`in "lock": %w; its fields are %s`, err, strings.Join(declarationKeys, ", "))
	}
	if d.Permits < 0 {
		return errors.New(`in "lock": "permits" is negative`)
	}
	if d.MaxWorkMS < 0 || d.MaxWorkMS > (24*time.Hour).Milliseconds() {
		return errors.New(`in "lock": "max_work_ms" is no time from 1 ms to 24 h; write milliseconds, such as 2000 for 2 s`)
	}
	if slices.Contains(d.Keys, "") || len(slices.Compact(slices.Sorted(slices.Values(d.Keys)))) < len(d.Keys) {
		return errors.New(`in "lock": "keys" has an empty or a repeated name`)
	}
	return nil
}

// anyKey stands for the start request's key, which differs between runs on a shared server.
const anyKey = "\x00key\x00"

func replaced(names []string, from, to string) (out []string) {
	for _, name := range names {
		out = append(out, strings.ReplaceAll(name, from, to))
	}
	return out
}

// general returns the declaration with [anyKey] in place of key.
func (d Declaration) general(key string) Declaration {
	d.Keys, d.Keeps = replaced(d.Keys, key, anyKey), replaced(d.Keeps, key, anyKey)
	return d
}

// Confined fails if a declared key does not contain the start request's key. Faults delete the
// lock's keys, so on a server that simrun has not started they must be the run's own.
func (d Declaration) Confined() error {
	for _, name := range slices.Concat(d.Keys, d.Keeps) {
		if !strings.Contains(name, anyKey) {
			return fmt.Errorf(`the declared key %.80q does not contain the "key" of the start request; test this lock with -redis redis-server`, name)
		}
	}
	return nil
}

// Apply returns s with the declared fields set.
func (d Declaration) Apply(s strategy.Strategy) strategy.Strategy {
	if d.Keys != nil {
		s.Watches = func(key string) []string { return replaced(d.Keys, anyKey, key) }
	}
	if d.Keeps != nil {
		s.Keeps = func(key string) []string { return replaced(d.Keeps, anyKey, key) }
	}
	if d.Holders != "" {
		s.Holders = func(ctx context.Context, rdb *redis.Client, key string) ([]string, error) {
			return rdb.Eval(ctx, d.Holders, []string{key}).StringSlice()
		}
	}
	s.Permits = cmp.Or(d.Permits, s.Permits)
	s.MaxWork = cmp.Or(s.MaxWork, time.Duration(d.MaxWorkMS)*time.Millisecond) // a flag wins
	s.BySections, s.Quorum, s.ByThread = s.BySections || d.BySections, s.Quorum || d.Quorum, s.ByThread || d.ByThread
	return s
}
