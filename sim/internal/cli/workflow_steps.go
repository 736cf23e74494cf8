package cli

import (
	"fmt"
	"go/version"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/mod/modfile"

	"github.com/lockchaos/simrun/examples"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/lockinfo"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/runner"
)

// These stand in the example workflow, which a new one changes.
const (
	workflowReport = `"$GITHUB_WORKSPACE/simrun-report"`
	exampleStep    = "      - run: simrun test lock.yaml -out " + workflowReport + "\n"
	exampleInstall = "      - run: GOWORK=off go install -C .simrun ./cmd/simrun\n"
	exampleGo      = "1.26"
)

// toolchain says how a workflow sets up the language of an adapter.
type toolchain struct {
	action, inputs string
	name, version  string
	versionFiles   []string
	managers       []packageManager // the first whose file exists applies
}

// packageManager installs the packages that a file lists. Without a file, it installs those of the starter.
type packageManager struct{ file, install string }

var toolchains = map[history.Language]toolchain{
	history.Python: {action: "actions/setup-python@v6", name: "python", version: "3.13", versionFiles: []string{".python-version"}, managers: []packageManager{
		{"uv.lock", `pip install uv && uv sync --frozen --all-packages && echo "SIMRUN_PYTHON=$PWD/.venv/bin/python" >>"$GITHUB_ENV"`},
		{"poetry.lock", `pip install poetry && poetry install && echo "SIMRUN_PYTHON=$(poetry env info --executable)" >>"$GITHUB_ENV"`},
		{"requirements.txt", "pip install -r requirements.txt"},
		{"pyproject.toml", "pip install -e ."},
		{"setup.py", "pip install -e ."},
		{"", "pip install redis"},
	}},
	history.Node: {action: "actions/setup-node@v6", name: "node", version: "22", versionFiles: []string{".nvmrc", ".node-version"}, managers: []packageManager{
		{"pnpm-lock.yaml", "npx --yes pnpm@10 install --frozen-lockfile"},
		{"yarn.lock", "npx --yes corepack@0.34 yarn install"},
		{"package-lock.json", "npm ci"},
		{"package.json", "npm install"},
		{"", "npm install ioredis@5 typescript@5"},
	}},
	// simrun builds the Maven or Gradle project itself.
	history.Java: {action: "actions/setup-java@v5", inputs: "distribution: temurin, ", name: "java", version: "21", versionFiles: []string{".java-version"}},
}

// workflow returns the text of a workflow that runs a test.
func (r repository) workflow(test string) (string, error) {
	example, err := examples.Starters.ReadFile("testing/ci/simrun.yml")
	if err != nil {
		return "", err
	}
	if isDir(test) {
		return r.goWorkflow(string(example), test)
	}
	command, locks := "simrun test "+runner.Quote(relativePath(r.dir, test)), []string{test}
	if isScenario(test) {
		sc, err := scenarios.Load(test)
		if err != nil {
			return "", err
		}
		command, locks = "simrun -scenario "+runner.Quote(relativePath(r.dir, test)), sc.Strategies()
		if slices.ContainsFunc(locks, lockinfo.IsPath) { // only built-in locks run unasked
			command += " -strategy " + runner.Quote(strings.Join(locks, ","))
		}
	}
	var steps []string
	for _, lock := range locks {
		steps = append(steps, r.setUp(resolve(r.dir, lock)))
	}
	steps = append(slices.Compact(steps), r.runStep(r.dir, command+" -out "+workflowReport))
	return strings.Replace(string(example), exampleStep, strings.Join(steps, ""), 1), nil
}

// setUp returns the steps that install an adapter's language and packages. Other locks need none.
func (r repository) setUp(lock string) string {
	t, needsLanguage := toolchains[history.LanguageOf(lock)]
	if !needsLanguage {
		return ""
	}
	dir, chosen := filepath.Dir(lock), fmt.Sprintf("%s-version: %q", t.name, t.version)
	for _, name := range t.versionFiles {
		if file := r.fileAbove(dir, name); file != "" {
			chosen = fmt.Sprintf("%s-version-file: %q", t.name, relativePath(r.root, file))
		}
	}
	steps := fmt.Sprintf("      - uses: %s\n        with: {%s%s}\n", t.action, t.inputs, chosen)
	for _, m := range t.managers {
		if m.file == "" {
			return steps + "      # Add the packages that your lock needs.\n" + r.runStep(dir, m.install)
		}
		if file := r.fileAbove(dir, m.file); file != "" {
			return steps + r.runStep(filepath.Dir(file), m.install)
		}
	}
	return steps
}

// goWorkflow tests a package with the workflow's copy of simrun, because the path in go.mod is that of one machine.
func (r repository) goWorkflow(example, dir string) (string, error) {
	goMod := r.fileAbove(dir, "go.mod")
	if goMod == "" {
		return "", fmt.Errorf("%s is in no module of this repository", dir)
	}
	module, err := readModule(goMod)
	if err != nil {
		return "", err
	}
	if module.Go != nil && version.Compare(version.Lang("go"+module.Go.Version), "go"+exampleGo) > 0 {
		example = strings.Replace(example, exampleGo, module.Go.Version, 1)
	}
	const (
		replace = " edit -replace " + simrunModule + `="$GITHUB_WORKSPACE/.simrun"`
		flags   = " -timeout 25m -simrun.out " + workflowReport
	)
	step := r.runStep(dir, "go mod"+replace, "GOWORK=off go test -mod=mod"+flags)
	if r.isInWorkspace(filepath.Dir(goMod)) {
		step = r.runStep(dir, "go work"+replace, "go test -mod=readonly"+flags)
	}
	return strings.Replace(example, exampleInstall+exampleStep, step, 1), nil
}

func (r repository) isInWorkspace(module string) bool {
	path := r.fileAbove(module, "go.work")
	content, _ := os.ReadFile(path) // without a file, the workspace is empty
	work, err := modfile.ParseWork(path, content, nil)
	return err == nil && slices.ContainsFunc(work.Use, func(use *modfile.Use) bool { return resolve(filepath.Dir(path), use.Path) == module })
}

// runStep writes commands as a block, in which YAML reads no character specially.
func (r repository) runStep(dir string, commands ...string) string {
	const indent = "\n          "
	step := "      - run: |" + indent + strings.Join(commands, indent) + "\n"
	if dir != r.root {
		step += fmt.Sprintf("        working-directory: %q\n", relativePath(r.root, dir))
	}
	return step
}

// fileAbove is like the function of that name, but stays in the repository.
func (r repository) fileAbove(dir, name string) string {
	if file := fileAbove(dir, name); filepath.IsLocal(relativePath(r.root, file)) {
		return file
	}
	return ""
}
