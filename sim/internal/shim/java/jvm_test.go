package java

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"
)

func TestAJDKThatDoesNotFitHasARemedy(t *testing.T) {
	for version, fits := range map[string]bool{"1.8.0": false, "21.0.2": false, "25.0.3": true, "27": true, "99": false} {
		home := t.TempDir()
		if err := os.CopyFS(home, fstest.MapFS{"bin/java": {}, "bin/javac": {}, "release": {Data: []byte(`JAVA_VERSION="` + version + `"`)}}); err != nil {
			t.Fatal(err)
		}
		if _, err := findJDK(filepath.Join(home, "bin", "java")); (err == nil) != fits || !fits && !strings.Contains(err.Error(), "SIMRUN_JAVA") {
			t.Errorf("JDK %s: %v", version, err)
		}
	}
}

func TestGradlesErrorNamesItsCause(t *testing.T) {
	const heading = "FAILURE: Build failed with an exception.\n\n* What went wrong:\n"
	for output, want := range map[string]string{
		"/src/Lock.java:3: error: ';' expected\n" + heading + "Execution failed\n\n":                   "/src/Lock.java:3",
		heading + "Could not determine the dependencies.\n> Cannot find a Java installation\n\n* Try:": "installation; set JAVA_HOME",
		"Exception in thread main java.io.IOException\n\tat org.gradle.wrapper.Install":                "IOException; gradlew cannot get",
	} {
		if got := gradleError([]byte(output)); !strings.Contains(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
