# Each entry breaks one line, and names the tests that must notice, as a package
# and a pattern. The old text must occur exactly once in its file.

# A lock that is wrong in one line.

- name: 'token: release without an owner check'
  file: lock/lua/token_release.lua
  old: |-
    if redis.call('get', KEYS[1]) == ARGV[1] then
  new: |-
    if redis.call('exists', KEYS[1]) == 1 then
  tests:
    - ./lock .
    - ./sim/internal/suites/library TestLibraryHolds/token/expiry

- name: 'watchdog: release without an owner check'
  file: lock/lua/release.lua
  old: "redis.pcall('hdel', lock, ARGV[1])"
  new: "redis.call('del', lock)"
  tests:
    - ./lock TestRelease
    - ./sim/internal/suites/library TestLibraryHolds//pause-before-write

- name: 'watchdog: renewal without an owner check'
  file: lock/lua/renew.lua
  old: |-
    if redis.call('hexists', KEYS[1], ARGV[1]) == 0 then
  new: |-
    if redis.call('exists', KEYS[1]) == 0 then
  tests:
    - ./lock .
    - ./sim/internal/suites/library TestLibraryHolds//gc-pause

- name: 'capped: releases before it cancels'
  file: lock/capped.go
  old: 'if !hd.lose(ErrRenewalCapped)'
  new: 'if hd.forfeit(); !hd.lose(ErrRenewalCapped)'
  tests:
    - ./lock TestCap
    - ./sim/internal/suites/library TestLibraryHolds/capped/overrun

- name: 'capped: a blocked renewal delays the cap'
  file: lock/watchdog.go
  old: 'hd.startCapTimerLocked()'
  new: '_ = hd'
  tests:
    - ./sim/internal/suites/model TestLocksAgree

- name: 'capped: stops one renewal early'
  file: lock/capped.go
  old: '(renewals + 1) * every'
  new: 'renewals * every'
  tests:
    - ./sim/internal/suites/model TestAWrongCapFails

- name: 'capped: does not wait for the rollback'
  file: lock/capped.go
  old: 'time.Until(hd.expiry.Add(-hd.cfg.margin()))'
  new: '0'
  tests:
    - ./lock TestCap
    - ./sim/internal/suites/library TestLibraryHolds/capped/overrun

- name: 'guarded: counts the lease from after the acquisition''s reply'
  file: lock/acquire.go
  old: 'a.b.admit(a.claim, got.fence, sent, a.late)'
  new: 'a.b.admit(a.claim, got.fence, time.Now(), a.late)'
  tests:
    - ./lock TestGuardCounts

- name: 'guarded: counts the lease from after the renewal''s reply'
  file: lock/watchdog.go
  old: 'hd.prolongLocked(sent, hd.cfg.lease)'
  new: 'hd.prolongLocked(time.Now(), hd.cfg.lease)'
  tests:
    - ./lock TestGuardCounts
    - ./sim/internal/suites/library TestLibraryHolds/guarded/slow-replies

- name: 'guarded: no margin for drift'
  file: lock/guarded.go
  old: '	return time.Duration(float64(lease)*fraction) + fixed'
  new: '	return 0'
  tests:
    - ./lock .

- name: 'fenced: the token is drawn in a command of its own'
  file: lock/acquire.go
  old: "\tif got.held {"
  new: "\tif got.held {\n\t\tif got.fence != 0 { got.fence = a.b.store.rdb.Incr(a.ctx, a.b.store.names.fence).Val() }"
  tests:
    - ./lock TestFence

- name: 'fenced: the token does not grow'
  file: lock/lua/acquire.lua
  old: "counter and draw(counter) or 0"
  new: "counter and 1 or 0"
  tests:
    - ./lock TestFence
    - ./sim/internal/suites/library TestLibraryHolds/fenced/pause-before-write

- name: 'watchdog: a resent acquire is refused by its own key'
  file: lock/lua/acquire.lua
  old: 'if is_mine() then'
  new: 'if false then'
  tests:
    - ./lock TestResent
    - ./sim/internal/suites/library TestLibraryHolds/watchdog/reply-lost

- name: 'all locks: a release ends with its context'
  file: lock/release.go
  old: 'values: context.WithoutCancel(ctx)'
  new: 'values: ctx'
  tests:
    - ./lock TestReleaseOutlastsABusyPool

- name: 'watchdog: a resent release is told that it held nothing'
  file: lock/claim.go
  old: '!held && c.copies.Load() > 1'
  new: '!held && c.copies.Load() > 99'
  tests:
    - ./lock TestResent

- name: 'watchdog: the release of a lost lock is told as a success'
  file: lock/entry.go
  old: "\treturn e.notHeldLocked(\"release\")"
  new: "\treturn nil"
  tests:
    - ./lock TestRelease

- name: 'lock: all goroutines that use a lock are one owner'
  file: lock/config.go
  old: "c.ids.Add(1)"
  new: "c.ids.Load()"
  tests:
    - ./lock TestGoroutinesThatShare

- name: 'watchdog: a failed acquire leaves no tombstone'
  file: lock/store.go
  old: "if late {"
  new: "if false {"
  tests:
    - ./lock TestLateCopyOfAFailedAcquire

- name: 'hub: a message between the refusal and the wait is forgotten'
  file: lock/waiter.go
  old: "if w.hasNewsLocked() {"
  new: "if false {"
  tests:
    - ./lock TestMessageThatOvertakes

- name: 'queue: a woken waiter that gives up wakes nobody'
  file: lock/lua/release.lua
  old: "held == 1 or redis.call('exists', lock) == 0"
  new: "held == 1"
  tests:
    - ./lock TestAWokenWaiter

- name: 'watchdog: a release wakes nobody'
  file: lock/lua/release.lua
  old: "ARGV[2], 'free'"
  new: "ARGV[2], ''"
  tests:
    - ./lock TestReleaseWakes

- name: 'fair: a dead waiter is never dropped'
  file: lock/lua/fair.lua
  old: "if left > 0 then"
  new: "if true then"
  tests:
    - ./lock TestSilentWaiters

- name: 'fair: a turn lasts for as long as the clock was set back'
  file: lock/lua/fair.lua
  old: "if passed < 0 then"
  new: "if false then"
  tests:
    - ./lock TestFairTurn

- name: 'watchdog: a waiter trusts its subscription'
  file: lock/acquire.go
  old: "min(limit, spread(a.cfg.askEvery(), jitter))"
  new: "limit"
  tests:
    - ./lock TestWaiterNeedsNoMessage

- name: 'hub: a dead subscription is kept'
  file: lock/hub.go
  old: "silence < ticksToReplace"
  new: "true"
  tests:
    - ./lock TestDeadSubscription

- name: 'watchdog: a resent force release removes the next holder'
  file: lock/lua/force_release.lua
  old: "if answered then"
  new: "if false then"
  tests:
    - ./lock TestResentForceRelease

