package cli

import (
	"fmt"
	"go/version"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/mod/modfile"
	"golang.org/x/mod/semver"

	"github.com/lockchaos/simrun/examples"
	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/lockinfo"
	"github.com/lockchaos/simrun/internal/report/wording"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/scenarios"
)

// These stand in the example workflow, which a new one changes.
const (
	workflowReport = `"$GITHUB_WORKSPACE/simrun-report"`
	exampleStep    = "      - run: simrun test lock.yaml -out " + workflowReport + "\n"
	exampleSource  = "    env:\n" // from here to exampleInstall, the example builds simrun
	exampleInstall = "      - run: GOWORK=off go install -C .simrun ./cmd/simrun\n"
	exampleGo      = "1.27"
	exampleComment = "It builds simrun from source, and needs"
)

// toolchain says how a workflow sets up the language of an adapter.
type toolchain struct {
	action, inputs string
	name, version  string
	versionFiles   []versionFile    // the last that has a version applies
	managers       []packageManager // the first whose file exists applies
}

// versionFile is a file from which an action can read the version of a language.
type versionFile struct {
	name string
	pin  *regexp.Regexp // matches the rest of the line with the version; nil for the whole file
}

var pythonVersionFiles = []versionFile{
	{"pyproject.toml", regexp.MustCompile(`(?m)^\s*(requires-python|python)\s*=.*`)},
	{name: ".python-version"},
	{"Pipfile", regexp.MustCompile(`(?m)^\s*python(_full)?_version\s*=.*`)}, // Pipenv takes no other
}

// installPnpm installs the version that package.json pins. npx would refuse to run in a project whose devEngines name pnpm.
const installPnpm = `npm install --global "$(node -p 'const p = require("./package.json"); p.packageManager?.split("+")[0] ?? ` +
	`"pnpm@" + ([p.devEngines?.packageManager].flat().find((m) => m?.name === "pnpm")?.version ?? 12)')"`

// packageManager installs the packages that a file lists. Without a file, it installs those of the starter.
type packageManager struct {
	file, install string
	table         *regexp.Regexp // the file must have it; may be nil
	isGuess       bool
}

// projectTable tells a pyproject.toml that lists packages from one that has only the settings of tools.
var projectTable = regexp.MustCompile(`(?m)^\s*\[(project|tool\.poetry)\]`)

var toolchains = map[history.Language]toolchain{
	history.Python: {action: "actions/setup-python@v7", name: "python", version: "3.15", versionFiles: pythonVersionFiles, managers: []packageManager{
		{file: "uv.lock", install: `pip install uv && uv sync --frozen --all-packages --python "$(command -v python)" && echo "SIMRUN_PYTHON=$PWD/.venv/bin/python" >>"$GITHUB_ENV"`},
		{file: "poetry.lock", install: `pip install poetry && poetry install && echo "SIMRUN_PYTHON=$(poetry env info --executable)" >>"$GITHUB_ENV"`},
		{file: "requirements.txt", install: "pip install -r requirements.txt"},
		{file: "Pipfile", install: `pip install pipenv && pipenv install --dev --python "$(command -v python)" && echo "SIMRUN_PYTHON=$(pipenv --py)" >>"$GITHUB_ENV"`},
		{file: "pyproject.toml", install: "pip install -e .", table: projectTable, isGuess: true},
		{file: "setup.py", install: "pip install -e .", isGuess: true},
		{install: "pip install redis", isGuess: true},
	}},
	history.Node: {action: "actions/setup-node@v7", name: "node", version: "26", versionFiles: []versionFile{{name: ".nvmrc"}, {name: ".node-version"}}, managers: []packageManager{
		{file: "pnpm-lock.yaml", install: installPnpm + " && pnpm install --frozen-lockfile"},
		{file: "yarn.lock", install: "YARN_NODE_LINKER=node-modules npx --yes corepack@0.36 yarn install"}, // the shim cannot load from Yarn's archives
		{file: "package-lock.json", install: "npm ci"},
		{file: "package.json", install: "npm install"},
		{install: "npm install ioredis@6 typescript@6", isGuess: true},
	}},
	// simrun builds the Maven or Gradle project itself.
	history.Java: {action: "actions/setup-java@v6", inputs: "distribution: temurin, ", name: "java", version: "25", versionFiles: []versionFile{{name: ".java-version"}}},
}

// workflow is a new workflow file.
type workflow struct {
	text         string
	files        []string // that the user must commit with it
	loaded       []string // the further files and folders on which the test depends
	warnings     []string
	buildsSource bool
}

