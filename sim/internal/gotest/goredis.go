package gotest

import (
	"os"
	"path/filepath"

	"github.com/redis/go-redis/v9"
	"golang.org/x/mod/modfile"
)

const goRedisModule = "github.com/redis/go-redis/v9"

// otherGoRedis says that the test in a folder runs another go-redis than its project, or returns "". That happens if the
// test has a module of its own, because simrun raises the version there.
func otherGoRedis(dir string) string {
	for ; readModule(dir) == nil; dir = filepath.Dir(dir) {
		if dir == filepath.Dir(dir) {
			return ""
		}
	}
	for _, replaced := range readModule(dir).Replace {
		path := replaced.New.Path
		if !filepath.IsAbs(path) {
			path = filepath.Join(dir, path)
		}
		project := readModule(path)
		if project == nil {
			continue
		}
		for _, r := range project.Require {
			if tested := "v" + redis.Version(); r.Mod.Path == goRedisModule && r.Mod.Version != tested {
				return "this test runs go-redis " + tested + ", but " + replaced.Old.Path + " requires " + r.Mod.Version + "; their retries and timeouts may differ"
			}
		}
	}
	return ""
}

// readModule returns the go.mod in a folder, or nil.
func readModule(dir string) *modfile.File {
	content, err := os.ReadFile(filepath.Join(dir, "go.mod"))
	if err != nil {
		return nil
	}
	module, _ := modfile.Parse("go.mod", content, nil) // the go command has accepted it
	return module
}
