// Package java prepares the JVM in which a Java lock runs. It compiles the shim, whose source is in the folder
// simrun, finds the project's class path, and compiles the adapter.
package java

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
)

// flags make the JVM deterministic and small. The shim's classes say what the properties are for.
var flags = strings.Fields(`
	-XX:+IgnoreUnrecognizedVMOptions -XX:+UnlockExperimentalVMOptions -XX:hashCode=2 -XX:-VMContinuations
	-XX:ActiveProcessorCount=2 -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:-UsePerfData -XX:-OmitStackTraceInFastThrow
	-XX:+ExitOnOutOfMemoryError -XX:SoftRefLRUPolicyMSPerMB=10 -Xss512k -Xms128m -Xmx640m
	--add-exports=java.base/jdk.internal.misc=ALL-UNNAMED
	-Djava.nio.channels.spi.SelectorProvider=simrun.Channels -Djdk.net.hosts.file=/dev/null -Djava.awt.headless=true
	-Djava.util.logging.config.file=/dev/null -Djava.util.concurrent.ForkJoinPool.common.parallelism=2
	-Dio.netty.transport.noNative=true -Dio.netty.allocator.type=unpooled -Dio.netty.noPreferDirect=true
	-Dio.netty.leakDetection.level=disabled -Dio.netty.recycler.maxCapacityPerThread=0 -Dio.netty.jfr.enabled=false
	-Dio.netty.machineId=02:00:00:00:00:01 -Dio.netty.processId=1 -Dio.lettuce.core.jfr=false`)

// oldest is the oldest release of Java that runs the shim.
const oldest = 25

// jdk is the folder with the programs of a JDK.
type jdk struct {
	bin     string
	version string // as its file "release" has it
	major   int
}

// findJDK returns the JDK of the program java.
func findJDK(java string) (jdk, error) {
	resolved, err := filepath.EvalSymlinks(java)
	if err != nil {
		return jdk{}, err
	}
	home := filepath.Dir(filepath.Dir(resolved))
	release, err := os.ReadFile(filepath.Join(home, "release"))
	if err != nil { // the program may be the script of a version manager
		settings, _ := exec.Command(java, "-XshowSettings:properties", "-version").CombinedOutput()
		home = firstGroup(`java\.home = (.*)`, settings)
		release, _ = os.ReadFile(filepath.Join(home, "release"))
	}
	j := jdk{bin: filepath.Join(home, "bin"), version: firstGroup(`JAVA_VERSION="(.*)"`, release)}
	j.major, _ = strconv.Atoi(firstGroup(`^(\d+)`, []byte(j.version)))
	if _, err := os.Stat(filepath.Join(j.bin, "javac")); err != nil || j.major < oldest {
		return j, fmt.Errorf("%s is not part of a JDK %d or later; install one, or set SIMRUN_JAVA to its program java", java, oldest)
	}
	if newest := asmReleases[0].newestJava; j.major > newest {
		return j, fmt.Errorf("simrun cannot read the classes of JDK %d; set SIMRUN_JAVA to the program java of a JDK %d to %d", j.major, oldest, newest)
	}
	return j, nil
}

func firstGroup(pattern string, text []byte) string {
	if m := regexp.MustCompile(pattern).FindSubmatch(text); m != nil {
		return string(m[1])
	}
	return ""
}

var collector = regexp.MustCompile(`-XX:\+Use\w+GC\b`)

// Command is [exec.Command] for a program of the JDK. It drops the environment's choice of a collector, because a JVM
// with two does not start.
func Command(program string, args ...string) *exec.Cmd {
	cmd := exec.Command(program, args...)
	cmd.Env = os.Environ()
	for _, name := range []string{"JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS"} {
		if options := os.Getenv(name); options != "" {
			cmd.Env = append(cmd.Env, name+"="+collector.ReplaceAllString(options, ""))
		}
	}
	return cmd
}

