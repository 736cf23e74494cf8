package shim

import (
	"embed"
	"encoding/json"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/lockchaos/simrun/internal/base/proc"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/sim/internal/shim/java"
)

//go:embed python/*.py node/*.cjs
var shims embed.FS

// language says how to start the shim of one language.
type language struct {
	name     history.Language
	variable string   // names the interpreter, if it is set
	programs []string // are looked up in PATH otherwise
	flags    []string // the last one takes the source of boot
	// prepare replaces flags and boot for a language that is compiled. It returns the program's arguments.
	prepare func(program, adapter, scratch string) ([]string, error)
	environ []string
	boot    string // the shim's file that loads the others
	forks   bool   // each simulated process is a fork, and one interpreter serves all of simrun's processes

	unit  time.Duration                     // of the times that an adapter sees
	spell func(first, second string) string // joins two words into a name

	redirect string // completes "set your project's Redis address to"
	load     string // the verb for what an adapter does with the project's code
}

var languages = map[history.Language]language{
	history.Python: {
		name: history.Python, variable: "SIMRUN_PYTHON", programs: []string{"python3", "python"},
		flags: []string{"-c"}, environ: []string{"PYTHONHASHSEED=0"}, boot: "python/boot.py", forks: true,
		unit:     time.Second,
		spell:    func(first, second string) string { return first + "_" + second },
		redirect: "env.url in make_lock, before it loads the settings and the lock", load: "import",
	},
	history.Node: {
		name: history.Node, variable: "SIMRUN_NODE", programs: []string{"node"},
		flags: []string{"--experimental-vm-modules", "--experimental-import-meta-resolve", "--no-warnings", "--input-type=commonjs", "-e"},
		// With one thread and no io_uring, Node's work in the background ends in the order in which it began.
		environ:  []string{"UV_THREADPOOL_SIZE=1", "UV_USE_IO_URING=0"},
		boot:     "node/boot.cjs",
		unit:     time.Millisecond,
		spell:    camelCase,
		redirect: "env.url in makeLock, before it loads the settings and the lock", load: "import",
	},
	history.Java: {
		name: history.Java, variable: "SIMRUN_JAVA", programs: []string{"java"}, prepare: java.Prepare,
		unit: time.Millisecond, spell: camelCase,
		redirect: "env.url() before it builds the lock", load: "build",
	},
}

func camelCase(first, second string) string { return first + strings.ToUpper(second[:1]) + second[1:] }

// yarnLoader matches the options by which "yarn run" lets Node load from its archives. That loader never finishes in
// virtual time. Without it, the shim names the remedy for a missing package.
var yarnLoader = regexp.MustCompile(`--(require|experimental-loader) ("[^"]*|\S*)\.pnp\.(cjs|loader\.mjs)"?`)

// command returns the command that starts the shim. prepared is the result of prepare, if there is that.
// temp becomes the temporary folder.
func (l language) command(prepared []string, temp string) (*exec.Cmd, error) {
	program, err := l.program()
	if err != nil {
		return nil, err
	}
	tempEnv := (&proc.TempFolder{Path: temp}).Env()
	if l.prepare != nil {
		cmd := java.Command(program, append([]string{"-Djava.io.tmpdir=" + temp}, prepared...)...)
		cmd.Env = append(cmd.Env, tempEnv...)
		return cmd, nil
	}
	boot, err := shims.ReadFile(l.boot)
	if err != nil {
		return nil, err
	}
	cmd := exec.Command(program, l.flags...)
	cmd.Args = append(cmd.Args, string(boot))
	cmd.Env = slices.Concat(os.Environ(), l.environ, tempEnv)
	if options := os.Getenv("NODE_OPTIONS"); yarnLoader.MatchString(options) {
		cmd.Env = append(cmd.Env, "NODE_OPTIONS="+yarnLoader.ReplaceAllString(options, ""))
	}
	return cmd, nil
}

func (l language) program() (string, error) {
	if chosen := os.Getenv(l.variable); chosen != "" {
		program, err := exec.LookPath(chosen)
		if err != nil {
			return "", fmt.Errorf("%s: %w", l.variable, err)
		}
		return program, nil
	}
	if executable, err := os.Executable(); err == nil && l.name == history.Python {
		if program := pythonBeside(executable); program != "" {
			return program, nil
		}
	}
	for _, name := range l.programs {
		if program, err := exec.LookPath(name); err == nil {
			return program, nil
		}
	}
	return "", fmt.Errorf("%s is not in PATH; install %s, or set %s to its program", l.programs[0], l.name, l.variable)
}

// pythonBeside returns the interpreter of the project's virtual environment if simrun is installed there, or else "".
// An environment without a Redis client is not the project's: pipx and uvx make one for simrun alone.
func pythonBeside(executable string) string {
	bin := filepath.Dir(executable)
	environment := os.DirFS(filepath.Dir(bin))
	has := func(pattern string) bool {
		found, _ := fs.Glob(environment, pattern) // the patterns are valid
		return len(found) > 0
	}
	const packages = "lib/*/site-packages/"
	if has("pyvenv.cfg") && (has(packages+"*redis*") || has(packages+"valkey*")) {
		return filepath.Join(bin, "python")
	}
	return ""
}

// greeting returns the first message for the shim: its own source, the adapter's path, whether the
// system keeps it from all real servers, the name of its threads, and the files about which it need not ask.
func (l language) greeting(adapter string, offline bool, files Files) ([]byte, error) {
	names, err := fs.Glob(shims, path.Dir(l.boot)+"/*.*")
	if err != nil {
		return nil, err
	}
	sources := map[string]string{}
	for _, name := range names {
		source, _ := shims.ReadFile(name) // it is embedded
		sources[path.Base(name)] = string(source)
	}
	return json.Marshal(map[string]any{
		"sources": sources, "adapter": adapter, "offline": offline, "thread": threadPrefix,
		"first": files.isFirstLoad, "writable": files.guard().Writable(), "logs": files.Logs, "temp": files.temp(),
	})
}
