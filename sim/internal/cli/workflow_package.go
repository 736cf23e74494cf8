package cli

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"

	"github.com/lockchaos/simrun/internal/history"
)

// installedPackage is a wheel or an npm package of simrun whose file is in the repository. The zero value is none.
type installedPackage struct {
	language history.Language
	files    []string // its own, and those that name it
	step     string   // installs it, unless the project's package manager does
	command  string
}

// installedPackage prefers the package in the language of one of the locks.
func (r repository) installedPackage(test string, locks []string) installedPackage {
	npm, wheel := r.npmPackage(filepath.Dir(test)), r.wheel()
	hasPython := slices.ContainsFunc(locks, func(lock string) bool { return history.LanguageOf(lock) == history.Python })
	if npm.language == "" || hasPython && wheel.language != "" {
		return wheel
	}
	return npm
}

var npmDependency = regexp.MustCompile(`"simrun"\s*:\s*"(?:file:)?([^"]+\.tgz)"`)

// npmPackage looks in each package.json from dir upwards, because a workspace may install simrun at its root.
func (r repository) npmPackage(dir string) installedPackage {
	for manifest := r.fileAbove(dir, "package.json"); manifest != ""; manifest = r.fileAbove(dir, "package.json") {
		content, _ := os.ReadFile(manifest) // an unreadable file names nothing
		dir = filepath.Dir(manifest)
		if named := npmDependency.FindSubmatch(content); named != nil {
			file := resolve(dir, string(named[1]))
			if !r.contains(file) || !hasFile(file, "") {
				break
			}
			_, lockFile := r.managerFor(toolchains[history.Node], dir)
			command := r.argument(filepath.Join(dir, "node_modules", ".bin", "simrun"))
			return installedPackage{language: history.Node, files: []string{file, manifest, lockFile}, command: command}
		}
		if dir == r.root {
			break
		}
		dir = filepath.Dir(dir)
	}
	return installedPackage{}
}

// wheel looks for the file itself, because pip install records it nowhere. Of several, it takes the last by name.
func (r repository) wheel() (found installedPackage) {
	_ = filepath.WalkDir(r.root, func(path string, entry fs.DirEntry, err error) error {
		if err != nil {
			return nil //nolint:nilerr // it skips what it cannot read
		}
		if entry.IsDir() && path != r.root && entry.Name() != "vendor" && isGeneratedOrInstalled(path) {
			return fs.SkipDir
		}
		if fitsRunner, _ := filepath.Match("simrun-*linux*x86_64.whl", entry.Name()); fitsRunner {
			found = installedPackage{history.Python, []string{path}, r.runStep(r.dir, "pip install "+r.argument(path)), "simrun"}
		}
		return nil
	})
	return found
}

// runsFromPackage reports whether npm or pip has installed this program.
func runsFromPackage() bool {
	executable, _ := os.Executable()
	return os.Getenv(commandEnv) != "" || hasFile(filepath.Dir(filepath.Dir(executable)), "pyvenv.cfg")
}
