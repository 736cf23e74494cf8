package cli

import (
	"bytes"
	"cmp"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/report/store"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/strategy/lockspec"
)

// This file finds the test that a new workflow runs. workflow_steps.go writes the steps, and workflow_package.go
// finds a package of simrun for them.

const (
	workflowStarterName = "workflow"
	workflowFile        = ".github/workflows/simrun.yml"
)

// repository is the user's project. Both paths are absolute.
type repository struct {
	root string // the folder with .git, or else dir
	dir  string // where the user runs simrun
}

func repositoryAround(dir string) repository {
	for root := dir; root != filepath.Dir(root); root = filepath.Dir(root) {
		if hasFile(root, ".git") {
			return repository{root, dir}
		}
	}
	return repository{dir, dir}
}

func (r repository) contains(path string) bool { return filepath.IsLocal(relativePath(r.root, path)) }

// workflowStarter returns a workflow for the test at the given path, or else for the only test of the repository.
func (e *env) workflowStarter(paths []string) (starter, error) {
	dir, err := os.Getwd()
	if err != nil {
		return starter{}, err
	}
	repo := repositoryAround(dir)
	test, err := e.chooseTest(repo, paths)
	if err != nil {
		return starter{}, err
	}
	if !repo.contains(test) {
		return starter{}, usagef("new: %s is outside of %s; run this command in the test's repository", test, repo.root)
	}
	w, err := repo.workflow(test)
	if err != nil {
		return starter{}, usagef("new: %v", err)
	}
	for _, path := range append(w.files, dir) { // each other path is a folder above one of these
		if inside := relativePath(repo.root, path); strings.Contains(inside, "${{") || strings.ContainsFunc(inside, unicode.IsControl) {
			return starter{}, usagef("new: GitHub would misread the path %q; rename it", inside)
		}
	}
	for _, warning := range w.warnings {
		e.warnf("%s", warning)
	}
	file := workflowFile
	if e.flags.out == "" {
		file = relativePath(dir, filepath.Join(repo.root, file))
	}
	next := []string{"git add " + text.Quote(file) + " " + strings.Join(mapped(w.files, repo.argument), " ")}
	if w.buildsSource {
		next = slices.Insert(next, 0, "# set SIMRUN_REPOSITORY and SIMRUN_COMMIT in "+file)
	}
	if w.buildsSource && !isGoTest(test) && runsFromPackage() {
		e.warnf("the workflow builds simrun from source; to use the wheel or the npm package instead, install it from a copy in this repository, for Linux on x86-64")
	}
	return starter{map[string]string{file: w.text}, next}, nil
}

// argument returns a path as the word of a command that runs in the user's folder.
func (r repository) argument(path string) string {
	relative := relativePath(r.dir, path)
	if strings.HasPrefix(relative, "-") {
		relative = "./" + relative
	}
	return text.Quote(relative)
}

// chooseTest returns the absolute path of a file, or of the folder of a Go test or a gate.
func (e *env) chooseTest(repo repository, paths []string) (string, error) {
	if len(paths) > 1 {
		return "", usagef("new workflow takes the path of one test; add a step for each further one")
	}
	from := repo.root
	if len(paths) == 1 {
		from = resolve(repo.dir, paths[0])
		if isFile := hasFile(from, "") && !isDir(from); isFile && isAdapter(from) { // it may export its function in any way
			return from, nil
		}
	}
	tests := findTests(from)
	if len(tests) == 1 {
		return tests[0], nil
	}
	found := "no Go test, adapter, lock spec or scenario"
	if len(tests) > 1 {
		found = "several tests (" + text.FewScenarios(mapped(tests, func(path string) string { return relativePath(repo.dir, path) })) + ")"
	}
	if len(paths) == 1 {
		return "", usagef("new: %s has %s; name the file of one test", paths[0], found)
	}
	e.warnf("the project has %s, so the workflow tests lock.yaml; for another test, delete the workflow and run %s PATH", found, commandLine(verbNew, workflowStarterName))
	return filepath.Join(repo.dir, "lock.yaml"), nil
}

var (
	goTestPattern   = regexp.MustCompile(`"` + regexp.QuoteMeta(simrunModule) + `/sim(/simtest|/livetest)?"`)
	adapterPatterns = map[history.Language]*regexp.Regexp{
		history.Python: regexp.MustCompile(`(?m)^(async )?def make_lock\(`),
		history.Node:   regexp.MustCompile(`(?m)^(module\.)?export.*\bmakeLock\b`),
		history.Java:   regexp.MustCompile(`\bsimrun\.(Env\b|\*)`),
	}
)

// findTests returns the tests in a file or a folder. It skips what it cannot read.
func findTests(from string) (tests []string) {
	_ = filepath.WalkDir(from, func(path string, entry fs.DirEntry, err error) error {
		switch {
		case err == nil && entry.IsDir() && path != from && isGeneratedOrInstalled(path):
			return fs.SkipDir
		case err != nil || !entry.Type().IsRegular():
		case strings.HasSuffix(path, "_test.go") && fileMatches(path, goTestPattern), isOfGate(path):
			tests = append(tests, filepath.Dir(path))
		case isAdapter(path) && fileMatches(path, adapterPatterns[history.LanguageOf(path)]), isValidYAMLTest(path):
			tests = append(tests, path)
		}
		return nil
	})
	return slices.Compact(slices.Sorted(slices.Values(tests)))
}

// isOfGate reports whether simrun choose has written a file. Those of one folder are one test.
func isOfGate(path string) bool { return bytes.HasPrefix(peekYAML(path), []byte(store.GateHead)) }

// gateFile returns a file of the gate in a folder, or "" if it has none.
func gateFile(dir string) string {
	entries, _ := os.ReadDir(dir)
	for _, entry := range entries {
		if path := filepath.Join(dir, entry.Name()); isOfGate(path) {
			return path
		}
	}
	return ""
}

func isGoTest(test string) bool { return isDir(test) && gateFile(test) == "" }

func isGeneratedOrInstalled(dir string) bool {
	name := filepath.Base(dir)
	hasUsualName := name[0] == '.' || slices.Contains([]string{"node_modules", "vendor", "build", "dist", "target"}, name)
	return hasUsualName || slices.ContainsFunc([]string{".git", "pyvenv.cfg", store.ResultsFile}, func(mark string) bool { return hasFile(dir, mark) })
}

// isValidYAMLTest parses a file, because other YAML also has keys such as "release" and "clients".
func isValidYAMLTest(path string) bool {
	src := peekYAML(path)
	if src == nil {
		return false
	}
	_, notSpec := lockspec.Parse(path, src)
	_, notScenario := scenarios.Parse(path, src)
	return notSpec == nil || notScenario == nil
}

func fileMatches(path string, pattern *regexp.Regexp) bool {
	content, err := os.ReadFile(path)
	return err == nil && pattern.Match(text.Decode(content))
}

func hasFile(dir, name string) bool {
	_, err := os.Stat(filepath.Join(dir, name))
	return err == nil
}

// relativePath returns a path with slashes, relative to dir if possible.
func relativePath(dir, path string) string {
	relative, _ := filepath.Rel(dir, path)
	return filepath.ToSlash(cmp.Or(relative, path))
}
