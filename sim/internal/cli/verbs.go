package cli

import (
	"fmt"
	"runtime"
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/base/proc"
	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/strategy"
)

// verb is one of simrun's commands.
type verb struct {
	name    string
	group   string // its heading in the general help
	summary string // short enough for one line of the general help
	usage   string // the arguments after the verb
	example string // likewise
	about   string // what its own help adds to the summary
	exits   exitCodes
	flags   map[string]string // descriptions of flags that mean something else for this verb
	values  values            // what its arguments can be, for the shell's completion

	synonyms []string // what other programs call it; simrun suggests the name for them

	// run returns an exit code. If it returns an error, [exitCode] decides instead.
	run func(*env) (int, error)
}

// exitCodes says what the codes 0, 1 and 2 mean for a verb. The help leaves out an empty fail or unknown.
type exitCodes struct{ pass, fail, unknown string }

var runExits = exitCodes{
	"each violation is a known risk, an accepted defect, or what the scenario expects",
	"a lock has a defect, or did better or worse than the scenario expects; with -baseline: something got worse, or a requirement of yours is missed",
	"too little evidence, no scenario applies, or interrupted",
}

// The groups of the general help.
const (
	groupTest    = "test a lock"
	groupSearch  = "find where a lock breaks"
	groupResults = "work with results"
	groupOther   = "other commands"
)

// verbs lists the verbs in the order of the help, the default first.
func verbs() []verb { return slices.Concat(testVerbs(), searchVerbs(), resultVerbs(), otherVerbs()) }

func testVerbs() []verb {
	return []verb{{
		name: verbRun, group: groupTest, run: runSeeds, summary: "run scenarios and report how each lock does (the default)",
		synonyms: []string{"simulate", "replay"},
		about: "A SCENARIO is the name of a built-in scenario, a YAML file, or all. A LOCK is what -strategy takes; " +
			"if you name only locks, all scenarios run. You can leave out the word run.",
		usage: "[SCENARIO...] [LOCK...] [flags]", example: "expiry -strategy naive -seed 1", exits: runExits, values: scenarioOrAll,
		flags: map[string]string{"faults": "`none` runs the scenarios without their faults"},
	}, {
		name: verbTest, group: groupTest, run: testLock, summary: "test your lock in stages, and stop after the first that fails",
		synonyms: []string{"verify"},
		about: "A LOCK is a lock spec, an adapter or a preset. The stages are a few short scenarios with the declared work, the other scenarios, " +
			"the sweep and the guarantee. A minor defect stops nothing, and neither does a test with a baseline.",
		usage: "LOCK [flags]", example: "lock.py", exits: runExits,
		flags: map[string]string{
			"strategy": "`name` or file of the lock",
			"seeds":    "`number` of seeds for each scenario (default " + text.Number(testSeeds) + "; 1 to " + text.Number(adapterSeeds) + " for Python, Node and Java)",
			"no-png":   "write no PNG files (the default)",
			"sweep":    "try every fault at every message: 1 `fault` at a time, or 0 for no sweep (default: only once at each kind of message)",
		},
	}, {
		name: verbNew, group: groupTest, run: writeStarter, summary: "write a test, adapter, lock spec, worker, scenario or workflow",
		synonyms: []string{"init", "create", "generate"},
		about: "NAME is go for a Go test; lock.py, lock.mjs, lock.cjs, lock.ts or Lock.java for an adapter; a preset for a lock spec; python, node or java for a worker; " +
			"scenario for a scenario; or workflow for GitHub Actions, which finds your test or takes its path as a second word. To see the presets, run simrun list. No file is overwritten.",
		usage: "NAME [flags]", example: "lock.py", values: values{names: starterNames},
		flags: map[string]string{"out": "`folder` for the files (default: the current one), or the name of the only file, such as my.yaml"},
	}, {
		name: verbPlay, group: groupTest, run: openPlayground, summary: "open the playground: edit a lock and test it in the browser",
		synonyms: []string{"playground", "serve"},
		usage:    "[flags]", example: "-out site",
		flags: map[string]string{"out": "write the site to this `folder` for any web server (default: serve it on this machine)"},
	}, {
		name: verbWorkerCheck, group: groupTest, run: checkWorker, summary: "check that a program follows the worker protocol",
		usage: "'COMMAND' [flags]", example: "'python3 worker.py'",
		exits: exitCodes{"the program follows the protocol", "the program breaks a rule", "the machine is too busy to check every rule, or interrupted"},
		flags: map[string]string{"strategy": "`name` of the lock to ask the worker for (default token)"},
	}}
}

