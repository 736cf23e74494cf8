// Program bench measures the cost of Redis locks. It compares package lock with popular libraries,
// and with the floor: the fewest commands that a lock needs.
//
// The figures must withstand a noisy machine. Each round gives every lock a short
// slice of time, in rotating order. The report shows the median of the rounds. Each
// lock is used as its documentation says. No figure makes the program fail. To learn
// whether a lock is safe, use simrun.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/signal"
	"strings"
	"syscall"

	"github.com/lockchaos/simrun/internal/base/proc"
	"github.com/lockchaos/simrun/internal/redis/redisserver"
)

// The exit codes are simrun's.
const (
	exitDone        = 0
	exitInterrupted = 2
	exitUsage       = 254
	exitFailed      = 255
)

func main() {
	os.Exit(run(os.Args[1:], os.Stdout, os.Stderr))
}

func run(args []string, stdout, stderr io.Writer) int {
	f, err := parseFlags(args)
	if errors.Is(err, flag.ErrHelp) {
		printHelp(stdout)
		return exitDone
	}
	if err != nil {
		fmt.Fprintf(stderr, "bench: %v\n", err)
		return exitUsage
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM, syscall.SIGHUP)
	defer stop()
	r, err := measure(ctx, f, stderr)
	if r != nil {
		r.write(stdout, f.markdown)
	}
	if err != nil {
		fmt.Fprintf(stderr, "bench: %s\n", strings.ReplaceAll(err.Error(), "\n", " "))
		return exitFailed
	}
	if ctx.Err() != nil {
		fmt.Fprintf(stderr, "bench: interrupted after %d of %d rounds\n", r.rounds, f.rounds)
		return exitInterrupted
	}
	return exitDone
}

// measure starts the servers and runs the rounds against them. After an interrupt
// or an error the result holds the rounds that were completed.
func measure(ctx context.Context, f flags, progress io.Writer) (_ *result, err error) {
	reaper, err := proc.StartReaper()
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, reaper.Close()) }()
	var servers []redisserver.Server
	defer func() {
		for _, s := range servers {
			err = errors.Join(err, s.Close())
		}
	}()
	for range quorumServers {
		s, err := redisserver.Open(ctx, redisserver.RedisServer, redisserver.Options{Reaper: reaper})
		if err != nil {
			return nil, err
		}
		servers = append(servers, s)
	}
	b := newBench(f, servers)
	return b.result, b.run(ctx, progress)
}
