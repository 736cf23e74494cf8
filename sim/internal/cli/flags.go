package cli

import (
	"errors"
	"flag"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/base/secret"
	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/lockinfo"
	"github.com/lockchaos/simrun/internal/redis/redisserver"
	"github.com/lockchaos/simrun/sim/internal/runner"
	"github.com/lockchaos/simrun/sim/internal/runner/shard"
	"github.com/lockchaos/simrun/sim/internal/world/live"
)

// liveProcs is the default of -procs for live runs: their processes mostly wait.
const liveProcs = 16

// The modes.
const (
	modeSim  = "sim"
	modeLive = "live"
	modeBoth = "both"
)

const (
	maxSeeds     = 1_000_000_000 // more than anyone would wait for
	defaultSeeds = 100           // without -seeds and -seed

	defaultRepeat = 1 // percent of the runs, done twice
)

type flags struct {
	scenario, strategy, out string
	baseline                string
	accept                  string
	acceptUnknown           bool
	vary, from, to          string // of margin
	repeat                  float64
	seeds, procs            int
	seed                    uint64
	verbose, quiet          bool
	png, noPNG, keepRests   bool
	help, version           bool

	search    time.Duration // explore
	runs      int
	faults    string
	avoidable bool
	sweep     int
	workloads string

	mode, redis, toxiproxy, worker string // live mode
	scale                          float64
	shared                         bool

	property string // shrink

	lease string // a list for risk
	work  chaos.Range
	renew time.Duration
	cap   int

	capTime time.Duration
	set     []runner.Setting

	maxWork    time.Duration
	rollback   time.Duration // choose
	thresholds lockinfo.Thresholds

	pause string // risk
	every time.Duration

	shard shard.Shard

	values map[string]string   // what counts of each given flag, as a command line would have it
	typed  map[string][]string // each value that was given, in order
}

// flagDef is one flag and where it may be given.
type flagDef struct {
	name, usage string
	alias       string   // another name for it
	synonyms    []string // what other programs call it; simrun suggests the name for them
	instead     string   // the flag that does a similar job in the verbs that lack this one
	verbs       []string // that accept it
	listIn      []string // the verbs for which its value is a list
	set         func(string) error
	toggle      bool // it needs no value
	live        bool // it needs -mode live or both
}

func (d flagDef) names() []string {
	if d.alias == "" {
		return []string{d.name}
	}
	return []string{d.name, d.alias}
}

