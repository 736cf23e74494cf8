package cli

import (
	"cmp"
	_ "embed" // for go:embed
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"

	"github.com/redis/go-redis/v9"
	"golang.org/x/mod/modfile"
	"golang.org/x/mod/module"
	"golang.org/x/mod/semver"
)

//go:embed starters/lock_test.go
var starterTest string

// The starter for Go is a module of its own, so that simrun's dependencies stay out of the user's.

const (
	goStarterName = "go"
	goFolder      = "locktest"
	goRedisModule = "github.com/redis/go-redis/v9"
	simrunModule  = "github.com/lockchaos/simrun"
)

const liveImport = `//go:build tidy

// No build includes this file. It makes go mod tidy keep what a switch to livetest.Test needs.
package locktest

import _ "` + simrunModule + `/sim/livetest"
`

// goStarter returns the starter for the module that contains parent.
func goStarter(parent string) (starter, error) {
	parent, err := filepath.Abs(parent)
	if err != nil {
		return starter{}, err
	}
	m := &testModule{File: new(modfile.File), dir: filepath.Join(parent, goFolder)}
	work := workspaceOf(parent)
	if err := cmp.Or(m.useModule(fileAbove(parent, "go.mod")), m.useWorkspace(work), m.AddGoStmt("1.27.0")); err != nil {
		return starter{}, usagef("new: %v", err)
	}
	prefix, next := "", []string{"cd " + goFolder, editStep("lock_test.go")}
	if work != "" { // the workspace does not list the new module
		prefix = "GOWORK=off "
	}
	if !m.useSimrun() {
		next = append(next, "go mod edit -replace "+simrunModule+"=/path/to/simrun  # a checkout, or the archive's folder source")
	}
	next = append(next, m.differences(filepath.Dir(cmp.Or(work, fileAbove(parent, "go.mod"))))...)
	next = append(next, "# go test ./... in your module leaves this one out; for CI, see "+commandLine(verbNew, workflowStarterName))
	m.SortBlocks()
	m.Cleanup()
	return starter{
		files: map[string]string{
			goFolder + "/go.mod":       string(modfile.Format(m.Syntax)),
			goFolder + "/lock_test.go": strings.TrimLeft(strings.TrimPrefix(starterTest, "//go:build ignore"), "\r\n"),
			goFolder + "/tidy.go":      liveImport,
		},
		next: append(next, prefix+"go mod tidy", prefix+"go test"),
	}, nil
}

// testModule is the go.mod of the starter.
type testModule struct {
	*modfile.File
	dir     string
	goRedis string // the version that the service requires, or ""
}

// useModule names the module after the user's, so that it may import that module's internal packages. It copies
// the replacements, because only those of the main module count. path is "" if the user has no module.
func (m *testModule) useModule(path string) error {
	if path == "" {
		return m.AddModuleStmt(goFolder)
	}
	own, err := readModule(path)
	if err != nil {
		return err
	}
	inside, err := filepath.Rel(filepath.Dir(path), m.dir)
	name := own.Module.Mod.Path
	m.noteGoRedis(own)
	return errors.Join(
		err, m.AddModuleStmt(name+"/"+filepath.ToSlash(inside)), m.require(name, filepath.Dir(path)),
		m.copyReplacements(own.Replace, filepath.Dir(path)),
	)
}

// useWorkspace replaces each module of a workspace by its folder, and copies their replacements. path may be "".
func (m *testModule) useWorkspace(path string) error {
	if path == "" {
		return nil
	}
	text, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	work, err := modfile.ParseWork(path, text, nil)
	if err != nil {
		return err
	}
	folders := map[string]string{}
	for _, use := range work.Use {
		dir := resolve(filepath.Dir(path), use.Path)
		used, err := readModule(filepath.Join(dir, "go.mod"))
		if err == nil {
			folders[used.Module.Mod.Path] = dir
			m.noteGoRedis(used)
			err = m.copyReplacements(used.Replace, dir)
		}
		if err != nil {
			return err
		}
	}
	err = m.copyReplacements(work.Replace, filepath.Dir(path))
	for _, name := range slices.Sorted(maps.Keys(folders)) { // no replacement overrides these
		err = errors.Join(err, m.require(name, folders[name]))
	}
	return err
}

func (m *testModule) noteGoRedis(service *modfile.File) {
	for _, r := range service.Require {
		if r.Mod.Path == goRedisModule && semver.Compare(r.Mod.Version, m.goRedis) > 0 {
			m.goRedis = r.Mod.Version
		}
	}
}

