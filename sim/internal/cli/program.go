package cli

import (
	"cmp"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"runtime/debug"
	"strings"
	"sync"

	"github.com/lockchaos/simrun/internal/base/text"
)

// program returns the command that starts this program, so that a hint can be pasted:
// "simrun", "./simrun" or "go run ./cmd/simrun".
var program = sync.OnceValue(func() string {
	info, _ := debug.ReadBuildInfo()
	dir, _ := os.Getwd()
	return cmp.Or(os.Getenv(commandEnv), command(os.Args[0], info, mainFile(), dir))
})

// commandEnv lets a launcher, such as that of the npm package, name the command.
const commandEnv = "SIMRUN_COMMAND"

// portableCommand returns a command for another checkout of the user's project: the program's path if it is
// within the project and not in PATH, as in a virtual environment that is not active, and otherwise its name.
func portableCommand(executable string) string {
	name, path := filepath.Base(executable), portablePath(executable)
	if found, _ := exec.LookPath(name); portablePath(found) == path || !filepath.IsLocal(path) {
		return text.Quote(name)
	}
	return text.Quote("./" + filepath.ToSlash(path))
}

// builtByGoRun matches the paths of go run's executables: a temporary one, or one in the build cache.
var builtByGoRun = regexp.MustCompile(`/(go-build\d+/b\d+/exe|[0-9a-f]{64}-d)/[^/]+$`)

// command works out what the user typed in dir. source is the file of the main function.
func command(executable string, info *debug.BuildInfo, source, dir string) string {
	if info != nil && builtByGoRun.MatchString(filepath.ToSlash(executable)) {
		return "go run " + text.Quote(goRunTarget(info, source, dir))
	}
	name := filepath.Base(executable)
	if found, err := exec.LookPath(name); err == nil && found == executable {
		executable = name
	}
	return text.Quote(strings.TrimSuffix(executable, ".exe"))
}

func goRunTarget(info *debug.BuildInfo, source, dir string) string {
	if info.Main.Sum != "" { // a downloaded module
		return info.Path + "@" + info.Main.Version
	}
	file, err := filepath.Rel(dir, source)
	switch folder := filepath.ToSlash(filepath.Dir(file)); {
	case err != nil, info.Main.Replace != nil:
		return info.Path
	case info.Path == "command-line-arguments":
		return file
	case folder == "." || !filepath.IsLocal(folder):
		return folder
	default:
		return "./" + folder
	}
}

// mainFile returns the source file of the main function, or "" on another goroutine.
func mainFile() string {
	callers := make([]uintptr, 64)
	frames := runtime.CallersFrames(callers[:runtime.Callers(0, callers)])
	for {
		frame, more := frames.Next()
		if frame.Function == "main.main" {
			return frame.File
		}
		if !more {
			return ""
		}
	}
}
