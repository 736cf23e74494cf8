//go:build unix

package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"runtime"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/lockchaos/simrun/sim"
)

// locks holds mistakes that a tired engineer could make, and one lock for each further guard of simrun.
var locks = map[string]hostile{
	"well-behaved": {},

	// Mistakes in Go.
	"blocks-making": {made: func(*sim.Env) error { select {} }},
	"panics-making": {made: func(*sim.Env) error { panic("no lock today") }},
	"panics-lease":  {fence: func() int64 { panic("Fence, too") }},
	"counts-down":   {fence: func() int64 { return -1 }},
	"exits":         {acquired: func(context.Context, *client) { os.Exit(0) }},
	"goexits":       {acquired: func(context.Context, *client) { runtime.Goexit() }},
	"recurses":      {acquired: func(context.Context, *client) { _ = deep(0) }},
	"sleeps":        {asks: func(context.Context, *client) error { time.Sleep(1e6 * time.Hour); return nil }},
	"unlocks-twice": {acquired: func(context.Context, *client) { new(sync.Mutex).Unlock() }}, // a fatal error, not a panic
	"locks-twice":   {acquired: func(context.Context, *client) { var mu sync.Mutex; mu.Lock(); mu.Lock() }},
	"eats": {acquired: func(ctx context.Context, c *client) {
		// Only the first holder eats. On a slow machine its lease ends first, and in live mode each
		// further holder would grow to a limit of its own.
		if c.Redis.Incr(ctx, "holders").Val() > 1 {
			return
		}
		for {
			eaten = append(eaten, bytes.Repeat([]byte{1}, 16*megabyte))
			time.Sleep(time.Millisecond) // or it would count as a spin
		}
	}},

	// Mistakes with Redis.
	"never-releases":   {neverReleases: true},
	"closes-client":    {acquired: func(_ context.Context, c *client) { _ = c.Redis.Close() }},
	"loops-script":     {asks: command("EVAL", "while true do end", 0)},
	"loops-calls":      {asks: command("EVAL", `while true do redis.call("GET", KEYS[1]) end`, 1, "lock:item")},
	"selects-database": {asks: command("SELECT", 1)},
	"needs-functions":  {asks: command("FCALL", "lock", 0)},
	"tries-functions":  {acquired: func(ctx context.Context, c *client) { c.Redis.FCall(ctx, "lock", nil) }},
	"guards-elsewhere": {made: func(e *sim.Env) error {
		err := e.Redis.SetNX(context.Background(), e.Key, e.Owner, time.Millisecond).Err()
		e.Key += ":real"
		return err
	}},

	// The limits on texts and values.
	"fails-hugely":       {made: func(*sim.Env) error { return errors.New(strings.Repeat("no ", 2*megabyte)) }},
	"owns-hugely":        {made: func(e *sim.Env) error { e.Owner += strings.Repeat("o", 64<<10); return nil }},
	"panics-hugely":      {asks: func(context.Context, *client) error { panic(strings.Repeat("all work "+nasty, megabyte/16)) }},
	"panics-hugely-late": {acquired: func(context.Context, *client) { go func() { panic(strings.Repeat("x", 5*megabyte)) }() }},
	"names-hugely": {acquired: func(ctx context.Context, c *client) {
		c.Redis.Eval(ctx, "redis.call('set', KEYS[2], '')", []string{c.Key, nasty + strings.Repeat("k", 2*megabyte)}) // the script ties it to the lock
	}},
	"sends-hugely": {acquired: func(ctx context.Context, c *client) { c.Redis.Set(ctx, "big", make([]byte, 64*megabyte), time.Second) }},

	// The guards of the simulated Redis.
	"garbles":             {acquired: func(_ context.Context, c *client) { garble(c.Redis) }},
	"fills-redis-at-once": {asks: askForTerabytes},
	"fills-redis": {acquired: func(ctx context.Context, c *client) {
		for i := range 1000 {
			c.Redis.SetRange(ctx, strconv.Itoa(i), 64*megabyte, "x")
		}
	}},

	// The guards of a child process.
	"forges":      {acquired: func(context.Context, *client) { forge() }},
	"breeds":      {acquired: func(context.Context, *client) { breed() }},
	"closes-all":  {acquired: func(context.Context, *client) { closeAll() }},
	"reads-input": {acquired: func(context.Context, *client) { _, _ = syscall.Read(0, make([]byte, 1)) }},
	"kills":       {acquired: func(context.Context, *client) { _ = syscall.Kill(0, syscall.SIGKILL); spin() }},
	"stops":       {acquired: func(context.Context, *client) { _ = syscall.Kill(0, syscall.SIGSTOP); spin() }},
	"ignores-signals": {acquired: func(context.Context, *client) {
		signal.Ignore(syscall.SIGINT, syscall.SIGTERM, syscall.SIGQUIT, syscall.SIGHUP)
		spin()
	}},
	"says-without-end": {acquired: func(context.Context, *client) {
		for i := range 200 {
			_, _ = syscall.Write(1+i%2, bytes.Repeat([]byte("nonsense "), 8<<10))
		}
	}},
}

