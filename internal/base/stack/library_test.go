package stack

import (
	"os"
	"path/filepath"
	"testing"
	"testing/fstest"
)

func TestAFrameNamesItsLibrary(t *testing.T) {
	dir := filepath.ToSlash(t.TempDir())
	if err := os.CopyFS(dir, fstest.MapFS{
		"site-packages/redis-8.2.1.dist-info/RECORD":       {},
		"site-packages/redis_lock-1.0.dist-info/RECORD":    {},
		"node_modules/a/node_modules/@b/lock/package.json": {Data: []byte(`{"version": "5.0.0-beta.2"}`)},
		"vendor/modules.txt":                               {Data: []byte("# a.org/lock/v4 v4.1.0\n## explicit\na.org/lock/v4\n")},
	}); err != nil {
		t.Fatal(err)
	}
	for place, want := range map[string]Library{
		dir + "/site-packages/redis/asyncio/lock.py:7":           {"redis", "8.2.1", "asyncio/lock.py:7", "f"},
		dir + "/site-packages/mutex.py:7":                        {"mutex", "", "mutex.py:7", "f"},
		dir + "/node_modules/a/node_modules/@b/lock/dist/i.js:7": {"@b/lock", "5.0.0-beta.2", "dist/i.js:7", "f"},
		dir + "/vendor/a.org/lock/v4/m.go:7":                     {"a.org/lock/v4", "4.1.0", "m.go:7", "f"},
		"/go/pkg/mod/a.org/lock/v4@v4.1.0/m.go:7":                {"a.org/lock/v4", "4.1.0", "m.go:7", "f"},
		"a.org/lock@v0.9.0/sub/m.go:7":                           {"a.org/lock", "0.9.0", "sub/m.go:7", "f"},
		"lock4j-core-2.2.7.jar/org/a/Lock.java:7":                {"lock4j-core", "2.2.7", "Lock.java:7", "f"},
		dir + "/lock.py:7":                                       {},
	} {
		if got := (Frame{Func: "a.org/lock.(*T).f", Place: place}).library(); got != want {
			t.Errorf("%s: got %v, want %v", place, got, want)
		}
	}
}
