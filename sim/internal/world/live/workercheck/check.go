// Package workercheck tests whether a program follows the worker protocol, and names the remedy for
// each broken rule. It does not test whether the lock is safe: scenarios do that.
package workercheck

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/lockchaos/simrun/internal/redis/redisserver"
	"github.com/lockchaos/simrun/sim/internal/world/live/worker"
)

// Options name the worker to check and the server to use.
type Options struct {
	Command  worker.Command
	Worker   worker.Options
	Strategy string // as the start request names it
	Redis    string // as [redisserver.Open] takes it
	Shared   bool   // permit a server that holds other keys
}

// OpenError says why the server cannot be used.
type OpenError struct{ error }

// Unwrap returns the error of [redisserver.Open].
func (e OpenError) Unwrap() error { return e.error }

// Result is the mark that a rule gets.
type Result string

// The results.
const (
	Right      Result = "✓"
	Wrong      Result = "✗"
	NotOffered Result = "–" // the feature is optional
	Untried    Result = "?" // an earlier check failed, or the machine is too busy
)

// Finding is the result of one check.
type Finding struct {
	Name   string
	Result Result
	Text   string // what happened and, after a failure, the remedy
}

// rule is one thing that a worker must do.
type rule struct {
	name  string
	needs []string // the rules without which it cannot be tried
	right string   // the text for a worker that keeps the rule
	try   func(*bench) error
}

// The rules that other rules need.
const (
	start   = "start"
	acquire = "acquire"
	work    = "work"
	release = "release"
)

var rules = []rule{
	{start, nil, "makes its lock", tryStart},
	{"unknown version", []string{start}, "refuses to start", tryUnknownVersion},
	{acquire, []string{start}, "takes a free lock, under the key and for the lease it is given", tryAcquire},
	{work, []string{start}, "takes its time", tryWork},
	{"pause", []string{work}, "stops the process, and does not count as work", tryPause},
	{"check", []string{acquire}, "still believes in a lease that it has", tryCheck},
	{"send", []string{acquire}, "answers", trySend},
	{release, []string{acquire}, "gives up the lock", tryRelease},
	{"second release", []string{release}, "says that it holds nothing", trySecondRelease},
	{"exclusion", []string{acquire}, "a second worker does not get a held lock", tryExclusion},
	{"hand-over", []string{release}, "a second worker gets the lock once it is released", tryHandOver},
	{"fencing tokens", []string{release}, "grow", tryFences},
	{"lost lease", []string{acquire, work}, "is noticed, and ends the work", tryLostLease},
	{"version 2", []string{release}, "is served", tryVersion2},
	{"standard output", []string{start}, "is for answers alone", tryOutput},
	{"stop", []string{start}, "exits with status 0", tryStop},
	{"end of input", []string{acquire}, "exits with status 0, holding the lock", tryEndOfInput},
	{"processes", []string{start}, "none is left", tryNothingLeft},
}

// Run tries the rules and reports each result at once. It fails only because of ctx or Redis.
func Run(ctx context.Context, o Options, report func(Finding)) error {
	server, err := redisserver.Open(ctx, o.Redis, redisserver.Options{Shared: o.Shared, Reaper: o.Worker.Reaper})
	if err != nil {
		return OpenError{err}
	}
	defer func() { _ = server.Close() }()
	b := newBench(ctx, o, server)
	defer b.close()
	failed := map[string]bool{}
	for _, r := range rules {
		if i := slices.IndexFunc(r.needs, func(name string) bool { return failed[name] }); i >= 0 {
			failed[r.name] = true
			report(Finding{r.name, Untried, "not tried: it needs " + r.needs[i]})
			continue
		}
		err := b.try(r)
		if ctx.Err() != nil {
			return context.Cause(ctx)
		}
		if b.err != nil {
			return fmt.Errorf("asking Redis: %w", b.err)
		}
		f := Finding{r.name, Right, r.right}
		if n := notOffered(""); errors.As(err, &n) {
			f.Result, f.Text = NotOffered, n.Error()
		} else if err != nil {
			f.Result, f.Text = Wrong, err.Error()
			if errors.Is(err, errBusy) {
				f.Result = Untried
			}
			failed[r.name] = true
		}
		report(f)
		if err != nil {
			b.clear() // whatever state they are in
		}
	}
	return nil
}

var errBusy = errors.New("the machine is too busy")

// attempts is how often a rule is tried on a busy machine.
const attempts = 3

// try tries a rule, and repeats it if the machine may have caused its failure.
func (b *bench) try(r rule) (err error) {
	for range attempts {
		b.starved.Store(0)
		b.fail(r.try(b))
		err, b.failure = b.failure, nil
		if !machineExplains(err, time.Duration(b.starved.Load())) || b.ctx.Err() != nil {
			return err
		}
		b.clear()
	}
	return fmt.Errorf("%w: %w", errBusy, err)
}

// machineExplains reports whether the workers' wait for a core may have caused err.
func machineExplains(err error, starved time.Duration) bool {
	if _, optional := errors.AsType[notOffered](err); optional || err == nil || errors.Is(err, worker.ErrProtocol) {
		return false
	}
	_, isTimed := errors.AsType[timed](err)
	return starved >= lease/3 || isTimed && starved >= shortLease/2
}