func searchVerbs() []verb {
	return []verb{{
		name: verbExplore, group: groupSearch, run: exploreFaults, summary: "search for scenarios that break a lock",
		synonyms: []string{"search", "fuzz"},
		usage:    "-strategy NAME [flags]", example: "-strategy watchdog -faults pause,partition -for 30s",
		exits: exitCodes{"the search found no violation, or the sweep found no defect", "the search found a violation, or the sweep found a defect", "too little evidence"},
		flags: map[string]string{
			"strategy": "`name` or file of the lock",
			"seed":     "start the search from seed `N` (default 1)",
			"out":      "result `folder`; a search continues from the scenarios in it",
			"sweep":    "instead of a random search, try every fault at every message: 1 `fault` at a time, or 2 for pairs",
			"seeds":    "`number` of seeds for each workload of a sweep (default 1)",
			"shard":    "run only this `share` of the search, such as 3/8; merge combines the shares",
		},
	}, {
		name: verbShrink, group: groupSearch, run: shrinkScenario, summary: "find the smallest scenario that still breaks a lock",
		synonyms: []string{"minimize", "minimise", "reduce"},
		usage:    "SCENARIO -strategy NAME [flags]", example: "gc-pause -strategy watchdog -out small.yaml", values: oneScenario,
		exits: exitCodes{pass: "the smallest scenario was found", unknown: "the lock does not break, or interrupted"},
		flags: map[string]string{
			"scenario": "`name` or file of the scenario",
			"strategy": "`name` or file of the lock",
			"out":      "YAML `file` to write (default: print it)",
			"seeds":    "`number` of seeds for each candidate (default " + text.Number(shrinkSeeds) + ")",
		},
	}, {
		name: verbCurves, group: groupSearch, run: drawCurves, summary: "compare locks as the work grows, or with core each fault",
		usage: "[core | SCENARIO] [flags]", example: "core -lease 10s -cap 60s -work 2s..8s", values: scenarioOrCore,
		exits: exitCodes{pass: "the curves are complete, whatever they show", unknown: "too little evidence"},
		flags: map[string]string{
			"scenario": "`name` or file of the scenario, or core for the experiment with each fault (default " + curvesScenario + ", which has no fault)",
			"strategy": "`names` of locks or lock specs (default " + coreLocks + "; core adds redisson and fenced)",
			"work":     "`range` of the work to vary, such as 5s..2m (default: from a part of the lease to beyond the cap); with core, the work under each fault (default: one below the lease, and one above)",
			"seeds":    "`number` of seeds for each length (default " + text.Number(curvesSeeds) + "; with core " + text.Number(experimentSeeds) + ")",
		},
	}, {
		name: verbChoose, group: groupSearch, run: chooseLock, summary: "find the simplest lock for your requirements, and its numbers",
		synonyms: []string{"recommend", "pick", "advise"},
		about:    "It prints the lock's constructor and what each fault costs, and writes a picture and a gate. Each threshold is optional. The longest work must finish despite a pause as long as its threshold.",
		usage:    "-work TIME [-thresholds LIST] [flags]", example: "-work 20ms..4s -thresholds pause=3s,outage=3s,wait=15s,hang=15s,data=5m",
		exits: exitCodes{"a lock meets the requirements", "none does", "too little evidence, or interrupted"},
		flags: map[string]string{
			"strategy":   "`name` or file of your own lock, which must follow the lease that it is given (default: the reference locks)",
			"work":       "`time` that the work in one critical section takes, such as 4s or 20ms..4s (default: what your lock declares)",
			"thresholds": "the `times` of pause, outage, clock-jump, wait, hang and data, such as pause=3s,wait=15s (default: what your lock declares)",
		},
	}, {
		name: verbMargin, group: groupSearch, run: findMargin, summary: "find the value of a parameter at which each lock breaks",
		usage: "SCENARIO -vary PARAMETER[,PARAMETER] [flags]", example: "partition -vary partition.for -from 1s -to 60s", values: oneScenario,
		exits: exitCodes{pass: "every lock has a result", unknown: "too little evidence"},
		flags: map[string]string{
			"scenario": "`name` or file of the scenario",
			"seeds":    "`number` of seeds for each value (default " + text.Number(marginSeeds) + "; " + text.Number(marginMapSeeds) + " for a map); the safe value gets every moment, or else 30 times as many",
		},
	}, {
		name: verbRisk, group: groupSearch, run: estimateRisk, summary: "estimate how often pauses lead to two holders",
		usage: "-work TIME -every TIME [flags]", example: "-work 5s -every 24h -pause 1s..20s -lease 10s,30s",
		exits: exitCodes{pass: "every rate is known", unknown: "a rate is unknown"},
		flags: map[string]string{
			"strategy": "`names` of locks or lock specs (default: guarded, or a lock that renews like the library)",
			"work":     "`time` that the work in one critical section takes",
			"lease":    "`leases`, such as 8s,redisson; 30s/5s renews every 5 s (default: those of four libraries)",
		},
	}}
}

