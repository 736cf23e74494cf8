package cli

import (
	"cmp"
	_ "embed"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/lockchaos/simrun/examples"
	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/judge/required"
	"github.com/lockchaos/simrun/internal/lockinfo"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/runner"
	"github.com/lockchaos/simrun/sim/internal/strategy/lockspec"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
)

//go:embed starters/scenario.yaml
var starterScenario string

const verbNew = "new"

// starter is a set of files from which a user begins.
type starter struct {
	files map[string]string // the text for each path
	next  []string          // what to do with them
}

// specHead goes before a preset, which declares none of these keys.
const specHead = `# 1. Put in the numbers of your service.
lease: 30s   # the TTL of the lock's key
max-work: 2s # the longest time for which you work under the lock
# What you need: one holder through such a pause or outage, and no longer wait after a crash.
thresholds: {pause: 5s, outage: 5s, wait: 90s}

# "minor" accepts defects that do little harm. A failing test prints what else you can accept.
accept: minor

# 2. Replace the commands and scripts with those of your lock.
# KEY is its key, TOKEN names the holder, and LEASE is the expiry in milliseconds.
`

// editStep is the first step after a starter that has two numbered places.
func editStep(file string) string {
	return "# put your lease, your longest work and your lock into " + file
}

func starters() map[string]starter {
	example := func(path string) string {
		src, _ := examples.Starters.ReadFile(path) // a test writes every starter
		return string(src)
	}
	steps := func(file, install, command string) []string {
		return []string{
			"# put your lock into " + file, install,
			program() + " worker-check " + text.Quote(command),
			program() + " expiry -worker " + text.Quote(command),
		}
	}
	all := map[string]starter{
		"python": {
			map[string]string{"worker.py": example("workers/python/redis_py.py")},
			steps("worker.py", "pip install redis", "python3 worker.py"),
		},
		"node": { // .cjs also runs in a package of ES modules
			map[string]string{"worker.cjs": example("workers/node/worker.js")},
			steps("worker.cjs", "npm install ioredis@6 redlock@5.0.0-beta.2", "node worker.cjs"),
		},
		"java": {
			map[string]string{
				"worker/Worker.java":  example("workers/java/Worker.java"),
				"worker/Connect.java": example("workers/java/current/Connect.java"),
				"worker/pom.xml":      example("workers/java/pom.xml"),
			},
			steps("worker/Connect.java", "mvn -q -f worker/pom.xml compile", `java -cp "worker/target/4.9.0:worker/target/4.9.0/*" Worker`),
		},
		javaAdapter: {
			map[string]string{javaAdapter: example("testing/java/" + javaAdapter)},
			[]string{editStep(javaAdapter) + "; only the sample lock in it needs Jedis", program() + " test " + javaAdapter},
		},
		"scenario": {
			map[string]string{"scenario.yaml": starterScenario},
			[]string{"# put your own numbers and faults into scenario.yaml", program() + " scenario.yaml -seeds 20"},
		},
	}
	const npm = "npm install ioredis@6"
	for _, a := range []struct{ folder, file, install string }{
		{"python", "lock.py", "pip install redis"}, {"node", "lock.mjs", npm}, {"node", "lock.cjs", npm}, {"node", "lock.ts", npm + " typescript@6"},
	} {
		all[a.file] = starter{
			map[string]string{a.file: example("testing/" + a.folder + "/" + a.file)},
			[]string{editStep(a.file), "# skip the next line if your project has its packages", a.install, program() + " test " + a.file},
		}
	}
	for _, p := range lockspec.Presets() {
		all[p.Name] = starter{
			map[string]string{"lock.yaml": specHead + p.Text},
			[]string{editStep("lock.yaml"), program() + " test lock.yaml"},
		}
	}
	return all
}

func starterNames() []string {
	return slices.Sorted(slices.Values(append(slices.Collect(maps.Keys(starters())), goStarterName, workflowStarterName)))
}

func starterKinds() string {
	locks := mapped(lockspec.Presets(), func(p lockspec.Preset) string { return p.Name })
	return "a test (go), an adapter (lock.py, lock.mjs, lock.cjs, lock.ts, Lock.java), a lock spec (" + strings.Join(locks, ", ") + "), a worker (python, node, java), a built-in scenario to copy (such as gc-pause), scenario or workflow"
}