- name: 'watchdog: every error reply counts as not applied'
  file: lock/failure.go
  old: "\"NOSCRIPT \","
  new: "\"\","
  tests:
    - ./lock TestProxyError

- name: 'fair: each dead waiter costs a turn'
  file: lock/lua/fair.lua
  old: "other == first or is_silent"
  new: "other == first"
  tests:
    - ./lock TestSilentWaiters

- name: 'redlock: half of the servers are a majority'
  file: lock/redlock.go
  old: 'return 2*n > len(q.servers)'
  new: 'return 2*n >= len(q.servers)'
  tests:
    - ./lock TestRedlock

- name: 'redlock: counts its lease from after the replies'
  file: lock/acquire.go
  old: 'a.b.admit(a.claim, got.fence, sent, a.late)'
  new: 'a.b.admit(a.claim, got.fence, time.Now(), a.late)'
  tests:
    - ./lock TestRedlock

- name: 'redlock: a failed try keeps its minority'
  file: lock/vote.go
  old: 'v.undo(ctx)'
  new: '_ = v.undo'
  tests:
    - ./lock TestRedlock

- name: 'redlock: undoes a failed try only once'
  file: lock/redlock.go
  old: 'id: id, retry: isTransient,'
  new: 'id: id, retry: func(error) bool { return false },'
  tests:
    - ./lock TestRedlockUndoes

- name: 'redlock: all contenders give up a split vote'
  file: lock/vote.go
  old: 'return !v.isWon() && v.majorityAnswered() &&'
  new: 'return false && v.majorityAnswered() &&'
  tests:
    - ./lock TestSplitVote
    - ./sim/internal/suites/library TestLibraryHolds/redlock/redlock-try

- name: 'all locks: each failed clean-up has a goroutine that retries'
  file: lock/cleaner.go
  old: 'if !c.retrying {'
  new: 'if true {'
  tests:
    - ./lock TestCleanUpOfAClientIsBounded

- name: 'guarded: the work learns of a loss only from a timer'
  file: lock/context.go
  old: 'if loss := Cause(c.lease); loss != nil {'
  new: 'if loss := error(nil); loss != nil {'
  tests:
    - ./lock TestHolderLearnsOfItsLoss

# A world whose faults do not bite, or a resource that does not refuse.

- name: 'world: a pause stops nothing'
  file: sim/internal/world/virtual/faultworld.go
  old: "\tp.Stop.Stop()\n\tremove := p.obstacles.add(w.firing, bothWays, connectionsOf(p.pools)...)\n\treturn endAndRemove(p.Stop.Open, remove),"
  new: "\t_ = p\n\treturn func() {},"
  tests:
    - ./sim/internal/suites/library TestLibraryHolds//gc-pause

- name: 'world: a clock jump does not move the clock'
  file: internal/redis/miniserver/clock.go
  old: '	c.shown = c.shown.Add(d)'
  new: ''
  tests:
    - ./sim/internal/suites/library TestLibraryHolds//clock-jump

- name: 'world: a restart keeps the data'
  file: internal/redis/miniserver/server.go
  old: '	s.Mini.FlushAll()'
  new: ''
  tests:
    - ./sim/internal/suites/library TestLibraryHolds/naive/redis-restart

- name: 'world: OOM stops a script halfway'
  file: internal/redis/miniserver/scripts.go
  old: '	r.committed = r.committed || q.Has(dialect.Write)'
  new: ''
  tests:
    - ./sim/internal/world/virtual TestRefusedReleases

- name: 'world: the newest waiter is served first'
  file: internal/redis/miniserver/blocking.go
  old: '	s.waiters = append(s.waiters, w)'
  new: '	s.waiters = slices.Insert(s.waiters, 0, w)'
  tests:
    - ./sim/internal/suites/redisconformance TestMiniredisAnswersAsRecorded

- name: 'world: a failover loses nothing'
  file: internal/redis/miniserver/replica.go
  old: 'r.receive(now.Add(-r.lag))'
  new: 'r.receive(now)'
  tests:
    - ./internal/redis/miniserver .
    - ./sim/internal/suites/library TestLibraryHolds/naive/failover

- name: 'watchdog: one failed renewal ends them all'
  file: lock/watchdog.go
  old: "\tif !hd.over {"
  new: "\tif !hd.over && err == nil {"
  tests:
    - ./lock TestLockIsKept
    - ./sim/internal/suites/library TestLibraryHolds/watchdog/redis-restart-kept

- name: 'world: a lost reply arrives'
  file: sim/internal/world/virtual/tampering.go
  old: "t := c.fate(replies); t != nil {"
  new: "t := c.fate(replies); t != nil && false {"
  tests:
    - ./sim/internal/suites/library TestLibraryHolds//reply-lost

- name: 'resource: an old fencing token is accepted'
  file: sim/internal/world/engine/resource.go
  old: '	refused := e.Fence > 0 && e.Fence < r.fence'
  new: '	refused := false'
  tests:
    - ./sim/internal/suites/library TestLibraryHolds/fenced/delayed-write

- name: 'world: a fault never fires'
  file: sim/internal/world/engine/nemesis.go
  old: '		return who, f.seen%f.plan.Every == 0'
  new: '		return who, false'
  tests:
    - ./sim/internal/suites/library TestLibraryHolds/naive/gc-pause

# A live world that is wrong in one line.

- name: 'live: a key in its last millisecond is taken to live for ever'
  file: sim/internal/world/live/observer.go
  old: '	if left < 0 {'
  new: '	if left <= 0 {'
  tests:
    - ./sim/internal/world/live TestEndOfAKey

- name: 'live: a partition puts no toxic on the proxy'
  file: sim/internal/world/live/proxy.go
  old: '		seen, err = p.p.UpdateToxic(name, float32(t.Toxicity), attributes)'
  new: '		seen, err = p.p.UpdateToxic(name, 0, attributes)'
  tests:
    - ./sim/internal/world/live TestFaultsAreReal/partition

- name: 'live: a reset that hit a request counts as missed'
  file: sim/internal/world/live/shortfaults.go
  old: ' && m.hangUps(client) == r.hangUps'
  new: ''
  tests:
    - ./sim/internal/world/live TestAResetMisses

- name: 'live: a slow run tolerates a step of the clock'
  file: sim/internal/world/live/monitor.go
  old: '(f.err != nil || f.length() >= least)'
  new: 'f.length() >= least'
  tests:
    - ./sim/internal/world/live TestTheAdviceForAStallHelps

- name: 'live: the stall of a client or of Redis is not seen'
  file: sim/internal/world/live/run.go
  old: 'w.pingAll()'
  new: '_ = w.pingAll'
  tests:
    - ./sim/internal/world/live TestAStallOfOneProcessIsNoFinding

- name: 'live: a restart of the user''s Redis is blamed on the lock'
  file: internal/redis/redisserver/external.go
  old: 'case about["run_id"] != s.runID:'
  new: 'case about["run_id"] == "":'
  tests:
    - ./sim/internal/world/live TestARestartOfYourOwnRedisMakesTheRunUnknown