// differences returns a comment for each way in which the test builds other code than the service in root.
func (m *testModule) differences(root string) (comments []string) {
	isReplaced := slices.ContainsFunc(m.Replace, func(r *modfile.Replace) bool { return r.Old == module.Version{Path: goRedisModule} })
	if least := "v" + redis.Version(); m.goRedis != "" && !isReplaced && semver.Compare(m.goRedis, least) < 0 {
		comments = append(comments, fmt.Sprintf("# the test uses go-redis %s, and your service %s; their retries and timeouts may differ", least, m.goRedis))
	}
	if _, err := os.Stat(filepath.Join(root, "vendor", "modules.txt")); err == nil {
		comments = append(comments, "# the test ignores your vendor folder; for a patched module, add a replace line to its go.mod")
	}
	return comments
}

// useSimrun requires the simrun that the service uses, or else the version of this program or its source. It reports
// whether it knows any.
func (m *testModule) useSimrun() bool {
	if slices.ContainsFunc(m.Replace, func(r *modfile.Replace) bool { return r.Old == module.Version{Path: simrunModule} }) {
		return m.AddRequire(simrunModule, module.ZeroPseudoVersion("v0")) == nil
	}
	if version := publishedVersion(); version != "" {
		return m.AddRequire(simrunModule, version) == nil
	}
	if program, err := os.Executable(); err == nil { // an archive has the source beside the program
		program, _ = filepath.EvalSymlinks(program)
		dir := filepath.Join(filepath.Dir(program), "source")
		if own, err := readModule(filepath.Join(dir, "go.mod")); err == nil && own.Module.Mod.Path == simrunModule {
			return m.require(simrunModule, dir) == nil
		}
	}
	_, source, _, _ := runtime.Caller(0)
	if _, err := os.Stat(source); err != nil || !filepath.IsAbs(source) {
		return false
	}
	return m.require(simrunModule, filepath.Dir(fileAbove(filepath.Dir(source), "go.mod"))) == nil
}

// publishedVersion returns this program's version if the go command can download it, or else "".
func publishedVersion() string {
	info, ok := debug.ReadBuildInfo()
	if !ok || info.Main.Path != simrunModule {
		return ""
	}
	version := info.Main.Version
	isTag := version == module.CanonicalVersion(version) && !module.IsPseudoVersion(version)
	if wasDownloaded := info.Main.Sum != ""; wasDownloaded || isTag {
		return version
	}
	return ""
}

// require adds a module that stands in a folder.
func (m *testModule) require(name, dir string) error {
	_, major, _ := module.SplitPathVersion(name)
	return errors.Join(m.AddRequire(name, module.ZeroPseudoVersion(module.PathMajorPrefix(major))), m.AddReplace(name, "", m.pathTo(dir), ""))
}

func (m *testModule) copyReplacements(all []*modfile.Replace, from string) error {
	for _, r := range all {
		if r.New.Version == "" {
			r.New.Path = m.pathTo(resolve(from, r.New.Path))
		}
		if err := m.AddReplace(r.Old.Path, r.Old.Version, r.New.Path, r.New.Version); err != nil {
			return err
		}
	}
	return nil
}

// pathTo spells a folder as go.mod does. A relative path also works in another clone.
func (m *testModule) pathTo(dir string) string { return relativePath(m.dir, dir) }

func resolve(from, path string) string {
	if filepath.IsAbs(path) {
		return path
	}
	return filepath.Join(from, path)
}

func readModule(path string) (*modfile.File, error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	// A newer Go may have directives that a strict parser refuses, but a lax one drops the replacements.
	f, err := modfile.Parse(path, text, nil)
	if err != nil {
		f, err = modfile.ParseLax(path, text, nil)
	}
	if err == nil && f.Module == nil {
		err = fmt.Errorf("%s has no line that names the module", path)
	}
	return f, err
}

// workspaceOf returns the go.work that applies in a folder, or "".
func workspaceOf(dir string) string {
	switch chosen := os.Getenv("GOWORK"); chosen {
	case "off":
		return ""
	case "", "auto":
		return fileAbove(dir, "go.work")
	default:
		return chosen
	}
}

// fileAbove returns the nearest file with a name, in a folder or above it, or "".
func fileAbove(dir, name string) string {
	for ; ; dir = filepath.Dir(dir) {
		if info, err := os.Stat(filepath.Join(dir, name)); err == nil && !info.IsDir() {
			return filepath.Join(dir, name)
		}
		if dir == filepath.Dir(dir) {
			return ""
		}
	}
}