// defs lists all flags, which set f.
func (f *flags) defs() []flagDef {
	return []flagDef{
		{name: "scenario", verbs: []string{verbRun, verbMargin, verbShrink, verbCurves}, listIn: []string{verbRun}, usage: "`names` or files of scenarios, separated by commas, or core, or all", set: str(&f.scenario)},
		{name: "strategy", alias: "lock", verbs: []string{verbRun, verbTest, verbWorkerCheck, verbMargin, verbExplore, verbShrink, verbRisk, verbCurves, verbChoose}, listIn: []string{verbRun, verbTest, verbMargin, verbRisk, verbCurves, verbChoose}, usage: "`names` of locks, lock specs (.yaml) or adapters (.py, .mjs, .cjs, .ts, .java), separated by commas, or all (default: the reference locks and your own)", set: str(&f.strategy)},
		{name: "out", synonyms: []string{"output", "o"}, verbs: []string{verbRun, verbTest, verbMargin, verbExplore, verbMerge, verbShrink, verbRisk, verbPlay, verbNew, verbCurves, verbChoose}, usage: "result `folder` (default results/<time>-<scenario>, with a link results/latest)", set: str(&f.out)},
		{name: "baseline", verbs: []string{verbRun, verbTest, verbMerge}, usage: "result `folder` or file to compare with; fail only if something got worse, or a requirement of yours is missed", set: str(&f.baseline)},
		{name: "accept", verbs: []string{verbRun, verbTest, verbExplore}, listIn: []string{verbRun, verbTest, verbExplore}, usage: "`names` of defects to accept, separated by commas", set: str(&f.accept)},
		{name: "max-work", verbs: []string{verbRun, verbTest}, usage: "the longest `time` for which your service works under the lock (default: what the lock declares)", set: parsed(&f.maxWork, "a time from 1ms to 24h with its unit, such as 2s",
			parseDays, func(d time.Duration) bool { return d >= time.Millisecond && d <= 24*time.Hour })},
		{name: "rollback", synonyms: []string{"stop", "stop-time"}, verbs: []string{verbChoose}, usage: "the longest `time` that cancelled work takes to stop (default 20ms)", set: parsed(&f.rollback, "a time from 1ms to 24h with its unit, such as 5s",
			parseDays, func(d time.Duration) bool { return d >= time.Millisecond && d <= 24*time.Hour })},
		{name: "thresholds", verbs: []string{verbRun, verbTest, verbChoose}, listIn: []string{verbRun, verbTest, verbChoose}, usage: "the `times` that your lock must guarantee, such as pause=10s,outage=10s,wait=60s (default: what the lock declares)", set: f.thresholds.SetList},
		{name: "accept-unknown", verbs: []string{verbRun, verbTest, verbMerge}, usage: "let a result pass that is also unknown in the baseline", set: boolean(&f.acceptUnknown), toggle: true},
		{name: "seeds", verbs: []string{verbRun, verbTest, verbMargin, verbExplore, verbShrink, verbRisk, verbCurves}, usage: fmt.Sprintf("`number` of seeds for each lock, starting at 1 (default %d; %d for reference locks in built-in scenarios; 1 to %d for Python, Node and Java)", defaultSeeds, referenceSeeds, adapterSeeds), set: whole(&f.seeds, 1, maxSeeds)},
		{name: "seed", verbs: []string{verbRun, verbExplore}, usage: "run only seed `N` and print its steps", set: parsed(&f.seed, "a whole number from 1",
			func(s string) (uint64, error) { return strconv.ParseUint(s, 10, 64) }, func(n uint64) bool { return n > 0 })},
		{name: "keep-rests", verbs: []string{verbRun}, usage: "with -seed, show a failing run in which simrun skipped retries, instead of repeating it with all of them", set: boolean(&f.keepRests), toggle: true},
		{name: "shard", verbs: []string{verbRun, verbExplore}, usage: "run only this `share` of the seeds, such as 3/8; merge combines the shares (default: taken from a Kubernetes Indexed Job, if " + shard.CountVariable + " is set)", set: parsed(&f.shard, "a share from 1/N to N/N, such as 3/8",
			shard.Parse, nil)},
		{name: "procs", synonyms: []string{"parallel", "jobs", "j"}, verbs: []string{verbRun, verbTest, verbMargin, verbExplore, verbMerge, verbShrink, verbRisk, verbCurves, verbChoose}, usage: fmt.Sprintf("`number` of processes at once (default: one per core; live: %d)", liveProcs), set: whole(&f.procs, 1, 1024)},
		{name: "v", synonyms: []string{"verbose"}, verbs: []string{verbRun, verbTest, verbCheck, verbMerge}, usage: "also print every property, the waiting times and all steps", set: boolean(&f.verbose), toggle: true},
		{name: "q", synonyms: []string{"quiet"}, verbs: []string{verbRun, verbTest, verbMargin, verbExplore, verbMerge, verbShrink, verbRisk, verbCurves, verbChoose}, usage: "do not show progress", set: boolean(&f.quiet), toggle: true},
		{name: "no-png", verbs: []string{verbRun, verbTest, verbExplore, verbMerge, verbCurves, verbChoose}, usage: "write no PNG files, which saves time; the page has its own pictures, and the command report adds the files", set: boolean(&f.noPNG), toggle: true},
		{name: "png", verbs: []string{verbTest}, usage: "also write PNG files; the page has its own pictures", set: boolean(&f.png), toggle: true},
		{name: "check-determinism", verbs: []string{verbRun, verbTest}, usage: fmt.Sprintf("`percent` of the runs to repeat, to check that a seed gives the same history; 0 for none (default %d)", defaultRepeat), set: number(&f.repeat, 0, 100)},
		{name: "vary", verbs: []string{verbMargin}, listIn: []string{verbMargin}, usage: "`parameter` to vary, such as pause.for or lease; name two, separated by a comma, to get a map", set: str(&f.vary)},
		{name: "from", verbs: []string{verbMargin}, listIn: []string{verbMargin}, usage: "lowest `value` of each parameter (default 0)", set: str(&f.from)},
		{name: "to", verbs: []string{verbMargin}, listIn: []string{verbMargin}, usage: "highest `value` of each parameter (default: twice the scenario's)", set: str(&f.to)},
		{name: "mode", verbs: []string{verbRun}, usage: "the `mode`: sim (virtual time, the default), live (real processes, Toxiproxy and Redis), or both", set: parsed(&f.mode, "sim, live or both",
			asIs, func(s string) bool { return s == modeSim || s == modeLive || s == modeBoth })},
		{name: "property", verbs: []string{verbShrink}, usage: "the `property` that the lock must still violate (default: the worst one)", set: str(&f.property)},
		{name: "scale", verbs: []string{verbRun}, live: true, usage: fmt.Sprintf("run `N` times faster than the scenario says (default %d)", live.DefaultScale), set: number(&f.scale, 1, 1000)},
		{name: "redis", verbs: []string{verbRun, verbWorkerCheck}, listIn: []string{verbRun}, live: true, usage: "the `server`: miniredis (default), redis-server, host:port or redis://:password@host:port (database 0 is used); separate several by commas", set: str(&f.redis)},
		{name: "redis-shared", verbs: []string{verbRun, verbWorkerCheck}, live: true, usage: "use the server even if it holds keys that are not simrun's", set: boolean(&f.shared), toggle: true},
		{name: "toxiproxy", verbs: []string{verbRun}, live: true, usage: "`host:port` of the API of a Toxiproxy on this machine (default: an embedded one)", set: str(&f.toxiproxy)},
		{name: "worker", verbs: []string{verbRun}, live: true, usage: "`command` of a worker in any language, see docs/worker-protocol.md (default: simrun itself)", set: str(&f.worker)},
		{name: "sweep", verbs: []string{verbRun, verbTest, verbExplore}, usage: "try every fault at every message: 1 `fault` at a time, or 0 for no sweep (default: for your own locks if all scenarios run, and only once at each kind of message)", set: whole(&f.sweep, 0, 2)},
		{name: "workloads", verbs: []string{verbExplore}, listIn: []string{verbExplore}, usage: "`names` of the workloads to sweep, separated by commas (default: all that suit the lock)", set: str(&f.workloads)},
		{name: "for", verbs: []string{verbExplore}, usage: fmt.Sprintf("`time` to search, such as 5m (default %s without -runs)", defaultSearch), set: duration(&f.search)},
		{name: "runs", instead: "seeds", verbs: []string{verbExplore}, usage: "`number` of runs to search", set: whole(&f.runs, 1, maxSeeds)},
		{name: "avoidable", verbs: []string{verbExplore, verbMerge}, usage: "fail only for defects (default); with =false, for known risks too", set: boolean(&f.avoidable), toggle: true},
		{name: "faults", verbs: []string{verbRun, verbExplore}, listIn: []string{verbExplore}, usage: "`names` of the faults that may happen, separated by commas (default: all but overwrite and noop)", set: str(&f.faults)},
		{name: "work", verbs: []string{verbRun, verbMargin, verbRisk, verbCurves, verbChoose}, usage: "`time` that the work in one critical section takes, such as 20s or 5s..20s (default: the scenario's)", set: durations(&f.work)},
		{name: "every", verbs: []string{verbRisk}, usage: "mean `time` between two pauses of a process, such as 12h or 30d; a published rate takes precedence", set: duration(&f.every)},
		{name: "pause", verbs: []string{verbRisk}, listIn: []string{verbRisk}, usage: "`lengths` of pauses, such as 5s,1s..20s,azure-rare (default: those that Google and Azure publish)", set: str(&f.pause)},
		{name: "lease", synonyms: []string{"ttl"}, verbs: []string{verbRun, verbMargin, verbRisk, verbCurves}, listIn: []string{verbRisk}, usage: "`time` until the lock's key expires, its TTL (default: the scenario's)", set: str(&f.lease)},
		{name: "renew", verbs: []string{verbRun, verbMargin, verbCurves}, usage: "`time` between two renewals of the lease (default: the scenario's share of the lease, usually a third)", set: duration(&f.renew)},
		{name: "cap", verbs: []string{verbRun, verbMargin, verbCurves}, usage: "the `time` after which a capped lock stops its holder, rounded down to whole renewals; a number without a unit counts renewals (default: the scenario's)", set: f.setCap},
		{name: "set", verbs: []string{verbRun, verbMargin, verbCurves}, listIn: []string{verbRun, verbMargin, verbCurves}, usage: "`name=value` for any other number of the scenarios, such as pause.for=5s or clients=10; can be repeated", set: f.addSettings},
	}
}

