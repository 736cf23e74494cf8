package cli

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/lockinfo"
	"github.com/lockchaos/simrun/internal/redis/redisserver"
	"github.com/lockchaos/simrun/internal/report/wording"
	"github.com/lockchaos/simrun/sim/internal/runner"
	"github.com/lockchaos/simrun/sim/internal/runner/pool"
	"github.com/lockchaos/simrun/sim/internal/strategy"
	"github.com/lockchaos/simrun/sim/internal/strategy/lockspec"
)

// This file warns of valid arguments that do not do what they seem to. They are no errors, because
// one script often passes the same flags to several locks and modes.

func (e *env) warnf(format string, args ...any) {
	fmt.Fprintf(e.err, "simrun: warning: %s\n", text.OneLine(fmt.Sprintf(format, args...)))
}

// warnIgnored warns of each of the named flags that was given.
func (e *env) warnIgnored(why string, names ...string) {
	for _, name := range names {
		if e.flags.given(name) {
			e.warnf("-%s has no effect %s", name, why)
		}
	}
}

// warnExtraArguments warns of the arguments after those that a verb reads.
func (e *env) warnExtraArguments(verb string, read int) {
	// With -h or -version, the arguments are those of another verb.
	if len(e.args) > read && !e.flags.help && !e.flags.version {
		e.warnf("%s ignores %q", verb, strings.Join(e.args[read:], " "))
	}
}

var fileExtensions = []string{".yaml", ".yml", ".json", ".jsonl", ".html", ".xml", ".png", ".svg", ".md", ".txt", ".py", ".js", ".cjs", ".java"}

// warnFolderLikeFile warns if -out will create a folder with the name of a file.
func (e *env) warnFolderLikeFile() {
	if out := e.flags.out; slices.Contains(fileExtensions, filepath.Ext(out)) && !isDir(out) && !isFile(out) {
		e.warnf("-out names a folder here, so %s will be a folder", out)
	}
}

// warnIgnoredInAnyVerb warns of what the flags alone show.
func (e *env) warnIgnoredInAnyVerb(verb string) {
	if r := e.flags.redis; r == redisserver.Miniredis || r == redisserver.RedisServer {
		e.warnIgnored("on a server that simrun starts", "redis-shared")
	}
	if verb != verbShrink && verb != verbNew { // they can write a file
		e.warnFolderLikeFile()
	}
}

// warnIgnoredByLocks warns of the accepted entries and the flags that do nothing for the named locks.
// inRun names the scenarios that will run.
func (e *env) warnIgnoredByLocks(locks, inRun []string) {
	for _, w := range lockinfo.AcceptWarnings(splitList(e.flags.accept), inRun) {
		e.warnf("in -accept, %s", w)
	}
	mayHaveCap := func(name string) bool { return !lockinfo.IsBuiltin(name) || lockinfo.DesignOf(name).TakesCap }
	if !slices.ContainsFunc(locks, mayHaveCap) && !e.flags.given("worker") {
		e.warnIgnored("on "+text.List(locks)+"; of the reference locks, only capped and fenced-capped have a cap", "cap")
	}
	for _, name := range locks {
		lock, _ := strategy.Lookup(name)
		for _, w := range lockinfo.AcceptWarnings(lock.Accept, inRun) {
			e.warnf("%s: in its accept list, %s", name, w)
		}
		src, isLockFile := e.locks[name]
		if !isLockFile {
			continue
		}
		if isAdapter(name) {
			e.warnIgnored("on "+name+"; an adapter sets its own cap", "cap")
			continue
		}
		e.warnIgnored("on "+name+"; a lock spec takes its cap from max-renewals", "cap")
		if lockspec.SetsRenewal([]byte(src)) {
			e.warnIgnored("on "+name+", which sets renew-every", "renew")
		}
	}
}

// warnCapWithoutUnit warns of a number of renewals that is so high that it may be meant as seconds.
func (e *env) warnCapWithoutUnit(all []runner.Input) {
	const manyRenewals = 15
	if f := e.flags; f.capTime == 0 && f.cap >= manyRenewals && len(all) > 0 {
		hold := wording.ExactMillis(wording.CapMillis(f.cap, all[0].Scenario.Renew.Seconds()*1000))
		e.warnf("-cap %d counts renewals, and stops a holder after %s; for seconds, write -cap %[1]ds", f.cap, hold)
	}
}

// fixedLeases returns a clause for each lock whose lease stays the same although the run asks for another. An asked
// lease of 0 stands for many.
func (e *env) fixedLeases(locks []string, asked time.Duration) (clauses []string) {
	for i, t := range e.probe(locks) {
		if t != nil && t.Fixed && time.Duration(t.Lease) != asked {
			clauses = append(clauses, fmt.Sprintf("the lease of %s stays %s", locks[i], text.Duration(time.Duration(t.Lease))))
		}
	}
	return clauses
}

// probe returns the traits of each lock. They are nil for a built-in one, and for one that fails, which the runs report.
func (e *env) probe(locks []string) []*history.Traits {
	all := make([]*history.Traits, len(locks))
	if !slices.ContainsFunc(locks, func(name string) bool { return !lockinfo.IsBuiltin(name) }) || e.flags.given("worker") { // a worker has no virtual time for the probe
		return all
	}
	children := pool.New(e.runOptions().Options)
	defer children.Close()
	for i, name := range locks {
		if !lockinfo.IsBuiltin(name) {
			all[i], _ = children.Traits(e.interruptible(), name)
		}
	}
	return all
}

// warnFixedLeases prints the result of [env.fixedLeases].
func (e *env) warnFixedLeases(clauses []string) {
	for _, clause := range clauses {
		e.warnf("%s%s", clause, fixedExpiry)
	}
}

const fixedExpiry = ", because the lock sets a fixed expiry; to vary it, use LEASE in a lock spec, or Env.Lease in Go"
