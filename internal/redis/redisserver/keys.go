package redisserver

import (
	"context"
	_ "embed"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/lockchaos/simrun/chaos"
)

// Root begins every random prefix, so that keys left behind by a killed run are
// recognized as simrun's.
const Root = "simrun:"

// batch is how many keys one command names at most.
const batch = 1000

//go:embed shift.lua
var shiftSource string

var shiftScript = redis.NewScript(shiftSource)

// realServer is the common part of spawned and external servers.
type realServer struct {
	admin   *redis.Client
	version string
	prefix  string // of the run's keys
	shared  bool   // see [Options].Shared
}

func (s *realServer) Version() string            { return s.version }
func (s *realServer) Prefix() string             { return s.prefix }
func (s *realServer) Harm() (class, what string) { return "", "" }
func (s *realServer) Harmed() <-chan struct{}    { return nil }

// JumpClock moves the expiry of the run's keys.
func (s *realServer) JumpClock(ctx context.Context, d time.Duration, keys []string) (_ string, err error) {
	if !s.shared { // the search also finds the keys whose names only a script knows
		if keys, err = KeysOfRun(ctx, s.admin, s.prefix); err != nil {
			return "", fmt.Errorf("step the clock: %w", err)
		}
	}
	var found, moved, gone int64
	for part := range slices.Chunk(keys, batch) {
		n, err := shiftScript.Run(ctx, s.admin, part, -d.Milliseconds()).Int64Slice()
		if err != nil || len(n) != 3 {
			return "", fmt.Errorf("step the clock: move expiry of %d keys: got %v: %w", len(part), n, err)
		}
		found, moved, gone = found+n[0], moved+n[1], gone+n[2]
	}
	return fmt.Sprintf("clock stepped by %v of real time: the expiry of %d of %d keys was moved, and %d of them expired", d.Round(time.Millisecond), moved, found, gone), nil
}

// CountRealTimeReads asks the server's statistics, which leave out a command that was never called.
func (s *realServer) CountRealTimeReads() (calls int, _ error) {
	ctx, cancel := context.WithTimeout(context.Background(), adminTimeout)
	defer cancel()
	stats, err := ask(ctx, s.admin, "commandstats")
	if line, wasCalled := stats["cmdstat_time"]; wasCalled {
		_, err = fmt.Sscanf(line, "calls=%d", &calls)
	}
	return calls, err
}

// SetRate is not supported: a real server's clock is the machine's.
func (s *realServer) SetRate(float64) (func(), string, error) {
	return nil, "", fmt.Errorf("rate of the clock of %s: %w", s.version, chaos.ErrUnsupported)
}

// KeysOfRun returns the keys that contain a run's prefix, sorted and each once. A library may put braces
// or a prefix of its own before it. The search takes as long as the database is large, but does not block it.
func KeysOfRun(ctx context.Context, rdb *redis.Client, prefix string) ([]string, error) {
	keys := map[string]bool{}
	found := rdb.Scan(ctx, 0, "*"+prefix+"*", batch).Iterator()
	for key := range found.Vals(ctx) {
		keys[key] = true
	}
	if err := found.Err(); err != nil {
		return nil, fmt.Errorf("find the keys under %q: %w", prefix, err)
	}
	return slices.Sorted(maps.Keys(keys)), nil
}

// ofARun matches the keys of any run, also behind braces or a library's own prefix.
var ofARun = regexp.MustCompile(`(^|\{)` + Root + `|` + Root + `[0-9a-f]{12}:`)

// remove deletes the keys under prefix.
func remove(ctx context.Context, rdb *redis.Client, prefix string) error {
	keys, err := KeysOfRun(ctx, rdb, prefix)
	if err != nil {
		return err
	}
	for part := range slices.Chunk(keys, batch) {
		if err := rdb.Del(ctx, part...).Err(); err != nil {
			return fmt.Errorf("delete the run's keys under %q: %w", prefix, err)
		}
	}
	return nil
}

// checkForeign fails if the server holds a key that simrun did not write.
func checkForeign(ctx context.Context, rdb *redis.Client, about info) error {
	addr := rdb.Options().Addr
	keys := rdb.Scan(ctx, 0, "", batch).Iterator()
	for key := range keys.Vals(ctx) {
		if !ofARun.MatchString(key) {
			return fmt.Errorf("%w: %s: %q is one; to use it all the same: -redis-shared", ErrServerForeign, addr, key)
		}
	}
	if err := keys.Err(); err != nil {
		return explain(addr, err)
	}
	for n := 1; n < 16; n++ { // in order; a server with more databases still uses the first ones
		if counts, ok := about[fmt.Sprint("db", n)]; ok {
			return fmt.Errorf("%w: %s: its database %d has %s of them; to use it all the same: -redis-shared",
				ErrServerForeign, addr, n, strings.TrimPrefix(strings.Split(counts, ",")[0], "keys="))
		}
	}
	return nil
}