// writeStarter writes the files of a starter. If one of them exists, it writes none.
func writeStarter(e *env) (int, error) {
	isWorkflow := len(e.args) > 0 && e.args[0] == workflowStarterName
	if len(e.args) != 1 && !isWorkflow {
		return 0, usagef("new needs one name: %s", starterKinds())
	}
	name := e.args[0]
	s, err := e.chooseStarter(name)
	if err != nil {
		return 0, err
	}
	dir := e.flags.out
	if renamed, isFile := s.savedAs(dir); isFile {
		s, dir = renamed, ""
	} else {
		e.warnFolderLikeFile()
	}
	if s, err = s.withMavenProject(dir); err != nil {
		return 0, fmt.Errorf("new: %w", err)
	}
	names := slices.Sorted(maps.Keys(s.files))
	for _, name := range names {
		path := filepath.Join(dir, name)
		if _, err := os.Lstat(path); err == nil {
			return 0, usagef("new: %s exists; remove it, or choose another place with -out", path)
		}
	}
	for _, name := range names {
		path := filepath.Join(dir, name)
		if err := cmp.Or(os.MkdirAll(filepath.Dir(path), 0o777), os.WriteFile(path, []byte(s.files[name]), 0o666)); err != nil {
			return 0, fmt.Errorf("new: %w", err)
		}
		fmt.Fprintln(e.out, "wrote", path)
	}
	if dir != "" {
		s.next = slices.Insert(s.next, 0, "cd "+text.Quote(dir))
	}
	fmt.Fprintf(e.out, "next:\n  %s\n", strings.Join(s.next, "\n  "))
	return ExitPass, nil
}

// chooseStarter finds a starter by its name. For the name of a reference lock it suggests that lock's preset,
// whose name may be spelled quite differently.
func (e *env) chooseStarter(name string) (starter, error) {
	if name == workflowStarterName {
		return e.workflowStarter(e.args[1:])
	}
	if name == goStarterName || filepath.Ext(name) == ".go" {
		return goStarter(e.flags.out)
	}
	all := starters()
	if s, known := all[name]; known {
		return s, nil
	}
	if slices.Contains(scenarios.Names(), name) {
		return copyOfScenario(name)
	}
	for _, usual := range []string{"lock" + filepath.Ext(name), javaAdapter} { // the user's package may have the name lock
		if s, isAdapter := all[usual].savedAs(name); isAdapter {
			return s, nil
		}
	}
	if isYAML(name) {
		return starter{}, usagef("say what to write into %s: %s for a lock spec, or %s", name,
			commandLine(verbNew, "redis-py", "-out", name), commandLine(verbNew, "scenario", "-out", name))
	}
	if advice := languageAdvice(name, cmp.Or(filepath.Ext(name), name)); advice != nil {
		return starter{}, advice
	}
	names := starterNames()
	near := text.Nearest(name, slices.Concat(lockinfo.Ladder(), names))
	for _, p := range lockspec.Presets() {
		if near != "" && p.Reference == near && p.Name != near {
			return starter{}, usagef("unknown starter %q; did you mean %q, the preset of the lock %s?", name, p.Name, near)
		}
	}
	if slices.Contains(names, near) {
		return starter{}, usagef("unknown starter %q; did you mean %q?", name, near)
	}
	return starter{}, usagef("unknown starter %q; name %s", name, starterKinds())
}

// copyOfScenario returns a built-in scenario without what holds only for its own numbers.
func copyOfScenario(name string) (starter, error) {
	sc, err := scenarios.Load(name)
	var in runner.Input
	if err == nil {
		in, err = runner.Input{Scenario: sc}.AtAnyMoment()
	}
	if err == nil {
		sc, err = scenarios.Changed(in.Scenario, func(s *scenarios.Scenario) {
			s.Name, s.Story, s.Source, s.Expect, s.Allow = "my-"+name, "", "", nil, nil
			s.Happens = required.WithAnyNumbers(s.Happens, len(s.Faults) > 0)
			s.FitToLock = engine.NeedsFit(sc)
		})
	}
	if err != nil {
		return starter{}, err
	}
	const gate = "Without expect, each lock fails for its defects. To state an invariant instead:\nexpect:\n  watchdog: {two-holders: none}"
	file := name + ".yaml"
	return starter{
		map[string]string{file: scenarios.Format(sc) + scenarios.Comment(gate)},
		[]string{"# put your own numbers and your expect into " + file, program() + " " + file + " -seeds 20"},
	}, nil
}

// savedAs returns the starter with its only file at path, if path names a file of the same type.
func (s starter) savedAs(path string) (_ starter, isFile bool) {
	if len(s.files) != 1 || isDir(path) {
		return s, false
	}
	name := slices.Collect(maps.Keys(s.files))[0]
	bothYAML := lockinfo.IsSpecPath(name) && lockinfo.IsSpecPath(path)
	if !bothYAML && filepath.Ext(name) != filepath.Ext(path) {
		return s, false
	}
	rename := strings.NewReplacer(name, text.Quote(path)).Replace
	return starter{map[string]string{path: s.files[name]}, mapped(s.next, rename)}, true
}