- name: 'live: a fault that holds the clients is no stall'
  file: sim/internal/world/live/observer.go
  old: 'o.stalls.note(held)'
  new: '_ = held'
  tests:
    - ./sim/internal/world/live TestAFaultThatHoldsTheClientsIsAStall

- name: 'live: a paused worker is not stopped'
  file: internal/base/proc/signals.go
  old: 'signalGroup(c.Pid(), sigStop)'
  new: 'error(nil)'
  tests:
    - ./sim/internal/world/live TestFaultsAreReal/gc-pause

- name: 'live: what was seen live only agrees'
  file: reports/results/agreement.go
  old: '		return false, "never in virtual time. It depends on " + depends'
  new: '		return true, "never in virtual time. It depends on " + depends'
  tests:
    - ./reports/results .

# What turns evidence into a verdict, wrong in one line.

- name: 'verdict: one run may show what must not happen'
  file: internal/verdict/expect.go
  old: 'case want == scenarios.None && e.with > 0,'
  new: 'case want == scenarios.None && e.with > 1,'
  tests:
    - ./internal/verdict TestRule
    - ./sim/internal/runner TestReplay

- name: 'verdict: what never happened is broken after one run'
  file: internal/verdict/expect.go
  old: 'const EnoughForNever = 20'
  new: 'const EnoughForNever = 1'
  tests:
    - ./internal/verdict TestRule
    - ./sim/internal/runner TestUnknownRuns

- name: 'verdict: the seed that is shown for every is any seed'
  file: internal/verdict/expect.go
  old: '		return e.firstWithout'
  new: '		return e.first'
  tests:
    - ./internal/verdict .

- name: 'verdict: a violation of an unknown run does not count'
  file: internal/verdict/sum.go
  old: 'want == scenarios.None && proof.with > 0'
  new: 'want == scenarios.None && proof.with < 0'
  tests:
    - ./internal/verdict TestSum
    - ./sim/internal/runner TestUnknownRuns

- name: 'verdict: a crash of simrun is held against the lock'
  file: sim/internal/runner/pool/stacks.go
  old: 'owner == stack.Simrun || owner == stack.Bundled'
  new: 'owner == stack.Bundled'
  tests:
    - ./sim/internal/runner/pool TestACrash|TestCrash

- name: 'verdict: a whole passes though its second part fails'
  file: reports/results/verdict.go
  old: '	case v == Fail || w == Fail:'
  new: '	case v == Fail:'
  tests:
    - ./reports/results .

- name: 'missed-cap: an early cap passes'
  file: internal/judge/check/cap.go
  old: 'if !early && !late {'
  new: 'if _ = early; !late {'
  tests:
    - ./internal/judge/check TestMissedCap

- name: 'missed-cap: a late cap passes'
  file: internal/judge/check/cap.go
  old: 'if !early && !late {'
  new: 'if _ = late; !early {'
  tests:
    - ./internal/judge/check TestMissedCap

- name: 'missed-cap: a pause is no excuse'
  file: internal/judge/check/cap.go
  old: ' || w.stopped[a] {'
  new: ' {'
  tests:
    - ./internal/judge/check TestMissedCap

- name: 'missed-cap: an extension does not postpone the cap'
  file: internal/judge/check/cap.go
  old: ', w.extended[a])'
  new: ', 0)'
  tests:
    - ./internal/judge/check TestMissedCap

- name: 'missed-cap: the header lacks the cap'
  file: sim/internal/world/engine/job.go
  old: 'h.ExactCap = exactCap(s)'
  new: '_ = exactCap(s)'
  tests:
    - ./sim/internal/suites/model TestAWrongCapFails

- name: 'advice: a pause does not count against the cap'
  file: internal/guarantee/advice/scenario.go
  old: 'return n.Work + n.Length, work + " plus " + n.faultText()'
  new: 'return n.Work, work'
  tests:
    - ./sim/internal/suites/model TestWorkThatAFaultDelays

- name: 'check: a history without its end is enough evidence'
  file: internal/judge/check/tally.go
  old: '	if !t.st.Ended {'
  new: '	if t.st == nil {'
  tests:
    - ./internal/judge/check TestTooLittleEvidence

- name: 'required: a release ends when its call returns'
  file: internal/judge/required/steps.go
  old: 'return r.sentLast && s.is'
  new: 'return p.Releases() && s.is'
  tests:
    - ./sim/internal/suites/matrix TestRecordAgain/background

- name: 'probe: the goroutine of a hold may stay'
  file: sim/internal/world/probe/residents.go
  old: 'if !isRestarted[kind] && n >='
  new: 'if n >='
  tests:
    - ./sim/internal/suites/matrix TestRecordAgain/background

- name: 'cause: a harmless reading of the clock is blamed'
  file: internal/judge/attempt/filter.go
  old: 'return !e.IsHarmless()'
  new: 'return e != nil'
  tests:
    - ./sim/internal/suites/matrix TestRecordAgain/background

- name: 'check: a run whose fault never fired is enough evidence'
  file: internal/judge/check/tally.go
  old: '		if reason, unfired := t.unfired[id]; unfired &&'
  new: '		if reason, unfired := t.unfired[id]; unfired && reason != "" &&'
  tests:
    - ./internal/judge/check TestTooLittleEvidence

- name: 'check: a network fault excuses every orphan'
  file: internal/judge/check/orphan.go
  old: 'c.Holds() && !cause.Known() && isDelayedGrant'
  new: 'isDelayedGrant'
  tests:
    - ./internal/judge/check TestProperties/orphan

- name: 'damage: one sale too many is counted'
  file: internal/judge/explain/damage.go
  old: 'numeral(best-int(s.Version)+1)'
  new: 'numeral(best-int(s.Version)+2)'
  tests:
    - ./internal/judge/explain TestDamage

- name: 'junit: an unknown cell passes'
  file: internal/report/junit/junit.go
  old: 'if s.Verdict == results.Pass {'
  new: 'if s.Verdict != results.Fail {'
  tests:
    - ./internal/report/junit TestCasesFollowTheVerdict

- name: 'cli: a failed verdict exits as an unknown one'
  file: sim/internal/cli/env.go
  old: '		return ExitFail'
  new: '		return ExitUnknown'
  tests:
    - ./sim/internal/cli TestScripts/(check|expectations)

- name: 'guarantee: a lock that breached one property holds'
  file: reports/results/results.go
  old: 'case len(s.Violations) > 0:'
  new: 'case len(s.Violations) > 1:'
  tests:
    - ./reports/results TestGuarantee

- name: 'guarantee: unknown runs hold'
  file: reports/results/results.go
  old: 'case s.UnknownRuns > 0, s.Runs == 0, !complete,'
  new: 'case s.Runs == 0, !complete,'
  tests:
    - ./reports/results TestGuarantee