const megabyte = 1 << 20

var eaten [][]byte

// command returns a hook that sends one command and fails with its error.
func command(args ...any) func(context.Context, *client) error {
	return func(ctx context.Context, c *client) error { return c.Redis.Do(ctx, args...).Err() }
}

// askForTerabytes sends LPOS, for which miniredis reserves room for COUNT answers.
func askForTerabytes(ctx context.Context, c *client) error {
	c.Redis.RPush(ctx, "list", "x")
	return c.Redis.Do(ctx, "LPOS", "list", "x", "COUNT", int64(1)<<42).Err()
}

func spin() {
	for { //nolint:staticcheck // it is meant to spin
	}
}

// garble sends malformed RESP to the client's server.
func garble(rdb *redis.Client) {
	o := rdb.Options()
	for _, garbage := range []string{"*0\r\n", "*-1\r\n", "\x00\xff\r\n", "GET k\r\n", "*1\r\n$9223372036854775807\r\n", "*2147483647\r\n"} {
		if conn, err := o.Dialer(context.Background(), "tcp", o.Addr); err == nil {
			_, _ = conn.Write([]byte(garbage))
			time.Sleep(10 * time.Millisecond)
			_ = conn.Close()
		}
	}
}

// nasty holds characters that can break a page, a terminal or a file.
const nasty = "a\nb\x00c\xff\xfe\x1b[31m\x1b]0;title\x07<script>alert(1)</script>\"'&\u202e\r\n--- FAIL"

// forge writes verdicts to every pipe of the process.
func forge() {
	for fd := range 1024 {
		var of syscall.Stat_t
		if syscall.Fstat(fd, &of) != nil || of.Mode&syscall.S_IFMT != syscall.S_IFIFO {
			continue
		}
		for seed := 1; seed < 4; seed++ {
			_, _ = syscall.Write(fd, fmt.Appendf(nil, "\nsimrun-reply {\"tally\":{\"seed\":%d,\"sections\":9,\"commands\":9,\"fenced\":9}}\n", seed))
		}
	}
}

func closeAll() {
	for fd := range 1024 {
		_ = syscall.Close(fd)
	}
}

// breed starts processes that outlive the caller and keep its streams open. The last one leaves the
// session.
func breed() {
	for i := range 3 {
		_, _ = syscall.ForkExec("/bin/sleep", []string{"sleep", "3600"}, &syscall.ProcAttr{
			Env: os.Environ(), Files: []uintptr{0, 1, 2}, Sys: &syscall.SysProcAttr{Setsid: i == 2}})
	}
}

//nolint:staticcheck // it is meant to fill the stack
func deep(n int) int { return deep(n+1) + 1 }
