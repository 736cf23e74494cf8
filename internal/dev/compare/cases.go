package main

import (
	"crypto/sha256"
	"fmt"
	"path/filepath"
	"slices"
)

// testCase is one test of a lock. It has only the scenarios that it needs for what its name says.
type testCase struct {
	name       string
	lock       string   // of the kit or the subject; "" if the commands name a file or reference locks
	scenarios  string   // for go test; "" is the whole test
	dir        string   // in which the commands run
	commands   []string // $OUT is the folder for their output
	results    string   // the file in it that shows that the test has run
	costVaries bool     // the test interrupts the scenarios that run ahead
}

// longPlan has enough scenarios that a suspected defect is confirmed before the end.
const longPlan = "flash-sale check-then-delete crash-between-commands bare-extend cancelled-release refused-release resent-acquire " +
	"cancelled-acquire failed-acquire check-then-extend late-grant renewal-fails-once slow-replies failed-work panicking-work " +
	"try-lock reentrant still-held"

// specs has the lock specs. The cases use no preset's file, because a version may keep those in another folder.
const specs = subjectDir + "/specs/"

var cases = slices.Concat(lockCases, stageCases, baselineCases, thresholdCases, commandCases)

var lockCases = []testCase{
	// The slowest come first, so that the cores finish together.
	switchToProcesses("gotest-processes", "flash-sale crash"),
	goTest("gotest-whole", "plain/lease=10s+max-work=2s", "", "-simrun.seeds=1"),
	cli("whole", "plain/simple+none+as-handler+max-work=2s+accept=minor", "all -seeds 1"),
	cli("java", "", "crash check-then-delete -strategy examples/testing/java/Lock.java"),
	cli("python", "", "flash-sale crash late-release thundering-herd -strategy examples/testing/python/lock.py"),
	cli("python-library", "", "expiry reply-lost -strategy examples/testing/python/libraries/redis_py.py"),
	cli("node", "", "crash check-then-delete -strategy examples/testing/node/lock.mjs"),
	cli("spec", "", "check-then-delete crash -seeds 2 -strategy "+specs+"get-del.yaml"),
	cli("reference-locks", "", "gc-pause -seeds 2"),
	cli("default-seeds", "plain/none", "check-then-delete"),
	cli("replay", "plain/plain-delete", "eviction -seed 2"),
	cli("without-faults", "plain/no-margin+lease=5m", "crash expiry -faults none -seeds 1"),
	sharded("shards", "plain/plain-delete+lease=5m", "eviction crash -seeds 4"),

	goTest("gotest-defect", "plain/plain-delete", "flash-sale eviction check-then-delete", ""),
	goTest("gotest-replay", "plain/set-then-expire", "crash-between-commands", "-simrun.seed=2"),
	goTest("gotest-filter", "third/none", "", "-test.run=TestLock/^crash$"),
	goTest("gotest-file", "half/none", "unmet.yaml", ""),
	goTest("gotest-token", "plain/constant-token", "eviction late-release", "-simrun.seeds=2"),
	goTest("gotest-spec", "specs/watchdog.yaml", "check-then-delete", ""),

	cli("fit-servers", "quorum/plain-delete", "foreign-delete redlock-split-vote crash -seeds 2"),
	cli("fit-lease-and-waits", "plain/simple+lease=12h", "crash gc-pause -seeds 2"),
	cli("fit-cap", "short-cap/none", "crash renewal-fails-once check-then-extend -seeds 2"),
	cli("fit-slow-acquire", "plain/none+slow-step+as-handler", "request-deadline cancelled-acquire -seeds 2"),
	cli("fit-late-release", "own-timeout/0s-10s-owner-as-token", "late-release -seeds 2"),
	cli("fit-crowd", "tick/none", "flash-sale thundering-herd periodic-job -seeds 1"),
	cli("fit-one-hold", "setup/elects-in-new", "flash-sale crash -seeds 2"),
	cli("fit-futile", "subject/refuses", "crash -seeds 2"),
	cli("fit-permits", "permits/none", "gc-pause crash -seeds 2"),
	cli("fit-triggers", "third/by-sections", "slow-replies late-grant hung-renewal -seeds 2"),

	cli("extra-neighbours", "subscriber/none", "two-keys "+subjectDir+"/neighbours.yaml -seeds 1"),
	cli("extra-right-clocks", "plain/takes-over-by-env-clock", "skewed-clocks -seeds 2"),
	cli("extra-start-up", "", subjectDir+"/early.yaml after-loss -seeds 1 -strategy "+subjectDir+"/exits.cjs"),
	cli("extra-lock-out", "subject/takes-over", "crash -seeds 2"),
	cli("extra-earlier-fault", "queues/blocks", "late-grant -seeds 2"),
	cli("extra-free-pool", "quorum/sound", "busy-pool -seeds 2"),
	cli("extra-leak", "third/leaves-goroutine", "check-then-delete -seeds 2"),
	cli("extra-determinism", "hash/none", "reentrant crash -seeds 2 -check-determinism 100"),
	cli("extra-shared-state", "state/latest-token", "check-then-delete -seeds 2"),
	cli("extra-killed-child", "subject/is-killed", "check-then-delete -seeds 1"),
	cli("extra-preview", "plain/set-then-expire", longPlan+" -seeds 1"),
	cli("extra-starting-over", "pollers/matches-its-caller", subjectDir+"/wait.yaml -seeds 30"),
	cli("extra-more-seeds", "", "foreign-delete eviction -work 1ms -strategy examples/testing/node/lock.mjs"),
}

func cli(name, lock, args string) testCase {
	if lock != "" {
		args += " -strategy " + lock
	}
	return testCase{name: name, lock: lock, results: "results/results.json", commands: []string{"simrun " + args + " -no-png -out $OUT/results"}}
}

// script is a command that writes no results.json. results is another file of its output.
func script(name, results, args string) testCase {
	return testCase{name: name, results: results}.then(args)
}

// then adds commands of the command line.
func (c testCase) then(args ...string) testCase {
	for _, a := range args {
		c.commands = append(c.commands, "simrun "+a)
	}
	return c
}

func sharded(name, lock, args string) testCase {
	shard := fmt.Sprintf("simrun %s -strategy %s -out $OUT/shards -shard ", args, lock)
	merge := "simrun merge $OUT/shards -no-png -out $OUT/results"
	return testCase{name: name, lock: lock, results: "results/results.json", commands: []string{shard + "1/2", shard + "2/2", merge}}
}

const testFlags = " -test.v -simrun.out=$OUT "

func goTest(name, lock, scenarios, flags string) testCase {
	return testCase{
		name: name, lock: lock, scenarios: scenarios, dir: subjectDir,
		results: "TestLock/simrun/results.json", commands: []string{"subject.test" + testFlags + flags},
	}
}

func switchToProcesses(name, scenarios string) testCase {
	c := goTest(name, "", scenarios, "")
	c.dir, c.commands, c.costVaries = subjectDir+"/processes", []string{"processes.test" + testFlags + "-simrun.seeds=1"}, true
	return c
}

// folderIn returns the place of the case's output in a version's folder. A changed case has another one.
func (c testCase) folderIn(dir string) string {
	return filepath.Join(dir, fmt.Sprintf("%s-%.3x", c.name, sha256.Sum256(fmt.Append(nil, c))))
}
