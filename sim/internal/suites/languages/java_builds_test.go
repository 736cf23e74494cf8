//go:build ci

package languages

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
)

const takeJava = `package shop;
public class Take {
    public static Object take(redis.clients.jedis.Jedis client, String key, String token, long ms) {
        return client.set(key, token, redis.clients.jedis.params.SetParams.setParams().nx().px(ms));
    }
}
`

func pom(name, rest string) string {
	return "<project><modelVersion>4.0.0</modelVersion><groupId>shop</groupId><artifactId>" + name + "</artifactId><version>1</version>" +
		"<properties><maven.compiler.source>25</maven.compiler.source><maven.compiler.target>25</maven.compiler.target></properties>" + rest + "</project>"
}

func dependency(group, name, version string) string {
	return fmt.Sprintf("<dependencies><dependency><groupId>%s</groupId><artifactId>%s</artifactId><version>%s</version></dependency></dependencies>", group, name, version)
}

// In each build, the adapter is in the module app, and the lock in the module core.
var javaBuilds = []struct {
	name, sources string
	files         map[string]string
}{
	{"Maven", "core/src", map[string]string{
		"all/pom.xml":  pom("all", "<packaging>pom</packaging><modules><module>../app/</module><module>../core</module></modules>"),
		"app/pom.xml":  pom("app", dependency("shop", "core", "1")),
		"core/pom.xml": pom("core", dependency("redis.clients", "jedis", "8.0.2")+"<build><sourceDirectory>src</sourceDirectory></build>"),
	}},
	{"Gradle", "core/src/main/java", map[string]string{
		"settings.gradle":   "include 'app', 'core'",
		"gradle.properties": "org.gradle.configuration-cache=true\norg.gradle.parallel=true",
		"build.gradle":      "subprojects { apply plugin: 'java'; repositories { mavenCentral() } }\nproject(':app') { dependencies { implementation project(':core') } }",
		"core/build.gradle": "dependencies { implementation 'redis.clients:jedis:8.0.2' }",
	}},
	{"gradlew", "core/src/main/java", map[string]string{
		"settings.gradle.kts":   `include("app", "core"); dependencyResolutionManagement { repositories { mavenCentral() } }`,
		"app/build.gradle.kts":  "plugins { java }\n" + `dependencies { implementation(project(":core")) }`,
		"core/build.gradle.kts": "plugins { java }\n" + `dependencies { implementation("redis.clients:jedis:8.0.2") }`,
	}},
}

// The adapter also has a byte order mark, needs the names of its parameters, and meets a second collector.
func TestAnEditOfAJavaLockChangesTheVerdict(t *testing.T) {
	testneeds.OnlyAtNight(t)
	t.Parallel()
	need(t, ".java")
	adapter := "\ufeff" + strings.NewReplacer(
		"STATEMENT", `if (!Adapter.class.getDeclaredConstructors()[0].getParameters()[0].isNamePresent()) throw new Error("no names")`,
		"client.set(", "shop.Take.take(client, ", "SetParams.setParams().nx().px", "",
	).Replace(aroundJava)
	for _, build := range testneeds.Size(javaBuilds[:1], javaBuilds) {
		t.Run(build.name, func(t *testing.T) {
			t.Parallel()
			root, link, lock := filepath.Join(t.TempDir(), "my shop"), filepath.Join(t.TempDir(), "link"), build.sources+"/shop/Take.java"
			files := fstest.MapFS{"app/Lock.java": {Data: []byte(adapter)}, lock: {Data: []byte(takeJava)}}
			for name, text := range build.files {
				files[name] = &fstest.MapFile{Data: []byte(text)}
			}
			if err := errors.Join(os.CopyFS(root, files), os.Symlink(filepath.Join(root, "app"), link)); err != nil {
				t.Fatal(err)
			}
			path := os.Getenv("PATH")
			switch build.name {
			case "Gradle":
				path = filepath.Dir(gradle(t)) + string(os.PathListSeparator) + path
			case "gradlew":
				addWrapper(t, root)
			}
			run := func(want string, args ...string) string {
				program, _ := os.Executable() // the command reports an empty name
				cmd := exec.CommandContext(t.Context(), program, args...)
				cmd.Dir = link
				cmd.Env = append(environ(nil), "PWD="+link, "PATH="+path, "CLASSPATH=", "JAVA_TOOL_OPTIONS=-XX:+UseG1GC "+os.Getenv("JAVA_TOOL_OPTIONS"))
				printed, _ := cmd.CombinedOutput() // the text has the verdict
				if !strings.Contains(string(printed), want) {
					t.Fatalf("want %q:\n%s", want, printed)
				}
				return string(printed)
			}
			if printed := run("Other.java", "new", "Other.java"); strings.Contains(printed, "pom.xml") {
				t.Errorf("the starter adds a project:\n%s", printed)
			}
			test := []string{"sweep-tiny", "-strategy", "Lock.java", "-seed", "1", "-q", "-no-png", withoutProbe}
			run("Lock.java passes", test...)
			if err := os.WriteFile(filepath.Join(root, lock), []byte(strings.Replace(takeJava, ".nx()", "", 1)), 0o600); err != nil {
				t.Fatal(err)
			}
			run("Take.java:4", test...)
		})
	}
}

