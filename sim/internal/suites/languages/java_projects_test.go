//go:build ci

package languages

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
)

var javaExample = filepath.Join(examples, "java")

func java() string { return cmp.Or(os.Getenv("SIMRUN_JAVA"), "java") }

// Most adapters get one of these as CLASSPATH, because Maven takes seconds each time.
var (
	javaClassPath      = sync.OnceValues(func() (string, error) { return buildWithMaven(javaExample) })
	librariesClassPath = sync.OnceValues(func() (string, error) { return buildWithMaven(javaLibraries) })
)

// librariesFolder is the name of a folder whose adapters get [librariesClassPath].
const librariesFolder = "with-libraries"

func buildWithMaven(project string) (classPath string, err error) {
	if _, err := exec.LookPath(java()); err != nil {
		return "", err
	}
	target := filepath.Join(project, "target")
	output := filepath.Join(target, "classpath")
	cmd := exec.Command("mvn", "--batch-mode", "--quiet", "compile",
		"org.apache.maven.plugins:maven-dependency-plugin:3.9.0:build-classpath", "-Dmdep.outputFile="+output)
	cmd.Dir, cmd.Env = project, append(os.Environ(), "MAVEN_OPTS=-XX:TieredStopAtLevel=1 -XX:+UseSerialGC "+os.Getenv("MAVEN_OPTS"))
	if printed, err := cmd.CombinedOutput(); err != nil {
		return "", fmt.Errorf("%w %s", err, printed)
	}
	jars, err := os.ReadFile(output)
	return filepath.Join(target, "classes") + string(os.PathListSeparator) + string(jars), err
}

func missingForJava() string {
	if _, err := javaClassPath(); err != nil {
		return fmt.Sprintf("a JDK, Maven or the Redis clients of examples/testing/java are missing (%v)", err)
	}
	return ""
}

// javaEnviron returns the variables for a call of simrun with these arguments.
func javaEnviron(args []string) []string {
	for _, arg := range args {
		if filepath.Ext(arg) == ".java" {
			classPath, _ := javaClassPath() // need has reported the error
			if filepath.Base(filepath.Dir(arg)) == librariesFolder {
				classPath, _ = librariesClassPath() // and withJavaLibraries this one
			}
			return []string{"CLASSPATH=" + classPath}
		}
	}
	return nil
}

// besideExamples copies the example's adapters and the Java files of testdata into an adapter's folder, where javac finds them.
func besideExamples(t *testing.T, adapter string) string {
	t.Helper()
	sound, _ := filepath.Glob(filepath.Join(javaExample, "Sound*.java")) // the patterns are valid
	others, _ := filepath.Glob(filepath.Join(testdata, "java", "*.java"))
	for _, file := range slices.Concat(sound, others, []string{filepath.Join(javaExample, "PlainRedisson.java")}) {
		text, err := os.ReadFile(file)
		if err := errors.Join(err, os.WriteFile(filepath.Join(filepath.Dir(adapter), filepath.Base(file)), text, 0o600)); err != nil {
			t.Fatal(err)
		}
	}
	return adapter
}

// copyOf returns a copy of such a file, outside the Maven project.
func copyOf(t *testing.T, name string) string {
	t.Helper()
	return besideExamples(t, filepath.Join(t.TempDir(), name))
}

// previousVersions are the clients' last releases before their current major versions.
var previousVersions = map[string]string{
	"jedis": "7.5.3", "redisson": "3.52.0", "lettuce": "6.6.0.RELEASE", "spring-data-redis": "3.5.13",
}