- name: 'story: a cell holds although its story never happened'
  file: internal/verdict/cell.go
  old: 'case r.MissedRuns < c.Runs:'
  new: 'case r.MissedRuns <= c.Runs:'
  tests:
    - ./internal/verdict TestACellHoldsOnlyIfItsStoryHappened

- name: 'story: an entry after the fault counts as a takeover'
  file: internal/judge/required/witness.go
  old: 'delete(w.hit, v)'
  new: '_ = v'
  tests:
    - ./internal/judge/required TestOutcome

- name: 'explore: a limit of all leases fails a lock'
  file: sim/internal/search/explore/result.go
  old: 'return f.Verdict == Avoidable && !f.ByFencing'
  new: 'return !f.ByFencing'
  tests:
    - ./sim/internal/search/explore TestOnlyADefectFailsALock

- name: 'check: a restarted client is blamed for the key of its dead process'
  file: internal/judge/state/client.go
  old: |-
    return c.Crashed || c.inherits
  new: |-
    return c.Crashed
  tests:
    - ./sim/internal/world/live TestExamplesInVirtualTime/restart

- name: 'risk: a lock that breaks without pauses gets the rate of the pauses'
  file: sim/internal/search/risk/risk.go
  old: '.Runs; n > 0 {'
  new: '.Runs; n < 0 {'
  tests:
    - ./sim/internal/cli TestScripts/risk

- name: "verdict: unknown runs do not make a cell unknown"
  file: internal/verdict/cell.go
  old: "case r.UnknownRuns > 0:"
  new: "case false:"
  tests:
    - ./sim/internal/runner TestUnknownRuns

- name: "go test: too little evidence passes"
  file: sim/internal/gotest/failure.go
  old: "if cell.Verdict == results.Pass {"
  new: "if cell.Verdict != results.Fail {"
  tests:
    - ./sim/internal/gotest TestWhatATest

- name: "verdict: the machine excuses whatever a worker does"
  file: internal/verdict/terms.go
  old: " && c.Evidence[property].with == 0"
  new: ""
  tests:
    - ./sim/internal/runner TestAWorkerIsJudged

- name: "verdict: an inherited none does not bind"
  file: internal/verdict/rule.go
  old: "case Fails(x), harmlessAtLimit"
  new: "case !Fails(x), harmlessAtLimit"
  tests:
    - ./internal/verdict TestTheRule

- name: "verdict: one accepted cause excuses the others"
  file: internal/verdict/rule.go
  old: "&& t.blames(why),"
  new: "&& t.blames(why) && !slices.ContainsFunc(x.Causes, t.exempts),"
  tests:
    - ./internal/verdict TestTheRule

- name: "verdict: a rollback at a limit counts as harm"
  file: internal/verdict/rule.go
  old: "return property == check.Aborted"
  new: "return false"
  tests:
    - ./internal/verdict TestRulings

- name: "verdict: an unexplained violation passes"
  file: internal/lockinfo/accept.go
  old: "cause.KindOf(name) != cause.Limit"
  new: "cause.KindOf(name) == cause.Defect"
  tests:
    - ./internal/verdict TestTheRule

- name: "monitor: the judge's time is the lock's"
  file: sim/internal/runner/pool/ownstall.go
  old: "engine.Judging() ||"
  new: "false ||"
  tests:
    - ./sim/internal/runner/pool TestOnlyTheLocksOwnStall

- name: "cause: a fault excuses every client"
  file: internal/judge/attempt/timeline.go
  old: "f.aimsAt(process) &&"
  new: "(f.aimsAt(process) || true) &&"
  tests:
    - ./internal/judge/cause TestALimitCovers

- name: "cause: a fault excuses for ever"
  file: internal/judge/attempt/fault.go
  old: "f.Until, r.lastFault = e.At, e\n"
  new: "f.Until, r.lastFault = Never-1, e\n"
  tests:
    - ./internal/judge/cause TestALimitCovers

- name: "cause: a paused holder may work on"
  file: internal/judge/cause/limit/paused_holder.go
  old: "s.Chance(s.Due) <= s.Grace"
  new: "true"
  tests:
    - ./internal/judge/cause TestALimitCovers

- name: "cause: a lost key excuses the whole section"
  file: internal/judge/cause/question/stay.go
  old: " || s.Until > s.Due && hasLease"
  new: " || hasLease && false"
  tests:
    - ./internal/judge/cause TestALimitCovers

- name: "cause: a single renewal counts as a cap"
  file: internal/judge/attempt/hold.go
  old: "const least = 2"
  new: "const least = 1"
  tests:
    - ./internal/judge/cause TestRecorded

- name: "cause: any fault excuses an abort"
  file: internal/judge/cause/limit/cut_off.go
  old: "needless := a.Blip() &&"
  new: "needless := false && a.Blip() &&"
  tests:
    - ./internal/judge/cause TestRecorded

- name: "pool: a failure is not confirmed in a new process"
  file: sim/internal/runner/pool/fresh.go
  old: "\tif used {"
  new: "\tif false {"
  tests:
    - ./sim/internal/suites/matrix TestAnEarlierRun

- name: "explore: a defect passes when time is up"
  file: sim/internal/search/explore/reduce.go
  old: "if !j.explained(s.kind) {"
  new: "if false {"
  tests:
    - ./sim/internal/search/explore TestReportsWhatItCannotReduce

- name: "live test: a faster run proves a failure"
  file: sim/internal/gotest/livemode/sightings.go
  old: "\tif scale > 1 {"
  new: "\tif scale < 1 {"
  tests:
    - ./sim/internal/gotest/livemode
- name: "live test: a stall cannot cause a violation"
  file: sim/internal/gotest/livemode/sightings.go
  old: "return long || slices.ContainsFunc(moments, near)"
  new: "return long && slices.ContainsFunc(moments, near) && false"
  tests:
    - ./sim/internal/gotest/livemode

- name: "scaling: a user's file is scaled"
  file: sim/internal/world/engine/fit.go
  old: "apply: scaledToLease, optional: true"
  new: "apply: scaledToLease"
  tests:
    - ./sim/internal/world/engine TestScaling

- name: "scaling: an undeclared lease of an hour passes"
  file: internal/judge/check/shape.go
  old: "if scaled && died && h.Lease > h.Traits.Longest() {"
  new: "if scaled && died && false {"
  tests:
    - ./sim/simtest TestShapes/lease-1h-undeclared

- name: "shutdown: early-close excuses a lock without a Close"
  file: internal/judge/cause/limit/early_close.go
  old: "closed == nil || closed.ClosesNothing()"
  new: "closed == nil"
  tests:
    - ./internal/judge/cause TestRecorded/shutdown

- name: 'replica: what WAIT has confirmed is lost in a failover'
  file: internal/redis/miniserver/failover.go
  old: "if !r.steady {"
  new: "if r.steady {"
  tests:
    - ./internal/redis/miniserver TestWhatWaitConfirmsSurvivesAFailover

