//go:build linux

package main

import (
	"cmp"
	"errors"
	"fmt"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"syscall"
	"time"

	"github.com/lockchaos/simrun/internal/base/tally"
)

// The steps that the meter notes, besides those of package tally.
const (
	compiled = "compiled" // with the CPU seconds of one tool
	linked   = "linked"   // with the program's flavour, if it has go-redis
	tested   = "tested"   // with the CPU seconds of a test binary, which include its builds
)

// runTool runs a compiler, a linker or another tool of the go command.
func runTool(command []string) (code int, err error) {
	if i := slices.Index(command, "-importcfg"); i > 0 && filepath.Base(command[0]) == "link" {
		flavour, err := flavourOf(command[i+1])
		if err != nil {
			return 0, err
		}
		tally.Note(linked, flavour)
	}
	// The tools are faster if they seldom collect garbage. The tests must not inherit that setting.
	code, cpu, err := runWithOrphans(command, "GOGC=400")
	tally.Note(compiled, cpu.Seconds())
	return code, err
}

var (
	goRedisArchive = regexp.MustCompile(`(?m)^packagefile github\.com/redis/go-redis/v9=(.*)$`)
	buildID        = regexp.MustCompile(`build id "([^"]+)"`)
)

// flavourOf returns the build ID of go-redis in a linker's list of packages, or "". Each system, overlay or flag that
// compiles the dependencies again gives another ID.
func flavourOf(importcfg string) (string, error) {
	packages, err := os.ReadFile(importcfg)
	path := goRedisArchive.FindSubmatch(packages)
	if path == nil {
		return "", err
	}
	archive, err := os.Open(string(path[1]))
	if err != nil {
		return "", err
	}
	defer archive.Close()
	header := make([]byte, 1024)
	_, err = archive.Read(header)
	id := buildID.FindSubmatch(header)
	if id == nil {
		return "", cmp.Or(err, fmt.Errorf("%s has no build ID", path[1]))
	}
	return string(id[1]), nil
}

// runTest runs a test binary in its package's folder, and gives it a file for its own notes.
func runTest(command []string) (code int, err error) {
	folder, err := os.Getwd()
	if err != nil {
		return 0, err
	}
	if err := os.Setenv(tally.Env, filepath.Join(filepath.Dir(os.Getenv(tally.Env)), url.PathEscape(folder))); err != nil {
		return 0, err
	}
	code, cpu, err := runWithOrphans(command)
	tally.Note(tested, cpu.Seconds())
	return code, err
}

// runWithOrphans returns a command's exit code, and its CPU time with that of all its descendants. It adopts those
// that outlive their parents, as interpreters do, because no other process would count them.
func runWithOrphans(command []string, env ...string) (code int, cpu time.Duration, err error) {
	const setChildSubreaper = 36 // PR_SET_CHILD_SUBREAPER; x/sys would have to be compiled before the meter
	if _, _, errno := syscall.RawSyscall(syscall.SYS_PRCTL, setChildSubreaper, 1, 0); errno != 0 {
		return 0, 0, errno
	}
	cmd := exec.Command(command[0], command[1:]...)
	cmd.Stdin, cmd.Stdout, cmd.Stderr, cmd.Env = os.Stdin, os.Stdout, os.Stderr, append(os.Environ(), env...)
	if err := cmd.Start(); err != nil {
		return 0, 0, err
	}
	for {
		var status syscall.WaitStatus
		var usage syscall.Rusage
		pid, err := syscall.Wait4(-1, &status, 0, &usage)
		if err != nil && !errors.Is(err, syscall.EINTR) {
			return 0, 0, err
		}
		cpu += time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
		if pid == cmd.Process.Pid && status.Signaled() {
			return 0, cpu, fmt.Errorf("%s: %v", command[0], status.Signal())
		} else if pid == cmd.Process.Pid {
			return status.ExitStatus(), cpu, nil
		}
	}
}