// onPreviousVersions is like [copyOf], but in a Maven project that has [previousVersions].
func onPreviousVersions(t *testing.T, name string) string {
	t.Helper()
	adapter := copyOf(t, name)
	dir := filepath.Dir(adapter)
	pom, err := os.ReadFile(filepath.Join(javaExample, "pom.xml"))
	for client, version := range previousVersions {
		property := "<" + client + ".version>"
		if !strings.Contains(string(pom), property) {
			t.Fatalf("pom.xml lacks %s: %v", property, err)
		}
		pom = regexp.MustCompile(property+"[^<]*").ReplaceAll(pom, []byte(property+version))
	}
	sources := os.DirFS(filepath.Join(javaExample, "src"))
	if err := errors.Join(os.CopyFS(filepath.Join(dir, "src"), sources), os.WriteFile(filepath.Join(dir, "pom.xml"), pom, 0o600)); err != nil {
		t.Fatal(err)
	}
	return adapter
}

// repeated runs scenarios in one JVM, so that the first run is in a fresh one and each repeat in a warm one.
func repeated(t *testing.T, adapter string, scenarios []string) outcome {
	t.Helper()
	got := simrun(t, adapter, scenarios, "-seeds", "1", "-procs", "1", newInterpreter, "-check-determinism", "100")
	got.wantApplied(t)
	if d := got.Determinism; d == nil || d.Runs != len(scenarios) || d.Differ > 0 {
		t.Errorf("the repeats are %+v, want %d runs and no difference:\n%s", d, len(scenarios), got.printed)
	}
	return got
}

var javaClients = []string{"SoundRedisson.java", "SoundJedis.java", "SoundSpring.java"}

// On a push, the Spring Boot example stands for Spring, and the other tests try Jedis.
func TestJavaClientsPassAndRepeat(t *testing.T) {
	testneeds.OnlyAtNight(t)
	t.Parallel()
	forEach(t, testneeds.Size(javaClients[:1], testneeds.Sample(t, len(javaClients), javaClients)), func(t *testing.T, name string) {
		repeated(t, copyOf(t, name), testneeds.Size(mixed[:1], mixed)).wantSound(t)
	})
}

func TestPreviousJavaClientsPassAndRepeat(t *testing.T) {
	testneeds.TakesMinutes(t)
	t.Parallel()
	forEach(t, testneeds.Sample(t, len(javaClients), javaClients), func(t *testing.T, name string) {
		repeated(t, onPreviousVersions(t, name), mixed).wantSound(t)
	})
}

// simrun finds the class path through Maven. The work outlasts the lease, so only @Scheduled keeps the lock.
func TestSpringBootRunsUnedited(t *testing.T) {
	testneeds.OnlyAtNight(t)
	t.Parallel()
	need(t, ".java")
	long := writeFile(t, "long.yaml", "name: long\nsummary: Long work.\nclients: 2\nsections: 1\nlease: 3s\nthink: 0s\nwork: 5s\n")
	got := repeated(t, filepath.Join(examples, "spring-boot", "Lock.java"), []string{long})
	if got.wantSound(t); got.Scenarios[0].Strategies[0].Sections != 2 {
		t.Errorf("want two critical sections:\n%s", got.printed)
	}
}

func TestJavaWithoutASMAndMavenSaysWhatToInstall(t *testing.T) {
	testneeds.OnlyAtNight(t)
	t.Parallel()
	need(t, ".java")
	program, err := os.Executable()
	jdk, missing := exec.LookPath(java())
	if err := errors.Join(err, missing); err != nil {
		t.Fatal(err)
	}
	empty := t.TempDir()
	cmd := exec.CommandContext(t.Context(), program, "expiry", "-strategy", writeFile(t, "Lock.java", "class Lock { }\n"))
	cmd.Dir, cmd.Env = empty, []string{asSimrun + "=1", "SIMRUN_JAVA=" + jdk, "PATH=" + empty, "HOME=" + empty}
	output, _ := cmd.CombinedOutput() // the exit code tells
	printed := string(output)
	if code := cmd.ProcessState.ExitCode(); code != exitUsage || !strings.Contains(printed, "install Maven, or add asm-") || strings.Count(printed, "\n") != 1 {
		t.Errorf("exit code %d, want one line that names Maven and ASM:\n%s", code, printed)
	}
}
