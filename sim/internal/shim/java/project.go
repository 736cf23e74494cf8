package java

import (
	"fmt"
	"iter"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

const (
	pomFile     = "pom.xml"
	quickStart  = "-XX:TieredStopAtLevel=1" // a build ends before the second compiler pays off
	setJavaHome = "; set JAVA_HOME to the JDK that builds your project"
)

// wrongJDK matches the output of a build that needs another JDK.
var wrongJDK = regexp.MustCompile(`Cannot find a Java installation|No matching toolchains|invalid (source|target) release|release version \d+ not|` +
	`Unsupported class file major|UnsupportedClassVersionError|requires (at least )?JVM|RequireJavaVersion|wrong version`)

// dependenciesOf returns the class path of an adapter, and the jar of ASM. A test that its build has started passes
// its own class path: a second build would lack the first one's profiles, and rewrite classes that are in use.
func dependenciesOf(j jdk, adapter, scratch string) (project []string, asm string, err error) {
	ofTest := strings.Trim(os.Getenv("SIMRUN_CLASSPATH"), string(filepath.ListSeparator))
	if ofTest != "" {
		project, err = expandClassPath(ofTest)
	} else {
		project, err = classPathOf(adapter, scratch)
	}
	if err != nil {
		return nil, "", err
	}
	asm, err = findASM(j, append([]string{filepath.Join(scratch, asmReleases[0].file())}, project...))
	return project, asm, err
}

// sourceFlags tell javac where the adapter's helpers are. Those among the tests are always compiled from their
// source, because a replay from the command line has no classes of tests.
func sourceFlags(adapter string) []string {
	const tests = "/src/test/java/"
	if module, _, isTest := strings.Cut(adapter, tests); isTest {
		return []string{"-Xprefer:source", "-sourcepath", joinPath(module+tests, filepath.Dir(adapter))}
	}
	return []string{"-sourcepath", filepath.Dir(adapter)}
}

// classPathOf builds the project around an adapter, and returns its class path. It asks the build tool each time,
// because only that knows what the classes depend on. CLASSPATH takes the place of Gradle, or of a missing project.
func classPathOf(adapter, scratch string) (entries []string, err error) {
	dir := realPath(filepath.Dir(adapter))
	module, pom := ModuleAround(dir), folderWith(dir, pomFile)
	switch isChosen := os.Getenv("CLASSPATH") != ""; {
	case module != pom && !isChosen:
		entries, err = gradleClassPath(module, dir, scratch)
	case pom != "":
		entries, err = mavenClassPath(pom, scratch)
	default:
		return expandClassPath(os.Getenv("CLASSPATH"))
	}
	if err != nil {
		return nil, fmt.Errorf("building %s: %w", module, err)
	}
	return slices.DeleteFunc(entries, func(entry string) bool { return !exists(entry) }), nil
}

func expandClassPath(list string) ([]string, error) {
	var entries []string
	for _, entry := range filepath.SplitList(list) {
		entry, err := filepath.Abs(entry)
		if err != nil {
			return nil, err
		}
		if filepath.Base(entry) != "*" {
			entries = append(entries, entry)
			continue
		}
		files, _ := os.ReadDir(filepath.Dir(entry)) // as java does, it ignores a missing folder
		for _, file := range files {
			if strings.EqualFold(filepath.Ext(file.Name()), ".jar") {
				entries = append(entries, filepath.Join(filepath.Dir(entry), file.Name()))
			}
		}
	}
	return entries, nil
}

// ModuleAround returns the nearest folder with a build of Maven or Gradle from an absolute path upward, or "".
func ModuleAround(dir string) string {
	return folderWith(realPath(dir), append([]string{pomFile, "build.gradle", "build.gradle.kts"}, gradleSettings...)...)
}

// folderWith returns the nearest folder that has one of the files, or "". It does not leave a Git repository.
func folderWith(dir string, names ...string) string {
	for above := range upward(dir) {
		if slices.ContainsFunc(names, func(name string) bool { return exists(filepath.Join(above, name)) }) {
			return above
		}
	}
	return ""
}

// upward yields a folder and those above it, within its Git repository.
func upward(from string) iter.Seq[string] {
	return func(yield func(string) bool) {
		for dir := from; yield(dir) && !exists(filepath.Join(dir, ".git")) && dir != filepath.Dir(dir); {
			dir = filepath.Dir(dir)
		}
	}
}

// realPath resolves the symbolic links of a path that exists.
func realPath(path string) string {
	if resolved, err := filepath.EvalSymlinks(path); err == nil {
		return resolved
	}
	return path
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}