// parsed returns a setter that stores a valid value, and otherwise says what it wants. A nil valid
// accepts every value that parses.
func parsed[T any](into *T, want string, parse func(string) (T, error), valid func(T) bool) func(string) error {
	return func(s string) (err error) {
		if *into, err = parse(s); err != nil || valid != nil && !valid(*into) {
			return errors.New("want " + want)
		}
		return nil
	}
}

func asIs(s string) (string, error) { return s, nil }

func number(into *float64, low, high float64) func(string) error {
	parse := func(s string) (float64, error) { return strconv.ParseFloat(s, 64) }
	return parsed(into, fmt.Sprintf("a number from %v to %v", low, high), parse, func(x float64) bool { return low <= x && x <= high })
}

func str(into *string) func(string) error { return parsed(into, "", asIs, nil) }

func boolean(into *bool) func(string) error {
	return parsed(into, "true or false", strconv.ParseBool, nil)
}

func duration(into *time.Duration) func(string) error {
	return parsed(into, "a duration above 0s, as 60s", parseDays, func(d time.Duration) bool { return d > 0 })
}

// parseDays is [text.ParseDuration], but it also reads a number of days, such as 30d.
func parseDays(s string) (time.Duration, error) {
	count, inDays := strings.CutSuffix(s, "d")
	if days, err := strconv.ParseFloat(count, 64); inDays && err == nil {
		s = strconv.FormatFloat(24*days, 'f', -1, 64) + "h"
	}
	return text.ParseDuration(s)
}

