package stack

import (
	"os"
	"path/filepath"
	"testing"
)

func TestAModuleWithoutADotIsNotStandard(t *testing.T) {
	main, local, root := mainModule, localModules, standardRoot
	if main != module {
		t.Errorf("the build info names the module %q", main)
	}
	t.Cleanup(func() { mainModule, localModules, standardRoot = main, local, root })
	mainModule, localModules = "shop", func() map[string]string { return map[string]string{"app": "/usr/src/app"} }
	for folder, goroot := range map[string]string{"/usr/src/": root, "/home/": root, "": ""} {
		standardRoot = goroot
		for _, pkg := range []string{"shop", "shop/locks", "app/locks", "main"} {
			frames := "sync.(*Mutex).Lock()\n\t" + goroot + "sync/mutex.go:9\n" + pkg + ".Take()\n\t" + folder + pkg + "/l.go:3\n"
			if got := ParseSite(frames).inLock(); len(got) != 1 || got[0].Package() != pkg {
				t.Errorf("%s in %q: the lock's frames are %v", pkg, folder, got)
			}
		}
	}
}

func TestTheModuleCacheMayBeAnyFolder(t *testing.T) {
	onDisk := filepath.ToSlash(t.TempDir()) + "/"
	if err := os.MkdirAll(onDisk+"cache/download", 0o700); err != nil {
		t.Fatal(err)
	}
	all := []string{"", "/go/pkg/mod/", onDisk, "/gomod-cache/", "/job@2/a.org/", "/app/vendor/", "C:/mod/"}
	for _, c := range []struct {
		pkg, folder string
		caches      []string
	}{
		{"a.org/lock/v4/sub", "a.org/lock/v4", all},
		{"a.org/Big/lock", "a.org/!big/lock", all},
		{"gopkg.in/lock%2ev4", "gopkg.in/lock.v4", all},
		{"a.org/lock", "b.org/fork", all[:3]},
	} {
		line := c.folder + "@v4.1.0/m.go:7"
		want := Place{Line: line, InLibrary: true, Library: Library{c.folder, "4.1.0", "m.go:7", "Take"}}
		for _, cache := range c.caches {
			if got := ParseSite(c.pkg + ".Take()\n\t" + cache + line).Place(""); got != want {
				t.Errorf("in %q: got %+v, want %+v", cache, got, want)
			}
		}
	}
}