// compileAdapter compiles a copy of the adapter if it has a byte order mark, which javac refuses.
func (j jdk) compileAdapter(adapter, classes, classPath string) error {
	source, err := os.ReadFile(adapter)
	if err != nil {
		return err
	}
	file := adapter
	if plain, hasMark := bytes.CutPrefix(source, []byte("\ufeff")); hasMark {
		file = filepath.Join(filepath.Dir(classes), filepath.Base(adapter))
		if err := os.WriteFile(file, plain, 0o600); err != nil {
			return err
		}
	}
	if err := j.compile(classes, append(sourceFlags(adapter), "-cp", classPath, file)...); err != nil {
		return errors.New(strings.Replace(err.Error(), file, adapter, 1))
	}
	return nil
}

// compile runs javac. Its error has the first mistake, with its line.
func (j jdk) compile(classes string, args ...string) error {
	quick := []string{"-J-XX:TieredStopAtLevel=1", "-J-XX:+UseSerialGC", "-J-Duser.language=en"}
	cmd := Command(filepath.Join(j.bin, "javac"), append(append(quick, "-g", "-parameters", "-nowarn", "-proc:none", "-encoding", "UTF-8", "-d", classes), args...)...)
	output, err := cmd.CombinedOutput()
	if err == nil {
		return nil
	}
	mistake := firstGroup(`(?m)^(.*error: .*)`, output)
	if mistake == "" {
		return fmt.Errorf("javac failed: %w: %.300s", err, output)
	}
	if dir, err := os.Getwd(); err == nil {
		mistake = strings.TrimPrefix(mistake, dir+string(filepath.Separator))
	}
	if symbol := firstGroup(`symbol: +(.*)`, output); strings.HasSuffix(mistake, "cannot find symbol") {
		mistake += " " + symbol
	}
	if version := firstGroup(`(class file has wrong version.*)`, output); version != "" {
		mistake += ": " + version
	}
	if strings.HasSuffix(mistake, "does not exist") {
		mistake += "; put the adapter into a Maven or Gradle module that has it and unset CLASSPATH, or add it to CLASSPATH"
	}
	return errors.New(strings.Replace(mistake, "error: ", "", 1))
}

// Prepare compiles an adapter into the empty folder scratch. It returns the arguments with which the program
// java runs that adapter in the shim.
func Prepare(java, adapter, scratch string) (args []string, err error) {
	j, err := findJDK(java)
	if err != nil {
		return nil, err
	}
	project, asm, err := dependenciesOf(j, adapter, scratch)
	if err != nil {
		return nil, err
	}
	shim, err := buildShim(j, asm)
	if err != nil {
		return nil, err
	}
	classes, entries := filepath.Join(scratch, "classes"), filepath.Join(scratch, "classpath")
	search := joinPath(append([]string{shim.hooks}, project...)...)
	if err := j.compileAdapter(adapter, classes, search); err != nil {
		return nil, err
	}
	if err := os.WriteFile(entries, []byte(strings.Join(append([]string{classes}, project...), "\n")), 0o600); err != nil {
		return nil, err
	}
	// The JDK's own classes call the hooks, so those are on the boot class path. The project never sees ASM.
	return append(flags[:len(flags):len(flags)], "-Xbootclasspath/a:"+shim.hooks, "-javaagent:"+shim.agent, "-cp", asm, "simrun.Link", entries), nil
}

func joinPath(entries ...string) string { return strings.Join(entries, string(filepath.ListSeparator)) }

// cacheDir returns the folder in which simrun keeps what it has fetched or built for Java.
func cacheDir() (string, error) {
	base, err := os.UserCacheDir()
	if err != nil {
		return "", fmt.Errorf("%w; Java locks need a cache, so set XDG_CACHE_HOME", err)
	}
	dir := filepath.Join(base, "simrun", "java")
	return dir, os.MkdirAll(dir, 0o700)
}

// discard removes a temporary folder. A failure only leaves it in the cache.
func discard(dir string) { _ = os.RemoveAll(dir) }