// whole reads a whole number within bounds.
func whole(into *int, low, high int) func(string) error {
	return parsed(into, fmt.Sprintf("a whole number from %d to %d", low, high), strconv.Atoi, func(n int) bool { return low <= n && n <= high })
}

// flagSet defines the flags of f.
func (f *flags) flagSet() *flag.FlagSet {
	*f = flags{seeds: defaultSeeds, repeat: defaultRepeat, mode: modeSim, scale: live.DefaultScale, redis: redisserver.Miniredis, values: map[string]string{}, typed: map[string][]string{}}
	fs := flag.NewFlagSet("simrun", flag.ContinueOnError)
	fs.SetOutput(io.Discard)
	fs.BoolVar(&f.version, "version", false, "")
	for _, d := range f.defs() {
		set := func(s string) error {
			f.note(d.name, s)
			return d.set(s)
		}
		for _, name := range d.names() {
			if d.toggle {
				fs.BoolFunc(name, d.usage, set)
			} else {
				fs.Func(name, d.usage, set)
			}
		}
	}
	return fs
}

// note records that a flag was given a value.
func (f *flags) note(name, value string) {
	f.values[name], f.typed[name] = value, append(f.typed[name], value)
}

// parseFlags reads flags in any position, and returns the other arguments.
func parseFlags(args []string) (f *flags, rest []string, err error) {
	f = &flags{}
	set := f.flagSet()
	for err = set.Parse(args); err == nil && set.NArg() > 0; err = set.Parse(set.Args()[1:]) {
		rest = append(rest, set.Arg(0))
	}
	if f.help = errors.Is(err, flag.ErrHelp); err == nil || f.help {
		return f, rest, nil
	}
	if name, unknown := strings.CutPrefix(err.Error(), "flag provided but not defined: "); unknown {
		err = f.unknownFlag(name, rest)
	}
	return nil, nil, usageError{err}
}