- name: 'replica: what WAIT has not covered survives a failover'
  file: internal/redis/miniserver/failover.go
  old: "r.receive(c.wrote)"
  new: "r.receive(time.Now())"
  tests:
    - ./internal/redis/miniserver TestAFalseConfirmationSavesNoWrite

- name: 'cause: a wrong clock explains nothing'
  file: internal/judge/cause/defect/trusts_client_clock.go
  old: "if read == nil {"
  new: "if read == nil || condition {"
  tests:
    - ./internal/judge/cause TestRecorded

- name: "sweep: a defect counts as accepted"
  file: sim/internal/search/explore/findings.go
  old: "f.prove(entry, p)"
  new: "f.accept(entry)"
  tests:
    - ./sim/internal/search/explore TestSweepProvesADefect

- name: "sweep: the last message of a series is thinned out"
  file: internal/sweep/trace.go
  old: "seen[of(m)] <= 2 || last[of(m)] == i"
  new: "seen[of(m)] <= 2 || last[of(m)] < i"
  tests:
    - ./internal/sweep TestObserve

# Readers, neighbours and shutdowns.

- name: 'a reader may share with a writer'
  file: internal/judge/state/client.go
  old: "c.Reads && other != nil && other.Reads"
  new: "c.Reads"
  tests:
    - ./internal/judge/cause TestRecorded

- name: 'a release ends the lease of a dead reader'
  file: internal/judge/check/stuck.go
  old: "max(e.At, s.lingers)"
  new: "e.At"
  tests:
    - ./internal/judge/cause TestRecorded

- name: 'readers may wait for each other'
  file: internal/judge/check/sharing.go
  old: "len(st.Inside) == 1"
  new: "len(st.Inside) == 2"
  tests:
    - ./internal/judge/cause TestRecorded

- name: 'a panic at a rival gives neighbours to a lock that ignores the database'
  file: sim/internal/world/engine/neighbours.go
  old: "case panics && !j.panicsAtRival(s, play):"
  new: "case panics:"
  tests:
    - ./sim/internal/suites/matrix TestNeighbours

- name: 'a lock that overwrites any key is taken to pass it on'
  file: sim/internal/world/probe/key.go
  old: "out.Report.Sections == 2 && !overlaps(out) &&"
  new: "out.Report.Sections == 2 &&"
  tests:
    - ./sim/simtest TestShapes/overwrites-and-never-removes

- name: 'check: a thread that died after its section lowers the evidence needed'
  file: internal/judge/check/tally.go
  old: "if c.Crashed && !c.Entered.Known() {"
  new: "if c.Crashed {"
  tests:
    - ./internal/judge/check TestTooLittleEvidence

- name: 'a lock that ignores its key gets neighbours'
  file: sim/internal/world/engine/neighbours.go
  old: "inside == s.Clients*(1+places) && !j.tookClientsPlace(trial)"
  new: "inside > 0"
  tests:
    - ./sim/internal/suites/matrix TestNeighbours

- name: 'a lock that ignores its key and admits all gets neighbours'
  file: sim/internal/world/engine/neighbours.go
  old: "!j.tookClientsPlace(trial)"
  new: "true"
  tests:
    - ./sim/internal/suites/matrix TestNeighbours

- name: 'a shutdown spares the context of the job'
  file: sim/internal/world/virtual/closing.go
  old: "lockers.EndJob(lease)"
  new: "_ = lease"
  tests:
    - ./sim/internal/suites/matrix TestRecordAgain/shutdown

- name: 'a shutdown excuses the end of the renewals'
  file: internal/judge/cause/limit/early_close.go
  old: " && !question.Abandoned(a.Hold, a.End())"
  new: ""
  tests:
    - ./internal/judge/cause TestRecorded

- name: 'a cap that meets a shutdown counts as a defect'
  file: internal/judge/cause/question/shutdown.go
  old: "!h.Capped(nil) || workedLonger(h.Attempt, due-h.Entered.At)"
  new: "true"
  tests:
    - ./internal/judge/cause TestRecorded

- name: 'a release may give back a permit that it has lost'
  file: internal/judge/attempt/permit.go
  old: "lost || t.repeatsChange(request)"
  new: "lost && t.repeatsChange(request)"
  tests:
    - ./internal/judge/cause TestRecorded

- name: 'a key that half a script left counts as held'
  file: internal/judge/cause/limit/forbidden_command.go
  old: "denial != nil && !granted"
  new: "denial != nil && granted"
  tests:
    - ./internal/judge/cause TestRecorded

- name: 'a minority of the keys keeps nobody out'
  file: internal/judge/check/stuck.go
  old: "st.Header.Parts > 1 &&"
  new: "false &&"
  tests:
    - ./internal/judge/cause TestRecorded

- name: 'a short lock-out excuses a run without evidence'
  file: internal/judge/cause/judge.go
  old: "return struck && final && v.Size > j.run.LongestLockOut()"
  new: "return struck && final"
  tests:
    - ./internal/judge/cause TestALockOutByADefectIsNotUnknown

- name: 'a deadlock to the end of the run is unknown'
  file: internal/judge/cause/judge.go
  old: " || endsInDeadlock(r, j.run.Header.MinSections)"
  new: ""
  tests:
    - ./internal/judge/cause TestRecorded

- name: 'a DEL after the script of a release counts as unchecked'
  file: internal/judge/cause/defect/unchecked_release.go
  old: " && !followsRelease(m)"
  new: ""
  tests:
    - ./internal/judge/cause TestRecorded

- name: 'an overlap excuses a run without evidence although clients waited'
  file: internal/judge/cause/judge.go
  old: " && !keptAnyOut(j.run)"
  new: ""
  tests:
    - ./internal/judge/cause TestALockThatAdmitsAllIsNotUnknown

- name: 'a failed release disproves a waiter''s lost grant'
  file: internal/judge/check/stuck.go
  old: "!s.closed && !s.disputed"
  new: "!s.closed"
  tests:
    - ./internal/judge/check TestProperties/stuck

- name: a call may wait for the end of an outage
  file: sim/internal/world/virtual/leftovers.go
  old: 'late > history.LongestRetry(w.Scenario.Lease)'
  new: 'late > 10*history.LongestRetry(w.Scenario.Lease)'
  tests:
    - ./sim/internal/suites/matrix TestRecordAgain/partial-fixes

- name: any acquire of two steps trusts its own token
  file: internal/judge/attempt/filter.go
  old: 'return e.IsAskedAgain()'
  new: 'return true'
  tests:
    - ./internal/judge/cause TestRecorded

- name: Claim is suggested for a release that fails
  file: internal/judge/cause/defect/release_leaves_key.go
  old: 's.Traits.NeverFrees && !s.Traits.Renews'
  new: 'true'
  tests:
    - ./sim/simtest TestShapes/release-with-wrong-token

- name: an old primary excuses every later violation
  file: internal/judge/cause/question/split.go
  old: |-
    answered.At < b.ProofLog.Events[0].At-b.LeaseTime()
  new: |-
    false
  tests:
    - ./internal/judge/cause TestRecorded/rules

