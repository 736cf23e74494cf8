//go:build ci && unix

package golang

import (
	"archive/zip"
	"bytes"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"
)

const (
	portable = "package driver"
	mapsFile = "package driver\nimport \"syscall\"\nvar _ = syscall.Mmap"
	unixOnly = "//go:build unix\n\npackage driver"
)

func fileWith(text string) *fstest.MapFile { return &fstest.MapFile{Data: []byte(text)} }

// shopWithDriver returns a module that uses the older of a driver's two versions. Their proxy is a folder.
func shopWithDriver(t *testing.T, older string) builder {
	t.Helper()
	const versions = "proxy/example.com/driver/@v/"
	dir, files := t.TempDir(), fstest.MapFS{
		versions + "list":     fileWith("v1.0.0\nv1.1.0\n"),
		"shop/go.mod":         fileWith("module shop\ngo 1.27\nrequire example.com/driver v1.0.0"),
		"shop/lock_test.go":   fileWith("package shop\nimport _ \"shop/store\""),
		"shop/store/store.go": fileWith("package store\nimport _ \"example.com/driver\""),
	}
	for version, code := range map[string]string{"v1.0.0": older, "v1.1.0": portable} {
		var packed bytes.Buffer
		archive := zip.NewWriter(&packed)
		file, _ := archive.Create("example.com/driver@" + version + "/driver.go")
		if _, err := file.Write([]byte(code)); errors.Join(err, archive.Close()) != nil {
			t.Fatal("cannot pack the driver")
		}
		files[versions+version+".zip"] = fileWith(packed.String())
		files[versions+version+".mod"] = fileWith("module example.com/driver")
		files[versions+version+".info"] = fileWith(`{"Version": "` + version + `"}`)
	}
	if err := os.CopyFS(dir, files); err != nil {
		t.Fatal(err)
	}
	proxy := "file://" + strings.NewReplacer(",", "%2C", "|", "%7C").Replace(dir) + "/proxy" // those would begin a second proxy
	for name, value := range map[string]string{"GOPROXY": proxy, "GONOPROXY": "none", "GOSUMDB": "off", "GOMODCACHE": dir + "/cache", "GOFLAGS": "-modcacherw"} {
		t.Setenv(name, value)
	}
	return builder{dir: filepath.Join(dir, "shop"), flags: buildFlags{}}
}

func shell(t *testing.T, dir, command string) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), "sh", "-c", command)
	cmd.Dir = dir
	if output, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%s: %v\n%s", command, err, output)
	}
}

func TestAFailedBuildNamesItsImportsAndAnUpgradeButDownloadsNothing(t *testing.T) {
	const chain, get = "shop imports shop/store, which imports example.com/driver\n", "go get example.com/driver@upgrade"
	for name, c := range map[string]struct{ older, prepare, want string }{
		"plain":                   {mapsFile, "true", get},
		"vendored without a file": {unixOnly, "go mod vendor", get},
		"workspace":               {mapsFile, "go work init .", get},
		"replaced":                {mapsFile, "go mod edit -replace example.com/driver=example.com/driver@v1.0.0", "replace directive"},
	} {
		t.Run(name, func(t *testing.T) {
			b, scratch := shopWithDriver(t, c.older), t.TempDir()
			shell(t, b.dir, "go mod tidy && "+c.prepare+" && cat go.mod go.sum >before")
			output, _ := b.compile(t.Context(), filepath.Join(scratch, "test.wasm"))
			advice := b.remedy(t.Context(), output)
			if !strings.Contains(advice, chain) || !strings.Contains(advice, c.want) {
				t.Fatalf("want the imports and %q:\n%s%s", c.want, output, advice)
			}
			shell(t, b.dir, "cat go.mod go.sum | cmp - before && ! find ../cache | grep -F v1.1.0")
			if c.want == get {
				shell(t, b.dir, advice[strings.Index(advice, get):])
				if output, err := b.compile(t.Context(), filepath.Join(scratch, "test.wasm")); err != nil {
					t.Errorf("after the upgrade: %s", output)
				}
			}
		})
	}
}
