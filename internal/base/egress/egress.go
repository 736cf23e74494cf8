// Package egress holds back what this process's Go code is about to do outside of the process: a write to a server,
// a change of a file, and the start of a program.
//
// It watches writes instead of dials, because a connection may be older than the watch. On Linux a seccomp filter
// shows them. Elsewhere the program must be compiled with [Hooks]. It guards against accidents, not against hostile code.
package egress

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"sync"

	"github.com/lockchaos/simrun/internal/base/realfiles"
	"github.com/lockchaos/simrun/internal/base/stack"
)

// Write is something that has not happened yet. One of Server, File and StartsProgram is set.
type Write struct {
	Server      Address
	IsOwnServer bool // this process listens at Server
	File        realfiles.Change

	StartsProgram bool // that fails even if it is allowed

	// Writer returns the goroutine that waits, or the zero value. It may take a dump of all goroutines.
	Writer func() stack.Goroutine
	// Resume ends the wait. Unless the write is allowed, it fails. Any goroutine may call it, once.
	Resume func(isAllowed bool)
}

// IsLookup reports whether the write asks a name server.
func (w Write) IsLookup() bool {
	const dnsPort = 53
	inResolver := func(f stack.Frame) bool { return f.Func == "net.(*Resolver).exchange" }
	return w.Server.IP.Port() == dnsPort || w.Server.IP.IsValid() && slices.ContainsFunc(w.Writer().Frames, inResolver)
}

// Start calls before for each [Write], for the rest of this process's life. before must not wait, and may write only
// to exempt. logs are the paths of the open files that still take lines; see [OpenLogs].
func Start(exempt *os.File, logs []string, before func(Write)) error {
	if setHooks(before) {
		return nil
	}
	return Watch(exempt, logs, before)
}

// checkArg is the hidden argument that makes a program try [Start] and exit.
const checkArg = "__simrun-guard"

func init() {
	if !slices.Equal(os.Args[min(1, len(os.Args)):], []string{checkArg}) {
		return
	}
	if err := Start(os.Stderr, nil, func(w Write) { w.Resume(true) }); err != nil {
		fmt.Print(err)
		os.Exit(1)
	}
	os.Exit(0)
}

// Check returns why [Start] would fail in this program, or nil. A watch has no end, so another process tries it.
var Check = sync.OnceValue(func() error {
	program, err := os.Executable()
	if err != nil {
		return fmt.Errorf("finding this program to start it again: %w", err)
	}
	cmd := exec.Command(program, checkArg)
	cmd.Env = append(os.Environ(), "GORACE=atexit_sleep_ms=0")
	output, err := cmd.Output()
	if why := strings.TrimSpace(string(output)); err != nil && why != "" {
		return errors.New(why)
	}
	return err
})
