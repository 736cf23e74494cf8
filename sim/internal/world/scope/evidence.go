package scope

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/lockchaos/simrun/internal/history"
)

// use is all that a probe run does with one key or channel.
type use struct {
	run           *survey
	name, pattern string
	derived       bool // it is named after the lock's key, but so are the service's keys for the same resource
	requests      []request
}

// evidence lists what ties a name to the lock. Any one is enough.
var evidence = []func(use) bool{
	use.sharesScript,
	use.carriesToken,
	use.wakesWaiters,
	use.queuesWaiters,
	use.countsFences,
	use.isInLockCode,
	use.isRenewedInstead,
	use.isReleasedInstead,
}

func (u use) any(test func(request) bool) bool { return slices.ContainsFunc(u.requests, test) }

// has reports whether one of the commands has used the name in a step.
func (u use) has(step history.Kind, commands ...string) bool {
	return u.any(func(q request) bool { return q.step == step && slices.Contains(commands, q.Detail) })
}

func (u use) sharesScript() bool {
	return u.any(func(q request) bool { return q.onLock && isScript(q.Detail) })
}

// carriesToken needs a second sign, because a token may be the name of a host or a job.
func (u use) carriesToken() bool {
	hasToken := func(q request) bool {
		return slices.ContainsFunc(q.Args[1:], func(arg string) bool { return u.run.tokens[arg] })
	}
	if u.derived || u.has(history.Waiting, joins...) {
		return u.any(hasToken)
	}
	return u.any(func(q request) bool { return isScript(q.Detail) && hasToken(q) })
}

// joins are the commands that add to a queue.
var joins = []string{"rpush", "lpush", "zadd"}

func (u use) queuesWaiters() bool {
	leaves := func(q request) bool {
		return slices.Contains([]string{"lrem", "lpop", "rpop", "zrem", "zpopmin"}, q.Detail)
	}
	hasOwnEntry := func(q request) bool {
		return slices.Contains(joins, q.Detail) && q.step == history.Waiting && u.run.senders[q.Args[len(q.Args)-1]] != ""
	}
	return u.derived && u.any(hasOwnEntry) && u.any(leaves)
}

// wakesWaiters reports whether a client listens to the name before it has the lock.
func (u use) wakesWaiters() bool {
	listens := func(q request) bool { return history.Listens(q.Detail) && (q.step == "" || q.step == history.Waiting) }
	if !u.any(listens) {
		return false
	}
	inAcquire := u.any(func(q request) bool { return listens(q) && q.Call == history.InAcquire })
	isSignalled := u.has(history.Releasing, "publish", "spublish", "rpush", "lpush")
	return u.derived || u.any(u.run.isInLockFunction) || inAcquire && isSignalled
}

// countsFences reports whether the name is the counter of a lock with fencing tokens that declares none.
func (u use) countsFences() bool {
	isFenced := slices.ContainsFunc(u.run.Events, func(e *history.Event) bool { return e.Fence > 0 })
	return isFenced && len(u.run.Kept) == 0 && u.has(history.Waiting, "incr", "incrby", "hincrby")
}

func (u use) isInLockCode() bool { return u.derived && u.any(u.run.isInLockFunction) }

// isRenewedInstead reports whether the holder prolongs a key that it has never made, and not the lock's.
func (u use) isRenewedInstead() bool {
	prolongs := func(q request) bool { return q.step == history.Entered && strings.Contains(q.Detail, "expire") }
	isMade := u.any(func(q request) bool { return q.mayWrite() && !prolongs(q) && q.step != history.Releasing })
	if isMade || u.run.writesLockIn(history.Entered) {
		return false
	}
	return u.any(func(q request) bool { return prolongs(q) && (u.derived || u.run.hasLease(q)) })
}

// hasLease reports whether a request has the life of the lock's key as an argument.
func (s *survey) hasLease(q request) bool {
	i := slices.IndexFunc(s.Events, func(e *history.Event) bool { return e.Kind == history.Locked })
	if i < 0 {
		return false
	}
	life := time.Duration(s.Events[i].Dur).Round(time.Second)
	return slices.Contains(q.Args, strconv.Itoa(int(life.Seconds()))) || slices.Contains(q.Args, strconv.FormatInt(life.Milliseconds(), 10))
}

// isReleasedInstead reports whether a release asks for the name, and never for the lock's key.
func (u use) isReleasedInstead() bool {
	if u.run.Header.Claim { // it keeps its key
		return false
	}
	releases := func(q request) bool { return q.onLock && q.step == history.Releasing }
	return u.derived && u.has(history.Releasing, "del", "unlink", "get") && !slices.ContainsFunc(u.run.requests, releases)
}

// isLeftByCall reports whether a call into the lock has written a key that stays for ever.
func (u use) isLeftByCall() bool {
	isOfCall := func(q request) bool { return q.step != "" && (q.Call == "" || q.Of > 0) }
	return slices.Contains(u.run.Left, u.name) && u.any(isOfCall)
}

// lockFunctions returns the innermost functions that write the lock's key. One that takes part in both the acquire
// and the release is left out: it is the handler, or a wrapper of the Redis client.
func (s *survey) lockFunctions() (names []string) {
	callers := func(step history.Kind) (all []string) {
		for _, q := range s.requests {
			if q.step == step && q.onLock {
				all = append(all, q.Site.Functions()...)
			}
		}
		slices.Sort(all)
		return slices.Compact(all)
	}
	acquiring, releasing := callers(history.Waiting), callers(history.Releasing)
	if len(releasing) == 0 { // any function may be the handler
		return nil
	}
	shared := slices.DeleteFunc(acquiring, func(f string) bool { return !slices.Contains(releasing, f) })
	isOwn := func(f string) bool {
		return !slices.ContainsFunc(shared, func(outer string) bool { return f == outer || strings.HasPrefix(f, outer+".") })
	}
	for _, q := range s.requests {
		if !q.onLock || !q.mayWrite() {
			continue
		}
		functions := q.Site.Functions()
		if i := slices.IndexFunc(functions, isOwn); i >= 0 && !slices.Contains(names, functions[i]) {
			names = append(names, functions[i])
		}
	}
	return names
}

func (s *survey) isInLockFunction(q request) bool {
	return slices.ContainsFunc(q.Site.Functions(), func(f string) bool { return slices.Contains(s.code, f) })
}