// One project has both, because each call of Maven takes seconds.
func TestAModuleWithATestJarAndCoroutinesPassesAndRepeats(t *testing.T) {
	testneeds.OnlyAtNight(t)
	t.Parallel()
	need(t, ".java")
	const dispatch = `for (var on : List.of(kotlinx.coroutines.Dispatchers.getIO(), kotlinx.coroutines.Dispatchers.getDefault()))
		kotlinx.coroutines.BuildersKt.<kotlin.Unit>runBlocking(on, (scope, next) -> kotlinx.coroutines.DelayKt.delay(5, next))`
	needs := strings.NewReplacer("</dependencies><dependencies>", "", "<version>1</version>", "<version>1</version><type>test-jar</type><scope>test</scope>").Replace(
		dependency("shop", "core", "1") + dependency("redis.clients", "jedis", "8.0.2") + dependency("org.jetbrains.kotlinx", "kotlinx-coroutines-core-jvm", "1.10.2"))
	root := t.TempDir()
	if err := os.CopyFS(root, fstest.MapFS{
		"pom.xml":                         {Data: []byte(pom("all", "<packaging>pom</packaging><modules><module>core</module><module>app</module></modules>"))},
		"core/pom.xml":                    {Data: []byte(pom("core", ""))},
		"core/src/test/java/Fixture.java": {Data: []byte("class Fixture { }")},
		"app/pom.xml":                     {Data: []byte(pom("app", needs))},
		"app/Lock.java":                   {Data: []byte(strings.Replace(aroundJava, "STATEMENT", dispatch, 1))},
	}); err != nil {
		t.Fatal(err)
	}
	repeated(t, filepath.Join(root, "app", "Lock.java"), []string{"sweep-tiny"}).wantSound(t)
}

// gradle returns the program of the Gradle that the tests use.
func gradle(t *testing.T) string {
	t.Helper()
	program, err := exec.LookPath(cmp.Or(os.Getenv("SIMRUN_GRADLE"), "gradle"))
	if err != nil {
		testneeds.Missing(t, "Gradle is missing; run export SIMRUN_GRADLE=$(.ci/gradle)")
	}
	return program
}

// addWrapper gives a project a gradlew, whose distribution is a local archive of [gradle].
func addWrapper(t *testing.T, root string) {
	t.Helper()
	program, err := filepath.EvalSymlinks(gradle(t))
	if err != nil {
		t.Fatal(err)
	}
	home, archive := filepath.Dir(filepath.Dir(program)), filepath.Join(t.TempDir(), "gradle.zip")
	for _, command := range [][]string{
		{"jar", "-c0Mf", archive, "-C", filepath.Dir(home), filepath.Base(home)},
		{program, "--no-daemon", "--project-dir", root, "wrapper", "--gradle-distribution-url", "file://" + archive},
		{"sed", "-i.old", "s/GRADLE_USER_HOME/PROJECT/", filepath.Join(root, "gradle", "wrapper", "gradle-wrapper.properties")},
	} {
		if printed, err := exec.CommandContext(t.Context(), command[0], command[1:]...).CombinedOutput(); err != nil {
			t.Fatalf("%s: %v\n%s", command[0], err, printed)
		}
	}
}

func TestAClassOfAnotherJavaRunsOrHasARemedy(t *testing.T) {
	testneeds.OnlyAtNight(t)
	t.Parallel()
	need(t, ".java")
	source := writeFile(t, "Other.java", "public class Other { public static synchronized void call() { } }")
	if printed, err := exec.CommandContext(t.Context(), "javac", source).CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, printed)
	}
	file := strings.TrimSuffix(source, "java") + "class"
	class, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	for version, want := range map[byte]string{47: "passes", 99: "set SIMRUN_JAVA"} {
		class[7] = version
		if err := os.WriteFile(file, class, 0o600); err != nil {
			t.Fatal(err)
		}
		program, _ := os.Executable() // the command reports an empty name
		jars, _ := javaClassPath()    // need has reported the error
		cmd := exec.CommandContext(t.Context(), program, "sweep-tiny", "-seed", "1", "-no-png", withoutProbe, "-strategy", statement{".java", "Other.call()", ""}.adapter(t))
		cmd.Dir, cmd.Env = t.TempDir(), append(environ(nil), "CLASSPATH="+jars+string(os.PathListSeparator)+filepath.Dir(file))
		if printed, _ := cmd.CombinedOutput(); !strings.Contains(string(printed), want) {
			t.Errorf("class version %d: want %q:\n%s", version, want, printed)
		}
	}
}
