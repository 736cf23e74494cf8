//go:build ci

package cli

import (
	"bufio"
	"bytes"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/reports"
	"github.com/lockchaos/simrun/reports/results"
)

// Ctrl-C in the middle of a long run, or the hangup of its terminal, keeps what is
// done, marks it, and exits as unknown.
func TestInterrupt(t *testing.T) {
	t.Parallel()
	for _, s := range testneeds.Size([]os.Signal{os.Interrupt}, []os.Signal{os.Interrupt, syscall.SIGTERM, syscall.SIGHUP}) {
		t.Run(s.String(), func(t *testing.T) {
			checkInterrupted(t, nil, func(p *os.Process) error { return p.Signal(s) })
		})
	}
}

// timeout(1) sends its signal twice. This sends it until the process has exited.
func TestRepeatedSIGTERMLosesNothing(t *testing.T) {
	t.Parallel()
	checkInterrupted(t, nil, func(p *os.Process) error {
		go func() {
			for p.Signal(syscall.SIGTERM) == nil {
				time.Sleep(time.Millisecond)
			}
		}()
		return nil
	})
}

var someRunsDone = regexp.MustCompile(`^[1-9]\d* %`)

// checkInterrupted starts a long run, interrupts it, and checks what it leaves.
func checkInterrupted(t *testing.T, attr *syscall.SysProcAttr, interrupt func(*os.Process) error) {
	t.Helper()
	// Under nohup, a child ignores hangups unless its parent handles them.
	if signal.Ignored(syscall.SIGHUP) {
		signal.Notify(make(chan os.Signal, 1), syscall.SIGHUP)
	}
	exe, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	dir := filepath.Join(t.TempDir(), "r")
	cmd := &exec.Cmd{Path: exe, Args: []string{"simrun", "-scenario", "expiry", "-strategy", "naive,fenced", "-seeds", "1000", "-procs", "1", "-out", dir}, SysProcAttr: attr}
	var stdout bytes.Buffer
	cmd.Stdout = &stdout
	progress, err := cmd.StderrPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	lines := bufio.NewScanner(progress)
	t.Cleanup(func() { _ = cmd.Process.Kill() })
	for !someRunsDone.MatchString(lines.Text()) {
		if !lines.Scan() {
			t.Fatal("the run ended without a line of progress")
		}
	}
	if err := interrupt(cmd.Process); err != nil {
		t.Fatal(err)
	}
	for lines.Scan() {
		if !someRunsDone.MatchString(lines.Text()) {
			t.Errorf("standard error says %q", lines.Text())
		}
	}
	_ = cmd.Wait()
	if code := cmd.ProcessState.ExitCode(); code != ExitUnknown {
		t.Errorf("exit code is %d", code)
	}
	if !strings.Contains(stdout.String(), "interrupted") {
		t.Errorf("the table does not say so:\n%s", stdout.String())
	}
	r, err := reports.Read(dir)
	if err != nil {
		t.Fatal(err)
	}
	naive := r.Scenarios[0].Strategies[0]
	if !r.Interrupted || r.Verdict != results.Unknown || naive.Runs == 0 || naive.Runs == 1000 || len(naive.Findings) != 0 {
		t.Errorf("interrupted %t, %s, %d runs, findings %+v", r.Interrupted, r.Verdict, naive.Runs, naive.Findings)
	}
	if naive.UnknownReason != "not all seeds ran" {
		t.Errorf("reason is %q", naive.UnknownReason)
	}
}
