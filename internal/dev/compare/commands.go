package main

// This file has the cases that are about a command or a flag rather than about a lock.

const (
	// fixed has a fixed lease, declared work, and only minor defects.
	fixed = specs + "fixed.yaml"

	// Each of these runs of a sweep proves a defect of the lock token. The first two prove the same one.
	proof, sameProof, otherProof = " sweep-tiny-a-set1-drop-reply", " sweep-brisk-a-set1-drop-reply", " sweep-tiny-a-evalsha1-busy"

	oneToken = " -strategy token -seeds 1"
)

var stageCases = []testCase{
	cli("test-all-stages", "", "test "+fixed+" -accept minor -seeds 1"),
	cli("test-stops-early", "", "test "+specs+"get-del.yaml -seeds 1").then("diff $OUT/results $OUT/results"),
	cli("test-stops-at-work", "", "test "+fixed+" -max-work 1m -seeds 1"),
	inStages(goTest("gotest-stops-early", "plain/plain-delete", "", "")),

	cli("unwatched", "keys/transfer", "flash-sale crash-between-commands crash -seeds 1"),
	cli("unwatched-stages", "keys/for-each-order", "test -seeds 1"),
	cli("unwatched-defect", "keys/charges-twice", "flash-sale crash -seeds 1"),
	goTest("gotest-unwatched", "keys/transfer", "flash-sale crash-between-commands crash", "-simrun.seeds=1"),

	cli("nothing-applies", "", "late-subscription"+oneToken),
	goTest("gotest-nothing-applies", "plain/none", "late-subscription", "-simrun.seeds=1"),
}

var baselineCases = []testCase{
	withBaseline("baseline-unchanged", "plain/plain-delete", "eviction crash -seeds 2", "eviction crash -seeds 2"),
	withBaseline("baseline-worse", "", "gc-pause -strategy watchdog -seeds 2 -lease 60s", "gc-pause -strategy watchdog -seeds 2").
		then("diff $OUT/results $OUT/old", "report $OUT/results"),
	withBaseline("baseline-new-scenario", "plain/plain-delete", "crash flash-sale -seeds 1", "crash eviction -seeds 1"),
	withBaseline("baseline-same-proof", "", "crash"+proof+oneToken, "crash"+proof+oneToken),
	withBaseline("baseline-other-proof", "", "crash"+proof+oneToken, "crash"+sameProof+oneToken),
	withBaseline("baseline-new-proof", "", "crash"+proof+oneToken, "crash"+otherProof+oneToken),
	// The sweep proves again what the baseline's run proves, and other defects.
	withBaseline("baseline-sweep", "", "crash"+sameProof+oneToken, "crash -sweep 1"+oneToken),
	withBaseline("baseline-unknown", "half/none", subjectDir+"/unmet.yaml -seeds 2", subjectDir+"/unmet.yaml -seeds 2"),
	withBaseline("baseline-accept-unknown", "half/none", subjectDir+"/unmet.yaml -seeds 2", subjectDir+"/unmet.yaml -seeds 2 -accept-unknown"),
	withBaseline("baseline-unwatched", "keys/transfer", "flash-sale -seeds 1", "flash-sale crash-between-commands crash -seeds 1"),
	// With a baseline, a failing stage stops nothing.
	withBaseline("baseline-test", "", "test "+fixed+" -accept minor -seeds 1 -sweep 0", "test "+fixed+" -accept minor -seeds 1 -sweep 0 -max-work 1m"),
	// A Go test takes no baseline, but its results are one.
	goTest("gotest-baseline", "plain/plain-delete", "eviction crash", "-simrun.seeds=2").then(
		"eviction crash -strategy plain/plain-delete -seeds 2 -no-png -baseline $OUT/TestLock/simrun -out $OUT/results",
		"diff $OUT/TestLock/simrun $OUT/results"),
}

var thresholdCases = []testCase{
	cli("thresholds-met", "", "all -strategy "+fixed+" -accept minor -seeds 1 -sweep 0 -thresholds pause=10s,outage=10s,wait=60s"),
	cli("thresholds-missed", "", "all -strategy "+fixed+" -accept minor -seeds 1 -sweep 0 -thresholds pause=40s,outage=10s,wait=5s"),
	cli("thresholds-unchecked", "", "crash -strategy "+fixed+" -seeds 1 -thresholds pause=10s"),
}

var commandCases = []testCase{
	cli("curves", "", "curves -lease 6s -renew 2s -cap 4 -seeds 1"),
	cli("curves-core", "", "curves core -lease 6s -cap 12s -work 9s -seeds 1 -strategy token,capped"),
	cli("explore-sweep", "", "explore -strategy token -sweep 1 -workloads tiny"),
	script("explore", "found.json", "explore -strategy token -faults pause -runs 4 -out $OUT"),
	script("margin", "margin.json", "margin gc-pause -vary pause.for -from 10s -to 40s -out $OUT"+oneToken),
	script("margin-lease", "margin.json", "margin gc-pause -vary lease -from 30s -to 90s -out $OUT"+oneToken),
	script("margin-map", "margin.json", "margin expiry -vary work,lease -from 1s,2s -to 11s,12s -out $OUT"+oneToken),
	script("risk", "risk.png", "risk -work 5s -pause azure-rare -lease 10s,1m -seeds 3 -out $OUT"),
	script("shrink", "small.yaml", "shrink gc-pause -strategy watchdog -seeds 1 -out $OUT/small.yaml"),
	cli("stored", "plain/plain-delete", "eviction -seeds 1").then("report $OUT/results"),
	cli("stored-history", "", "expiry"+oneToken).then("check $OUT/results/expiry/token/history.jsonl"),
}

// withBaseline runs a test with the results of an older one as its baseline, and then prints their diff.
func withBaseline(name, lock, oldArgs, newArgs string) testCase {
	if lock != "" {
		oldArgs += " -strategy " + lock
	}
	c := cli(name, lock, newArgs+" -baseline $OUT/old")
	c.commands = append([]string{"simrun " + oldArgs + " -no-png -out $OUT/old"}, c.commands...)
	return c.then("diff $OUT/old $OUT/results")
}

// inStages makes a Go test keep no results, because one that keeps them runs all stages.
func inStages(c testCase) testCase {
	c.commands, c.results, c.costVaries = []string{"subject.test -test.v -simrun.seeds=1"}, costFile, true
	return c
}