// workflow returns a workflow that runs a test.
func (r repository) workflow(test string) (workflow, error) {
	example, err := examples.Starters.ReadFile("testing/ci/simrun.yml")
	if err != nil {
		return workflow{}, err
	}
	w := workflow{text: string(example), files: []string{test}, buildsSource: true}
	if isGoTest(test) {
		w.text, err = r.goWorkflow(w.text, test, baselineFlag("-simrun.baseline", test))
		w.text = r.withPathsComment(w.text, r.loadedByGoTest(test))
		return w, err
	}
	arguments, locks, err := r.argumentsFor(test)
	if err != nil {
		return workflow{}, err
	}
	w.files = append(w.files, locks...)
	installed := r.installedPackage(test, locks)
	var steps []string
	for _, lock := range locks {
		steps = append(steps, r.setUp(&w, history.LanguageOf(lock), filepath.Dir(lock)))
		w.loaded = append(w.loaded, r.loadedBy(lock)...)
	}
	command := "simrun"
	if installed.language != "" {
		if !slices.ContainsFunc(locks, func(lock string) bool { return history.LanguageOf(lock) == installed.language }) {
			steps = append(steps, r.setUp(&w, installed.language, filepath.Dir(test)))
		}
		command, steps = installed.command, append(steps, installed.step)
		w.text, w.files, w.buildsSource = withoutSource(w.text), append(w.files, installed.files...), false
	}
	steps = append(distinct(steps), r.runStep(r.dir, command+" "+arguments+baselineFlag("-baseline", r.dir)+" -out "+workflowReport))
	w.text = strings.Replace(w.text, exampleStep, strings.Join(steps, ""), 1)
	if baseline := filepath.Join(r.dir, verdict.BaselineFolder); isDir(baseline) {
		w.loaded = append(w.loaded, baseline)
	}
	w.text = r.withPathsComment(w.text, slices.Concat(w.files, w.loaded))
	w.files, w.warnings = distinct(w.files), distinct(w.warnings)
	return w, nil
}

// baselineFlag returns the words that name the baseline in a folder, or "" if it has none.
func baselineFlag(flag, dir string) string {
	if !isDir(filepath.Join(dir, verdict.BaselineFolder)) {
		return ""
	}
	return " " + flag + " " + verdict.BaselineFolder
}

// argumentsFor returns the arguments that run a test, and the files of its locks.
func (r repository) argumentsFor(test string) (arguments string, locks []string, err error) {
	arguments = "-scenario " + r.argument(test)
	if isDir(test) { // all files of a gate name the same lock
		arguments, test = r.argument(test)+"/*.yaml "+wording.GateSeeds, gateFile(test)
	}
	if !isScenario(test) {
		return "test " + r.argument(test), []string{test}, nil
	}
	sc, err := scenarios.Load(test)
	if err != nil {
		return "", nil, err
	}
	for _, lock := range sc.Strategies() {
		if lockinfo.IsPath(lock) {
			locks = append(locks, resolve(r.dir, lock))
		}
	}
	if len(locks) > 0 { // only built-in locks run unasked
		arguments += " -strategy " + text.Quote(strings.Join(sc.Strategies(), ","))
	}
	return arguments, locks, nil
}

// withoutSource removes the variables and the steps that build simrun.
func withoutSource(example string) string {
	before, _, _ := strings.Cut(example, exampleSource)
	_, after, _ := strings.Cut(example, exampleInstall)
	return strings.Replace(before, exampleComment, "It needs", 1) + "    steps:\n      - uses: actions/checkout@v7\n" + after
}

// setUp returns the steps that install a language, and the packages for the code in dir. A lock spec needs none.
func (r repository) setUp(w *workflow, language history.Language, dir string) string {
	t, needsLanguage := toolchains[language]
	if !needsLanguage {
		return ""
	}
	steps := fmt.Sprintf("      - uses: %s\n        with: {%s%s}\n", t.action, t.inputs, r.chooseVersion(w, language, dir))
	m, file := r.managerFor(t, dir)
	if m.isGuess {
		steps += "      # This step is a guess. It must install the packages that your lock needs.\n"
		w.warnings = append(w.warnings, fmt.Sprintf("the step %q is a guess; change it if your project installs its packages otherwise", m.install))
	}
	if file != "" {
		dir, w.loaded = filepath.Dir(file), append(w.loaded, file)
	}
	if m.install == "" {
		return steps
	}
	return steps + r.runStep(dir, m.install)
}

var versionNumber = regexp.MustCompile(`\d+(\.\d+)?`)

// chooseVersion returns the input that selects the project's version of a language, unless simrun would refuse that.
func (r repository) chooseVersion(w *workflow, language history.Language, dir string) string {
	t := toolchains[language]
	for _, v := range slices.Backward(t.versionFiles) {
		file := r.fileAbove(dir, v.name)
		content, _ := os.ReadFile(file) // without a file, nothing is pinned
		if content = text.Decode(content); v.pin != nil {
			content = v.pin.Find(content)
		}
		if len(content) == 0 {
			continue
		}
		w.loaded = append(w.loaded, file)
		if pinned := string(versionNumber.Find(content)); semver.Compare("v"+pinned, "v"+t.version) >= 0 {
			return fmt.Sprintf("%s-version-file: %q", t.name, relativePath(r.root, file))
		}
		w.warnings = append(w.warnings, fmt.Sprintf("simrun needs %s %s or later, so the workflow installs that, and not the version in %s",
			language, t.version, relativePath(r.dir, file)))
		break
	}
	return fmt.Sprintf("%s-version: %q", t.name, t.version)
}

// managerFor returns the package manager for the code in dir, and its file if it has one.
func (r repository) managerFor(t toolchain, dir string) (_ packageManager, file string) {
	for _, m := range t.managers {
		if m.file == "" {
			return m, ""
		}
		if file := r.fileAbove(dir, m.file); file != "" && (m.table == nil || fileMatches(file, m.table)) {
			return m, file
		}
	}
	return packageManager{}, ""
}

// goWorkflow tests a package with the workflow's copy of simrun, because the path in go.mod is that of one machine.
func (r repository) goWorkflow(example, dir, baseline string) (string, error) {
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
	const replace = " edit -replace " + simrunModule + `="$GITHUB_WORKSPACE/.simrun"`
	flags := " -timeout 55m" + baseline + " -simrun.out " + workflowReport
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
	if file := fileAbove(dir, name); r.contains(file) {
		return file
	}
	return ""
}
