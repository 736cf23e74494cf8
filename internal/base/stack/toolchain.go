package stack

import (
	"cmp"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"regexp"
	"runtime"
	"runtime/debug"
	"strings"
	"sync"
)

// This file recognizes the files of Go's standard library and of its module cache, which may lie in any folder.

// standardRoot is the folder of the standard library, as this program's stacks spell it. It is empty with -trimpath.
var standardRoot = func() string {
	pc := reflect.ValueOf(runtime.GC).Pointer()
	file, _ := runtime.FuncForPC(pc).FileLine(pc)
	return file[:max(0, strings.LastIndex(file, "runtime/"))]
}()

// mainModule is the path of the module from which this program was built, or "".
var mainModule = func() string {
	if info, ok := debug.ReadBuildInfo(); ok {
		return info.Main.Path
	}
	return ""
}()

// standard reports whether the frame's file is in this folder of the standard library.
func (f Frame) standard(folder string) bool {
	if strings.Contains(folder, ".") {
		return false
	}
	if standardRoot != "" && strings.HasPrefix(f.Place, standardRoot+folder) {
		return true
	}
	// The path is trimmed, or the stack is from another machine. A module without a dot may have such a path too.
	looksStandard := strings.HasPrefix(f.Place, folder) || strings.Contains(f.Place, "/src/"+folder)
	return looksStandard && !f.inLocalModule()
}

// inLocalModule reports whether the frame's package is in a module of the user's project. The build info of a test
// names only the test's own module.
func (f Frame) inLocalModule() bool {
	if f.within("main") || f.within(mainModule) {
		return true
	}
	for path := range localModules() {
		if f.within(path) {
			return true
		}
	}
	return false
}

// versioned captures a path up to the version of its module.
var versioned = regexp.MustCompile(`^(.*)@v\d[^/]*/`)

// inModuleCache returns the frame's place within the module cache, or "" if it is elsewhere.
func (f Frame) inModuleCache() string {
	place := filepath.ToSlash(f.fullPlace())
	if !strings.Contains(place, "@v") || f.isForeign() {
		return ""
	}
	found := versioned.FindStringSubmatch(place)
	if found == nil {
		return ""
	}
	folder, pkg := found[1], strings.ToLower(strings.ReplaceAll(f.Package(), "%2e", "."))
	for path, more := folder, true; more; _, path, more = strings.Cut(path, "/") {
		root := strings.TrimSuffix(folder, path)
		hasPackage := strings.HasPrefix(pkg+"/", strings.ReplaceAll(path, "!", "")+"/") // the cache writes A as !a
		// A fork, and a closure that is inlined, do not lie under the path of their package.
		if hasPackage || hasFiles && root != "" && isModuleCache(root) {
			return place[len(root):]
		}
	}
	return ""
}

var moduleCaches sync.Map // by folder

// isModuleCache reports whether a folder has the go command's downloads, or the default name of its cache.
func isModuleCache(folder string) bool {
	known, ok := moduleCaches.Load(folder)
	if !ok {
		_, err := os.Stat(filepath.Join(folder, "cache", "download"))
		known, _ = moduleCaches.LoadOrStore(folder, err == nil || strings.HasSuffix(folder, "/pkg/mod/"))
	}
	return known.(bool)
}

// moduleCache asks the go command for the folder, because go env -w may have set it.
var moduleCache = sync.OnceValue(func() string {
	cmd := exec.Command("go", "env", "GOMODCACHE")
	cmd.Env = append(cmd.Environ(), "GOTOOLCHAIN=local")
	folder, _ := cmd.Output() // empty on a machine without Go
	return cmp.Or(strings.TrimSpace(string(folder)), os.Getenv("GOMODCACHE"))
})