// unknownFlag suggests a flag of the verb in before, the arguments so far. Without them, any verb may follow.
func (f *flags) unknownFlag(name string, before []string) error {
	v, _, err := chooseVerb(before)
	if err != nil {
		return err
	}
	if setting := settingOf(name[1:]); setting != "" && f.accepts(v.name, "set") {
		return fmt.Errorf("unknown flag %s; use -set %s=TIME", name, setting)
	}
	names := []string{"-help", "-version"}
	for _, d := range f.defs() {
		if len(before) > 0 && !slices.Contains(d.verbs, v.name) {
			continue
		}
		if slices.Contains(d.synonyms, name[1:]) {
			return fmt.Errorf("unknown flag %s; did you mean %q?", name, "-"+d.name)
		}
		names = append(names, mapped(d.names(), func(name string) string { return "-" + name })...)
	}
	slices.Sort(names)
	return fmt.Errorf("unknown flag %s; %s", name, text.Suggest(name, names))
}

func (f *flags) given(name string) bool {
	_, given := f.values[name]
	return given
}

// accepts reports whether the verb has the named flag.
func (f *flags) accepts(verb, name string) bool {
	return slices.ContainsFunc(f.defs(), func(d flagDef) bool { return d.name == name && slices.Contains(d.verbs, verb) })
}

// check rejects flags that conflict with the named verb or with each other. It also rejects
// an empty live flag: an unset shell variable must not silently select the default.
func (f *flags) check(name string) error {
	for _, d := range f.defs() {
		switch value, given := f.values[d.name]; {
		case !given:
		case !slices.Contains(d.verbs, name) && f.accepts(name, "set") && settingOf(d.name) != "":
			return usagef("-%s does not work with %s; use -set %s=%s", d.name, name, settingOf(d.name), text.Quote(value))
		case !slices.Contains(d.verbs, name) && f.accepts(name, d.instead):
			return usagef("-%s does not work with %s; use -%s", d.name, name, d.instead)
		case !slices.Contains(d.verbs, name) && len(d.verbs) == 1 && d.verbs[0] != verbRun:
			return usagef("-%s works only with %s; see %s help %[2]s", d.name, d.verbs[0], program())
		case !slices.Contains(d.verbs, name):
			return usagef("-%s does not work with %s; see %s help %[2]s", d.name, name, program())
		case !d.live:
		case name == verbRun && f.mode == modeSim:
			return usagef("-%s needs -mode live or both", d.name)
		case value == "":
			return usagef("-%s is empty; leave it out for the default", d.name)
		}
	}
	switch {
	case name == verbExplore && f.sweep == 0 && (f.given("seeds") || f.given("workloads")):
		return usagef("-seeds and -workloads need -sweep 1 or -sweep 2; a random search takes -runs")
	case f.keepRests && !f.given("seed"):
		return usagef("-keep-rests replays one run; add -seed")
	case f.given("seed") && f.given("seeds") && name != verbExplore:
		return usagef("-seed runs one seed and -seeds many; give one of them")
	case f.given("shard") && f.given("seed") && name == verbRun:
		return usagef("-shard divides many seeds; with -seed leave it out")
	case f.acceptUnknown && !f.given("baseline"):
		return usagef("-accept-unknown needs -baseline")
	case f.given("baseline") && f.mode == modeBoth:
		return usagef("-baseline does not work with -mode both; compare one mode at a time")
	case f.given("check-determinism") && f.mode == modeLive:
		return usagef("-check-determinism needs virtual time; a live run cannot be repeated")
	}
	return nil
}

// arguments repeats the given flags for a command line, without secrets.
func (f *flags) arguments(onlyLive bool) (line string) {
	for _, d := range f.defs() {
		switch value, given := f.values[d.name]; {
		case !given, onlyLive && !d.live:
		case d.toggle:
			line += strings.TrimSuffix(" -"+d.name+"="+value, "=true")
		case d.live: // the others have only names, paths and numbers
			line += " -" + d.name + " " + text.Quote(secret.MaskCommand(value))
		default:
			line += " -" + d.name + " " + text.Quote(value)
		}
	}
	return line
}

// The verbs that have flags.
const (
	verbRun         = "run"
	verbTest        = "test"
	verbCheck       = "check"
	verbChoose      = "choose"
	verbCurves      = "curves"
	verbMargin      = "margin"
	verbWorkerCheck = "worker-check"
	verbExplore     = "explore"
	verbMerge       = "merge"
	verbPlay        = "play"
	verbRisk        = "risk"
	verbShrink      = "shrink"
)
