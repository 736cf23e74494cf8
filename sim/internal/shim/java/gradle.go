package java

import (
	"bytes"
	"cmp"
	_ "embed"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

var gradleSettings = []string{"settings.gradle", "settings.gradle.kts"}

//go:embed classpath.gradle
var initScript []byte

// gradleClassPath compiles the module that contains dir, and the modules that it needs. It also leaves ASM in
// scratch, if the project's repositories have it.
func gradleClassPath(module, dir, scratch string) ([]string, error) {
	root, script := cmp.Or(folderWith(module, gradleSettings...), module), filepath.Join(scratch, "classpath.gradle")
	if err := os.WriteFile(script, initScript, 0o600); err != nil {
		return nil, err
	}
	// A build often works only with the version of its wrapper. A checkout may have lost that script's mode.
	cmd := exec.Command("gradle")
	if wrapper := folderWith(root, "gradlew"); wrapper != "" {
		cmd = exec.Command("bash", filepath.Join(wrapper, "gradlew"))
	} else if cmd.Err != nil {
		return nil, errors.New("the project has no gradlew, and gradle is not in PATH; install Gradle, or set CLASSPATH")
	}
	cmd.Args = append(cmd.Args, "--quiet", "--init-script", script, "simrunClassPath",
		"--no-daemon", "-Pkotlin.compiler.execution.strategy=in-process", // nothing may outlive the test
		"--no-configure-on-demand", "-Dorg.gradle.configuration-cache=false", "-Dorg.gradle.unsafe.configuration-cache=false",
		"-Psimrun.folder="+dir, "-Psimrun.out="+scratch, "-Psimrun.asm="+asmReleases[0].artifact())
	cmd.Dir, cmd.Env = root, append(os.Environ(), "JAVA_TOOL_OPTIONS="+quickStart+" "+os.Getenv("JAVA_TOOL_OPTIONS"))
	if output, err := cmd.CombinedOutput(); err != nil {
		return nil, errors.New(cmp.Or(gradleError(output), err.Error()))
	}
	entries, err := os.ReadFile(filepath.Join(scratch, "dependencies"))
	return strings.Split(string(entries), "\n"), err
}

// gradleError returns the cause of a failed build, or "".
func gradleError(output []byte) string {
	cause := cmp.Or(
		firstGroup(`(?m)^(.*\.java:\d+: error: .*|e: .*)`, output),
		firstGroup(`(?s)What went wrong:(.*?)(?:\n\n|Searched in)`, output),
		firstGroup(`(?m)^((?:Exception|Error|ERROR)\b.*)`, output),
	)
	cause = fmt.Sprintf("%.400s", strings.TrimRight(strings.Join(strings.Fields(cause), " "), ".:"))
	switch {
	case wrongJDK.Match(output):
		return cause + setJavaHome
	case bytes.Contains(output, []byte("org.gradle.wrapper.")):
		return cause + "; gradlew cannot get its Gradle, so make ./gradlew --version work, or set CLASSPATH"
	}
	return cause
}
