package java

import (
	"os"
	"path"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
)

func TestMavensErrorNamesItsCause(t *testing.T) {
	for output, want := range map[string]string{
		"[ERROR] [ERROR] Some problems were encountered while processing the POMs:\n" +
			"[FATAL] Non-resolvable parent POM for a:b:1 @ line 3, column 11\n[ERROR] The build could not read 1 project -> [Help 1]\n": "Non-resolvable parent",
		"[ERROR] COMPILATION ERROR : \n[ERROR] /src/Lock.java:[3,5] cannot find symbol\n[ERROR] Failed to execute goal\n": "/src/Lock.java:[3,5]",
		"[ERROR] Failed to execute goal compile: Fatal error compiling: java.lang.IllegalAccessError -> [Help 1]\n":       "IllegalAccessError; set JAVA_HOME",
		"[ERROR] Could not find the selected project in the reactor\n":                                                    "Could not find",
	} {
		if got := firstError([]byte(output)); !strings.Contains(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestAModuleFindsItsAggregator(t *testing.T) {
	for _, c := range []struct{ folder, modules, want string }{
		{".", "<modules><module>lock/</module></modules>", "."},
		{".", "<modules><module> ./lock/pom.xml </module></modules>", "."},
		{".", "<subprojects><subproject>lock</subproject></subprojects>", "."},
		{".", "<profiles><profile><subprojects><subproject>lock</subproject></subprojects></profile></profiles>", "."},
		{"parent", "<modules><module>../lock</module></modules>", "parent"},
		{".", "<modules><module>unlock</module><!-- <module>lock</module> --></modules>", "lock"},
	} {
		dir := realPath(t.TempDir())
		pom := `<?xml version="1.0" encoding="ISO-8859-1"?><project>` + c.modules + "</project>"
		if err := os.CopyFS(dir, fstest.MapFS{".git": {}, "lock/pom.xml": {}, path.Join(c.folder, pomFile): {Data: []byte(pom)}}); err != nil {
			t.Fatal(err)
		}
		if got := rootOf(filepath.Join(dir, "lock")); got != filepath.Join(dir, c.want) {
			t.Errorf("%s: got %s, want %s", c.modules, got, c.want)
		}
	}
}

func TestMavensWrapperComesFirst(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("adapters do not run on Windows")
	}
	testneeds.Program(t, "sh")
	for _, c := range []struct {
		wrapper, ran string
		fails        bool
	}{
		{"true", "mvnw", false},
		{"echo '[ERROR] Failed to compile'; exit 1", "mvnw", true},
		{"echo 'wget: Failed to fetch'; exit 1", "mvnw mvn", false},
	} {
		dir := t.TempDir()
		if err := os.CopyFS(dir, fstest.MapFS{
			"mvnw": {Data: []byte("printf mvnw >ran; " + c.wrapper)},
			"mvn":  {Data: []byte("#!/bin/sh\nprintf ' mvn' >>ran"), Mode: 0o700},
		}); err != nil {
			t.Fatal(err)
		}
		t.Setenv("PATH", dir+string(os.PathListSeparator)+os.Getenv("PATH"))
		err := maven(dir, "compile")
		if ran, _ := os.ReadFile(filepath.Join(dir, "ran")); string(ran) != c.ran || (err != nil) != c.fails {
			t.Errorf("%s: %q ran, with the error %v", c.wrapper, ran, err)
		}
	}
}
