package shim

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"testing"
)

// A thread with a filter of its own would keep a child from guarding the next Go lock.
func TestAnOfflineStartLeavesNoThreadWithItsFilter(t *testing.T) {
	want := filtersOf("/proc/self")
	for range 100 { // the runtime chooses the thread, and only some starts get the main one
		cmd := exec.CommandContext(t.Context(), "/bin/sh", "-c", "")
		offline, err := startOffline(cmd)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = cmd.Wait() })
		if !offline {
			t.Skip("this system has no seccomp")
		}
		threads, _ := filepath.Glob("/proc/self/task/*") // the pattern is valid
		for _, thread := range threads {
			if got := filtersOf(thread); got != "" && got != want {
				t.Fatalf("%s has %q, want %q", thread, got, want)
			}
		}
	}
}

var seccompLines = regexp.MustCompile(`(Seccomp.*\n)+`)

// filtersOf describes the seccomp filters of a thread. It returns "" if the thread has ended.
func filtersOf(thread string) string {
	status, _ := os.ReadFile(thread + "/status")
	return string(seccompLines.Find(status))
}
