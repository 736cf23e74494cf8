package golang

import (
	"os"
	"path/filepath"
	"slices"
	"testing"
)

func TestAFileThatDiffersCountsIfTheTestMayUseIt(t *testing.T) {
	const (
		test   = "package shop\nimport l \"shop/locks\"\nfunc TestLock() { l.New().Do() }\nfunc TestDisk() { l.FreeSpace() }"
		shared = "package locks\ntype Lock struct{}\ntype Disk struct{}\nfunc New() *Lock { return nil }\nfunc (l *Lock) Do() { l.wait(lease, token()) }"
	)
	for code, isUsed := range map[string]bool{
		"const lease = 0": true, "func token() {}": true, "func (*Lock) wait() {}": true, "func (Lock) String() {}": true,
		"func init() {}": true, "var _ = register()": true, `import _ "driver"`: true,
		"func FreeSpace() {}": false, "func (Disk) Do() {}": false, "func (*Lock) dump() {}": false, "var _ error = Disk{}": false,
	} {
		dir, module := t.TempDir(), &listedModule{Path: "shop", Main: true}
		for name, text := range map[string]string{"test.go": test, "shared.go": shared, "only.go": "package locks\n" + code} {
			if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		build := func(files ...string) []listed {
			return []listed{
				{ImportPath: "shop [shop.test]", Dir: dir, GoFiles: []string{"test.go"}, Module: module},
				{ImportPath: "shop/locks", Name: "locks", Dir: dir, GoFiles: files, Module: module},
			}
		}
		with, without := build("shared.go", "only.go"), build("shared.go")
		for _, s := range []Sources{{with, without}, {without, with}} {
			if all, used := s.Differences("TestLock"); len(all) != 1 || isUsed != (len(used) == 1) {
				t.Errorf("%s: %v differ, and %v are used", code, all, used)
			}
		}
	}
}

func TestTheFlagsOfGoTestArePassedOn(t *testing.T) {
	flags := buildFlags{"-tags": {"a"}}
	flags.read([]string{"go", "test", "--modfile", "x.mod", "./...", "-overlay=o.json", "-run", "T", "-args", "-mod=own"}, "/shop")
	if got, want := flags.with("b"), []string{"-overlay=o.json", "-modfile=x.mod", "-tags=b,a", "-trimpath=false"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