# A shortcut that would decide a verdict.

- name: 'rests: a failure with rests is not repeated'
  file: sim/internal/runner/pool/polls.go
  old: 'return len(run.Unconfirmed) > 0 &&'
  new: 'return len(run.Unconfirmed) < 0 &&'
  tests:
    - ./sim/internal/suites/matrix TestRestsChangeNoNameOfAWaiter

- name: 'rests: no long wait keeps its true polls'
  file: sim/internal/world/engine/polling.go
  old: 'return inLongWork'
  new: 'return 0 * inLongWork'
  tests:
    - ./sim/internal/suites/matrix TestRestsChangeNoNameOfAWaiter

- name: 'rests: a repeat confirms what it has not shown'
  file: sim/internal/runner/confirm/confirm.go
  old: 'c.Add(shown)'
  new: 'c.Add(one.failures)'
  tests:
    - ./sim/internal/suites/matrix TestRestsFailNoSoundLock

- name: 'rests: refuted runs stay in the sum'
  file: sim/internal/runner/unconfirmed.go
  old: 'if doubtsOthers ||'
  new: 'if doubtsOthers && false ||'
  tests:
    - ./sim/internal/suites/matrix TestRestsFailNoSoundLock

- name: 'rests: a run with rests is the proof'
  file: internal/verdict/rank.go
  old: 'first(!a.Rested)-first(!b.Rested)'
  new: 'first(a.Rested)-first(b.Rested)'
  tests:
    - ./internal/verdict TestAProofWithFullPollingComesFirst

- name: 'sharing: the other client uses the same server'
  file: sim/internal/world/virtual/world.go
  old: 'return w.Apart && p.place > 0'
  new: 'return false'
  tests:
    - ./sim/internal/suites/matrix TestSoundLocksShareNoState

- name: 'caps: a fault in an earlier try excuses an early stop'
  file: internal/judge/attempt/attempt.go
  old: 'refusal != nil && !t.Spread'
  new: 'refusal != nil && t.Spread'
  tests:
    - ./internal/judge/cause TestRecorded/callers

- name: 'caps: any early stop counts as the declared cap'
  file: internal/judge/attempt/attempt.go
  old: 'held >= length-tolerance ||'
  new: 'held >= 0 ||'
  tests:
    - ./internal/judge/cause TestRecorded/callers

- name: 'caps: two renewals prove a cap'
  file: internal/judge/attempt/hold.go
  old: 'return stoppedAfterLease &&'
  new: 'return (stoppedAfterLease || h.Notified() != nil) &&'
  tests:
    - ./internal/judge/cause TestRecorded/callers

- name: 'minor: it accepts a severe violation'
  file: internal/verdict/rule.go
  old: 'case !followsAccepted && why.Severe:'
  new: 'case false:'
  tests:
    - ./sim/internal/suites/matrix TestMinorIsTrueOfTheRun

- name: 'consequences: minor accepts one'
  file: internal/verdict/rule.go
  old: 'lock.ByNameOnly().Accepts(why.Follows'
  new: 'lock.Accepts(why.Follows'
  tests:
    - ./internal/verdict TestOnlyANameAcceptsAConsequence

- name: 'callers: a lock that never releases is blamed for failed work'
  file: internal/judge/cause/question/failed_work.go
  old: 'releases(first.Attempt) && '
  new: ''
  tests:
    - ./internal/judge/cause TestRecorded/callers

- name: 'shims: Go clients have one host name'
  file: sim/internal/shim/golang/program.go
  old: 'wire.HostVariable, m.Host'
  new: 'wire.HostVariable, "host"'
  tests:
    - ./sim/internal/suites/processes TestContractOfAMachine/host

- name: 'shims: the timers of a Go client run before its check'
  file: sim/internal/shim/golang/clock.go
  old: 's.descriptor() == wire.Control'
  new: 's.descriptor() == -1+wire.Control'
  tests:
    - ./sim/internal/suites/processes TestAPauseStopsTheTimers

- name: 'shims: a token of the process is blamed in the bubble'
  file: sim/internal/runner/pool/token.go
  old: 'len(got.Token) == 0'
  new: 'len(got.Token) >= 0'
  tests:
    - ./sim/internal/suites/processes TestTheBubbleDoesNotBlameATokenOfTheProcess

- name: 'shims: process IDs differ'
  file: sim/internal/shim/machine.go
  old: 'firstPID+starts'
  new: 'firstPID+starts+number'
  tests:
    - ./sim/internal/suites/languages TestContractOfAMachine/.py/pid

- name: 'shims: clocks have one origin'
  file: sim/internal/shim/machine.go
  old: 'number%origins'
  new: '0%origins'
  tests:
    - ./sim/internal/suites/languages TestContractOfAMachine/.py/clock

- name: 'shims: hosts have one name'
  file: sim/internal/shim/machine.go
  old: 'strings.ToLower(e.Owner)'
  new: '"a"'
  tests:
    - ./sim/internal/suites/languages TestContractOfAMachine/.cjs/host

- name: 'shims: all hosts are one Redis'
  file: sim/internal/shim/machine.go
  old: 'return name'
  new: 'return "localhost"'
  tests:
    - ./sim/internal/suites/languages TestContractOfHosts/.cjs

- name: 'shims: threads have one name'
  file: sim/internal/shim/python/adapter.py
  old: '{thread_prefix}{lock}'
  new: '{thread_prefix}'
  tests:
    - ./sim/internal/suites/languages TestContractOfThreads/.py

- name: 'shims: a file may keep clients out'
  file: sim/internal/shim/dryrun.go
  old: 'i >= 0 && stoppedLocally'
  new: 'i >= 0 && !stoppedLocally'
  tests:
    - ./sim/internal/suites/languages TestContractOfFiles/.cjs

- name: 'shims: a lock may swallow the denial of a file'
  file: sim/internal/shim/realfiles.go
  old: 'case p.justDenied == "":'
  new: 'case p.justDenied != "":'
  tests:
    - ./sim/internal/suites/languages TestContractOfRealFiles/.cjs/late

- name: 'shims: a refusal is excused at any line'
  file: sim/internal/shim/refusals.go
  old: 'placed(r.what, r.stack)'
  new: 'r.what'
  tests:
    - ./sim/internal/suites/languages TestARefusalIsExcusedOnlyAtItsLine

- name: 'engine: work that has not written counts as repeated'
  file: sim/internal/world/engine/repeat.go
  old: "a.written.Load() != a.section.Load() || "
  new: ""
  tests:
    - ./sim/internal/suites/languages TestRepeatedWork

- name: 'senders: a thread that still asks has passed its key on'
  file: internal/judge/attempt/estimate_threads.go
  old: ' || b.entersOnItsKey(owner, heir)'
  new: ''
  tests:
    - ./internal/judge/cause TestRecorded/senders

