package cli

import (
	"cmp"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/lockchaos/simrun/examples"
	"github.com/lockchaos/simrun/internal/strategy/lockfile"
	"github.com/lockchaos/simrun/sim/internal/runner"
)

const verbNew = "new"

// starter is a set of files from which a user begins.
type starter struct {
	files map[string]string // the text for each path
	next  []string          // what to do with them
}

const lockLegend = `# Replace the commands and scripts with those of your lock.
# KEY is its key, TOKEN names the holder, and LEASE is the expiry in milliseconds.
`

func starters() map[string]starter {
	example := func(path string) string {
		src, _ := examples.Starters.ReadFile(path) // a test writes every starter
		return string(src)
	}
	steps := func(file, install, command string) []string {
		return []string{
			"# put your lock into " + file, install,
			program() + " worker-check " + runner.Quote(command),
			program() + " expiry -worker " + runner.Quote(command),
		}
	}
	all := map[string]starter{
		"python": {
			map[string]string{"worker.py": example("worker-python/redis_py.py")},
			steps("worker.py", "pip install redis", "python3 worker.py"),
		},
		"node": { // .cjs also runs in a package of ES modules
			map[string]string{"worker.cjs": example("worker-node/worker.js")},
			steps("worker.cjs", "npm install ioredis@5 redlock@5.0.0-beta.2", "node worker.cjs"),
		},
		"java": {
			map[string]string{
				"worker/Worker.java":  example("worker-java/Worker.java"),
				"worker/Connect.java": example("worker-java/current/Connect.java"),
				"worker/pom.xml":      example("worker-java/pom.xml"),
			},
			steps("worker/Connect.java", "mvn -q -f worker/pom.xml compile", `java -cp "worker/target/4.8.0:worker/target/4.8.0/*" Worker`),
		},
		"workflow": {
			map[string]string{".github/workflows/simrun.yml": example("ci/simrun.yml")},
			[]string{"git add .github/workflows/simrun.yml lock.yaml"},
		},
	}
	for _, p := range lockfile.Presets() {
		all[p.Name] = starter{
			map[string]string{"lock.yaml": lockLegend + p.Text},
			[]string{"# put your lock into lock.yaml", program() + " all -strategy lock.yaml -seeds 20"},
		}
	}
	return all
}

// writeStarter writes the files of a starter. If one of them exists, it writes none.
func writeStarter(e *env) (int, error) {
	if len(e.args) != 1 {
		locks := mapped(lockfile.Presets(), func(p lockfile.Preset) string { return p.Name })
		return 0, usagef("new needs one name: a lock file (%s), a worker (python, node, java) or workflow", strings.Join(locks, ", "))
	}
	all := starters()
	if err := checkKnown("starter", slices.Sorted(maps.Keys(all)), e.args[0]); err != nil {
		return 0, err
	}
	s := all[e.args[0]]
	names := slices.Sorted(maps.Keys(s.files))
	for _, name := range names {
		path := filepath.Join(e.flags.out, name)
		if _, err := os.Lstat(path); err == nil {
			return 0, usagef("new: %s exists; remove it, or choose another folder with -out", path)
		}
	}
	for _, name := range names {
		path := filepath.Join(e.flags.out, name)
		if err := cmp.Or(os.MkdirAll(filepath.Dir(path), 0o777), os.WriteFile(path, []byte(s.files[name]), 0o666)); err != nil {
			return 0, fmt.Errorf("new: %w", err)
		}
		fmt.Fprintln(e.out, "wrote", path)
	}
	if e.flags.out != "" {
		s.next = slices.Insert(s.next, 0, "cd "+runner.Quote(e.flags.out))
	}
	fmt.Fprintf(e.out, "next:\n  %s\n", strings.Join(s.next, "\n  "))
	return ExitPass, nil
}
