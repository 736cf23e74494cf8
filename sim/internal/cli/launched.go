package cli

import (
	"crypto/rand"
	"fmt"
	"hash/crc32"
	"io"
	"os"
	"os/signal"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"github.com/lockchaos/simrun/internal/base/proc"
)

// This file has what the functions check in cmd/simrun/packages share, so that each only starts a process.

// launchCommand is their hidden command. It takes a lock and flags. A jar may be older than the program, so it must not change.
const launchCommand = "__simrun-check"

// beginLaunched ties this process to the test that has started it, and returns the arguments of an ordinary command.
// choseOut says that the test has not named its folder.
func beginLaunched(args []string) (_ []string, choseOut bool, _ error) {
	executable, err := os.Executable()
	if err != nil {
		return nil, false, err
	}
	if os.Getenv(commandEnv) == "" {
		if err := os.Setenv(commandEnv, portableCommand(executable)); err != nil {
			return nil, false, err
		}
	}
	if err := endWithInput(); err != nil {
		return nil, false, err
	}
	return launchedArguments(mapped(args, portablePath))
}

func launchedArguments(args []string) (_ []string, choseOut bool, _ error) {
	line := append([]string{"-strategy"}, args...)
	f, _, err := parseFlags(line)
	if err != nil {
		return nil, false, err
	}
	if choseOut = !f.given("out"); choseOut { // each test has one folder, however often it runs
		name := unsafeInName.ReplaceAllString(filepath.Base(f.strategy), "-")
		line = append(line, "-out", fmt.Sprintf("%s/%s-%08x", resultsDir, name, crc32.ChecksumIEEE([]byte(strings.Join(args, " ")))))
	}
	if f.given("scenario") {
		return append([]string{verbRun, "-q", "-no-png"}, line...), choseOut, nil
	}
	return append([]string{verbTest, "-q"}, line...), choseOut, nil
}

// portablePath makes an absolute path relative, because it appears in replay commands. Any other word stays.
func portablePath(word string) string {
	dir, _ := os.Getwd() // after any of these errors, Rel fails
	dir, _ = filepath.EvalSymlinks(dir)
	folder, _ := filepath.EvalSymlinks(filepath.Dir(word))
	if relative, err := filepath.Rel(dir, folder); err == nil && filepath.IsAbs(folder) && filepath.IsAbs(word) {
		return filepath.Join(relative, filepath.Base(word))
	}
	return word
}

// timeToSave is how long an abandoned test may take to write its results and remove its temporary files.
const timeToSave = 2 * time.Second

// endWithInput ends this process when its standard input closes, which also happens if the test runner is killed.
// A reaper then kills what is left, such as a compiler or an adapter that hangs while it loads.
func endWithInput() error {
	reaper, err := proc.StartReaper()
	if err != nil {
		return err
	}
	const markEnv = "SIMRUN_LAUNCH"
	mark := rand.Text()
	reaper.Process(os.Getpid(), markEnv+"="+mark)
	go func() {
		_, _ = io.Copy(io.Discard, os.Stdin) // an error ends the input too
		signal.Ignore(brokenPipe)
		if self, err := os.FindProcess(os.Getpid()); err == nil && self.Signal(syscall.SIGTERM) == nil {
			time.Sleep(timeToSave)
		}
		_ = reaper.Close() // nobody is left to read an error
		os.Exit(ExitUnknown)
	}()
	return os.Setenv(markEnv, mark)
}

// brokenPipe is SIGPIPE, which package syscall does not define on every system.
const brokenPipe = syscall.Signal(13)