- name: 'senders: an unawaited read belongs to the next acquire'
  file: internal/judge/attempt/estimate_sender.go
  old: '&& !asksItself'
  new: '&& (asksItself || true)'
  tests:
    - ./internal/judge/cause TestRecorded/senders

- name: 'senders: an unawaited delete belongs to the next hold'
  file: internal/judge/attempt/estimate_sender.go
  old: 'afterRelease && t.continuesRelease(command)'
  new: 'false'
  tests:
    - ./internal/judge/cause TestRecorded/senders

- name: 'senders: a second release belongs to the next hold'
  file: internal/judge/attempt/estimate_sender.go
  old: 'afterRelease && t.followsWithToken(command, t.Released.At)'
  new: 'false'
  tests:
    - ./internal/judge/cause TestRecorded/senders

- name: 'causes: an outage counts once for each server'
  file: internal/judge/attempt/fault.go
  old: 'f.Fired.Server != earlier.Fired.Server && f.Fired.At < earlier.Until'
  new: 'false'
  tests:
    - ./internal/judge/attempt TestAnOutageOfSeveralServersNeedsOneRecovery

- name: 'causes: no pause makes a client repeat its acquire'
  file: internal/judge/cause/defect/acquire_not_idempotent.go
  old: 'if resent != nil && !lost.Any() {'
  new: 'if false {'
  tests:
    - ./internal/judge/cause TestRecorded/failures

- name: 'rests: time in which nobody asked counts against the lock'
  file: sim/internal/world/engine/rest.go
  old: 'r.restedInAcquire || dependsOnAsking(report)'
  new: 'r.restedInAcquire'
  tests:
    - ./sim/internal/suites/matrix TestRestsFailNoSoundLock

- name: 'rests: a waiter may oversleep the end of a lock-out'
  file: sim/internal/world/engine/lockout.go
  old: 'l.overslept || l.skipped'
  new: 'false'
  tests:
    - ./sim/internal/world/virtual TestTruePollsEndOnceALockOutIsProven

- name: 'guard: a goroutine of the set-up may write'
  file: sim/internal/runner/pool/guard.go
  old: 'case writer.OnlySimrun():'
  new: 'case writer.Bubble == "":'
  tests:
    - ./sim/internal/suites/processes TestWhatHarmsNoServerPasses/seccomp/worker

- name: 'guard: the teardown sends what the runs have left'
  file: sim/internal/runner/pool/guard.go
  old: 'return false, true'
  new: 'return true, true'
  tests:
    - ./sim/internal/suites/processes TestWhatHarmsNoServerPasses/seccomp/batch

- name: 'guard: each server counts as one of the test'
  file: internal/base/egress/address.go
  old: 'isOnThisMachine && slices.ContainsFunc(s.listeners, s.peer.isServedBy)'
  new: 'isOnThisMachine'
  tests:
    - ./sim/internal/suites/processes TestARealServerGetsNothing/seccomp/early-connection

- name: 'sends: a client waits for a reply until its call returns'
  file: internal/judge/attempt/send.go
  old: 'return min(e.Ended, returned)'
  new: 'return returned'
  tests:
    - ./internal/judge/cause TestRecorded/sends

- name: 'scope: a key in the script of the lock is the service''s'
  file: sim/internal/world/scope/evidence.go
  old: 'return q.onLock && isScript(q.Detail)'
  new: 'return false'
  tests:
    - ./sim/internal/world/scope TestEvidence/in_the_lock

- name: 'scope: each key of the resource is the lock''s'
  file: sim/internal/world/scope/scope.go
  old: 'case !slices.Contains(c.scope.Service, pattern):'
  new: 'default:'
  tests:
    - ./sim/internal/world/scope TestEvidence/cache

- name: 'kinds: a hidden failure of a release frees the lock'
  file: internal/judge/check/stuck.go
  old: ' && !mayHideFailure(s.st, e)'
  new: ' && true'
  tests:
    - ./sim/internal/suites/matrix TestRecordAgain/kinds

- name: 'kinds: a leader''s extension begins no lease'
  file: internal/judge/check/stuck.go
  old: 's.grantExtension(e)'
  new: '_ = e'
  tests:
    - ./sim/internal/suites/matrix TestRecordAgain/kinds

- name: 'kinds: no scenario applies to a key for each tick'
  file: sim/internal/world/engine/unplayed.go
  old: 'j.Scenario.Client.Period() == 0 {'
  new: 'j.Scenario.Client.Period() >= 0 {'
  tests:
    - ./sim/internal/suites/matrix TestRecordAgain/kinds

- name: 'cause: a refuted defect keeps its name'
  file: internal/judge/cause/cause.go
  old: 'if !best.refuted {'
  new: 'if true {'
  tests:
    - ./internal/judge/cause TestAnUnknownMistakeGetsNoFalseName

- name: 'thresholds: a limit that includes the work meets one'
  file: internal/guarantee/thresholds/thresholds.go
  old: 'case isCovered && row.WithWork:'
  new: 'case isCovered && false:'
  tests:
    - ./internal/guarantee/thresholds TestOnlyWhatARowPromisesMeetsAThreshold

- name: 'diff: a weaker guarantee passes'
  file: reports/results/diff.go
  old: 'v := d.GuaranteeVerdict()'
  new: 'v := Pass'
  tests:
    - ./reports/results TestALimitThatFallsFailsTheBaseline

- name: "start-up: a client gets no time to connect"
  file: sim/internal/world/virtual/startup.go
  old: "const messages = 40"
  new: "const messages = 0"
  tests:
    - ./sim/internal/suites/languages TestAClientConnectsBeforeTheFirstFault

- name: 'topology: an old address reaches the new primary'
  file: sim/internal/world/virtual/nodes.go
  old: 'a.IsNode() && a == s.mini.Primary(a.Kind)'
  new: 'a.IsNode() && !s.mini.IsReplica(a)'
  tests:
    - ./sim/internal/world/virtual TestWhatEachAddressReachesAfterAFault

- name: 'verdict: a check that was not made passes'
  file: internal/verdict/checks.go
  old: 'results.Unknown: results.NotChecked}'
  new: 'results.Unknown: results.Passed}'
  tests:
    - ./internal/verdict TestBaselineDecides

- name: 'guarantee: a proven defect is dropped'
  file: sim/internal/limit/measure/guarantee.go
  old: 'case len(proofs.Scenarios) > 0:'
  new: 'case false:'
  tests:
    - ./sim/internal/limit/measure TestADefectThatOnlyTheGuaranteeProvesFailsUnlessAccepted

- name: 'worst moments: what they show fails nothing'
  file: internal/verdict/cell.go
  old: 'c.withWorstMoments().judge()'
  new: 'c.judge()'
  tests:
    - ./sim/internal/cli TestScripts/moments

- name: 'worst moments: a pause precedes the renewal of the scenario, and not that of the lock'
  file: sim/internal/world/engine/moment.go
  old: 'cmp.Or(j.Renewal, j.Scenario.Renew)'
  new: 'j.Scenario.Renew'
  tests:
    - ./sim/internal/cli TestScripts/moments