func resultVerbs() []verb {
	return []verb{{
		name: "report", group: groupResults, run: drawAgain, summary: "write the page and the pictures of a result folder again",
		usage: "FOLDER", example: "results/latest", values: onlyFolders,
	}, {
		name: "diff", group: groupResults, run: diffResults, summary: "compare two result folders and print the changes as Markdown",
		synonyms: []string{"compare"},
		usage:    "OLD NEW", example: "main-report results/latest", values: resultFiles,
		exits: exitCodes{"nothing got worse", "something got worse", "the results cannot be compared"},
	}, {
		name: verbMerge, group: groupResults, run: mergeShards, summary: "combine the shards from several machines into one report",
		usage: "FILE|FOLDER... [flags]", example: "-out report shards", exits: runExits,
	}, {
		name: verbCheck, group: groupResults, run: judgeHistories, summary: "check recorded histories for violations and their causes",
		usage: "FILE... [flags]", example: "results/latest/expiry/naive/history.jsonl", values: values{file: hasExtension(".jsonl")},
		exits: exitCodes{"there is no violation", "there is a violation", "too little evidence"},
		flags: map[string]string{"v": "print every violation, not only the first of each property and cause"},
	}}
}

func otherVerbs() []verb {
	return []verb{{
		name: "list", group: groupOther, run: printList, summary: "list the scenarios, locks, presets, defects and known risks",
		synonyms: []string{"ls", "scenarios", "locks", "strategies", "presets", "defects"},
	}, {
		name: "explain", group: groupOther, run: explainNames, summary: "describe a scenario, lock, defect, or any term in a report",
		synonyms: []string{"describe", "show", "info"},
		about:    "A NAME can also be a term of the glossary, such as seed or two holders. Capitals, plurals and hyphens do not matter.",
		usage:    "NAME...", example: "gc-pause no-renewal", values: values{names: explainedNames, file: isYAML},
	}, {
		name: "completion", group: groupOther, run: printCompletion, summary: "print the completion script for bash, zsh or fish",
		about: "To turn completion on, load the script when your shell starts. The script's first lines say how.",
		usage: "bash|zsh|fish", example: "bash", values: oneOf(shells...),
	}, {
		name: "help", group: groupOther, run: printHelp, summary: "show a command's flags, an example and its exit codes",
		usage: "[COMMAND]", example: verbMargin, values: values{names: verbNames},
	}, {
		name: "version", group: groupOther, run: printVersion, summary: "show the versions of simrun and its libraries (also --version)",
	}}
}

func verbNames() []string { return mapped(verbs(), func(v verb) string { return v.name }) }

// chooseVerb splits the arguments into a verb and the rest. Without a verb, they name
// the scenarios and locks to run.
func chooseVerb(args []string) (verb, []string, error) {
	all := verbs()
	if len(args) == 0 {
		return all[0], nil, nil
	}
	word := args[0]
	_, isRegistered := strategy.Lookup(word)
	namesOwnLock := word == verbTest && isRegistered // a likely name for a program's lock
	if i := slices.Index(verbNames(), word); i >= 0 && !namesOwnLock {
		return all[i], args[1:], nil
	}
	if scenarioSets[word] != nil || scenarios.Text(word) != nil || strings.ContainsAny(word, `,./\`) || isLock(word) {
		return all[0], args, nil
	}
	return verb{}, nil, unknownCommand(word)
}

// printVersion shows what this program is and what it was built with.
func printVersion(e *env) (int, error) {
	e.warnExtraArguments("version", 0)
	fmt.Fprintf(e.out, "simrun %s (%s %s/%s)\n", proc.Version(), runtime.Version(), runtime.GOOS, runtime.GOARCH)
	for _, m := range []struct{ name, path string }{
		{"go-redis", "github.com/redis/go-redis/v9"},
		{"miniredis", "github.com/alicebob/miniredis/v2"},
		{"toxiproxy", "github.com/Shopify/toxiproxy/v2"},
	} {
		fmt.Fprintf(e.out, "%-9s %s\n", m.name, proc.ModuleVersion(m.path))
	}
	return ExitPass, nil
}