- name: 'gate: an invariant runs only at the numbers of its file'
  file: sim/internal/runner/invariants.go
  old: 'if c.Lease == file.Lease && c.Work == file.Work {'
  new: 'if c.Lease == file.Lease || c.Work == file.Work {'
  tests:
    - ./sim/internal/cli TestScripts/declared-lease
- name: 'baseline: longer work needs no check'
  file: reports/results/diff_numbers.go
  old: 'isLonger && !isChecked'
  new: 'isLonger && isChecked'
  tests:
    - ./sim/internal/cli TestScripts/declared-lease
- name: 'an accepted exit hides the panic of another seed'
  file: internal/verdict/sum.go
  old: 'key += " " + string(f.Code)'
  new: '_ = key'
  tests:
    - ./internal/verdict TestAnAcceptedExitHidesNoPanic
- name: 'baseline: an exit covers a new panic'
  file: reports/results/diff.go
  old: 'had(check.Exit) && !had(f.Code)'
  new: 'had(check.Exit) && false'
  tests:
    - ./internal/verdict TestAPanicInABaselineCoversAnExit

- name: 'prelude: a late step of the acquire counts as a renewal'
  file: internal/judge/attempt/prelude.go
  old: 'endsAcquire && t.Acquired != nil || '
  new: ''
  tests:
    - ./internal/judge/cause TestRecorded/defects

- name: 'prelude: a renewal counts as a part of the acquire'
  file: internal/judge/attempt/prelude.go
  old: 'grant.Command() == nil || !t.Traits().HasRenewals()'
  new: 'true'
  tests:
    - ./internal/judge/cause TestRecorded/overstated

# Margins and curves.

- name: 'margin: a fault at entry keeps its one moment'
  file: sim/internal/limit/margin/margin.go
  old: 'return !isSet && !f.variesMomentOf(fault)'
  new: 'return isSet && !f.variesMomentOf(fault)'
  tests:
    - ./sim/internal/limit/margin TestOnlyASetMomentStays

- name: 'margin and curves: a lock runs without its declared lease'
  file: sim/internal/runner/invariants.go
  old: 'in.atNumbersOf(lock, ownLease(ctx, lock, o), given)'
  new: 'in.atNumbersOf(lock, 0, given)'
  tests:
    - ./sim/internal/cli TestScripts/declared-lease

- name: 'curves core: an outage is only a partition'
  file: sim/internal/limit/margin/experiment_limits.go
  old: 'range all[1:] {'
  new: 'range all[:0] {'
  tests:
    - ./sim/internal/cli TestCommandsAgreeOnLimits/renewing

# Requirements that a build must check.

- name: 'checks: a partial test leaves out its thresholds'
  file: sim/internal/pipeline/phases.go
  old: 'return t.Sizes.Thresholds && t.Options.Live == nil'
  new: 'return false'
  tests:
    - ./sim/internal/suites/gates TestCases/declared_threshold_in_a_partial_test

- name: 'checks: a fault that misses the lock passes'
  file: internal/judge/required/met.go
  old: 'len(w.header.Faults) > 0 && !w.isMet'
  new: 'false'
  tests:
    - ./sim/internal/suites/gates TestCases/fault_misses_the_lock

- name: 'baseline: it excuses a missed expectation'
  file: reports/results/diff.go
  old: 'c.origin == FromFile && c.Is != nil && len(c.Is.MissedExpectations()) > 0'
  new: 'false'
  tests:
    - ./sim/internal/suites/gates TestCases/invariant_failed_before

- name: 'baseline: failed results are one'
  file: internal/verdict/baseline.go
  old: 'r.Baseline != nil && r.Verdict != results.Pass'
  new: 'false'
  tests:
    - ./sim/internal/suites/gates TestNoBuildTurnsGreenByItself

- name: 'exit: any exit follows an error'
  file: internal/judge/check/exit.go
  old: 'w.hasFaults || w.hasFailed[process]'
  new: 'true'
  tests:
    - ./internal/judge/check TestAnExitNeedsAnErrorBeforeIt

- name: 'cap: any fault excuses a late stop'
  file: internal/judge/check/cap.go
  old: 'st.Active > 0 && c.Paused > 0'
  new: 'st.Active > 0'
  tests:
    - ./internal/judge/check TestMissedCap

- name: 'thresholds: a hung holder that keeps the lock meets hang'
  file: internal/guarantee/thresholds/thresholds.go
  old: 'case row.OthersWait != results.FromStart:'
  new: 'case false:'
  tests:
    - ./sim/internal/limit/measure TestHangNeedsACapAndDataNeedsFencing

- name: 'thresholds: data leaves out the hang'
  file: internal/guarantee/thresholds/data.go
  old: '{guarantee.Pause, guarantee.Hang}'
  new: '{guarantee.Pause}'
  tests:
    - ./internal/guarantee/thresholds TestTheLowestKindDecidesTheData

- name: 'findings: no mistake leads to another'
  file: internal/judge/cause/consequence.go
  old: 'why.After = mistakeBefore(q)'
  new: 'why.After = ""'
  tests:
    - ./sim/internal/cli TestScripts/findings

- name: 'leak: a key that grows is reused'
  file: sim/internal/world/probe/reused.go
  old: '!wasLeft || size != before || alone[name] > size'
  new: '!wasLeft || size < before || alone[name] < 0'
  tests:
    - ./sim/internal/cli TestScripts/findings

- name: 'any moment: a holder that rolls back keeps its longest work'
  file: sim/internal/limit/moment/cut.go
  old: 'if len(reads) < 2 {'
  new: 'if len(reads) < 3 {'
  tests:
    - ./sim/internal/suites/gates TestAGateTriesWorkWithWhichBothHoldersWrite

- name: 'guarantee: a refusal counts only if its replay repeats it'
  file: sim/internal/limit/measure/proofs.go
  old: 'if s.metGuard {'
  new: 'if false {'
  tests:
    - ./sim/internal/limit/measure TestARefusalThatNoReplayRepeatsIsUnknown

# Limits hold for the whole use.

- name: 'limits: a renewal at a new pace is no moment'
  file: sim/internal/limit/moment/hold.go
  old: 'const mostPaces = 6'
  new: 'const mostPaces = 1'
  tests:
    - ./sim/internal/limit/measure TestThresholdsCoverTheWholeUse/changes-pace

- name: 'limits: only a few holds are watched'
  file: sim/internal/limit/stagings.go
  old: 'moment.MaxAfter, isBrief'
  new: '5, isBrief'
  tests:
    - ./sim/internal/limit/measure TestThresholdsCoverTheWholeUse/ttl-shrinks-with-holds

- name: 'limits: no rival asks while the key stands'
  file: internal/history/traits.go
  old: ' && !t.TakesStandingKey }'
  new: ' }'
  tests:
    - ./sim/internal/limit/measure TestThresholdsCoverTheWholeUse/steals
