//go:build ci

package main

import (
	"bytes"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"
)

// family are the processes that inherited a folder for temporary files, by identifier.
func family(tmp string) map[int]string {
	found := map[int]string{}
	all, _ := filepath.Glob("/proc/[0-9]*")
	for _, dir := range all {
		// What cannot be read is not ours, or has just ended.
		environ, _ := os.ReadFile(filepath.Join(dir, "environ"))
		if !bytes.Contains(append([]byte{0}, environ...), []byte("\x00TMPDIR="+tmp+"\x00")) {
			continue
		}
		line, _ := os.ReadFile(filepath.Join(dir, "cmdline"))
		if pid, err := strconv.Atoi(filepath.Base(dir)); err == nil {
			found[pid] = string(bytes.ReplaceAll(line, []byte{0}, []byte{' '}))
		}
	}
	return found
}

// peak is the largest memory of a family at one time, in bytes, until stop is called. Each
// process counts with the most that it has had.
func peak(t *testing.T, tmp string) (stop func() int64) {
	t.Helper()
	done, result := make(chan struct{}), make(chan int64)
	go func() {
		most := int64(0)
		tick := time.NewTicker(50 * time.Millisecond)
		defer tick.Stop()
		for {
			select {
			case <-done:
				result <- most
				return
			case <-tick.C:
			}
			sum := int64(0)
			for pid := range family(tmp) {
				sum += highWater(pid)
			}
			most = max(most, sum)
		}
	}()
	return func() int64 { close(done); return <-result }
}

// highWater is the most that a process has had in memory, in bytes.
func highWater(pid int) int64 {
	status, _ := os.ReadFile(filepath.Join("/proc", strconv.Itoa(pid), "status"))
	_, rest, _ := strings.Cut(string(status), "VmHWM:")
	kilobytes, _, _ := strings.Cut(strings.TrimSpace(rest), " ")
	n, _ := strconv.ParseInt(kilobytes, 10, 64)
	return n << 10
}

// waitForAll waits for the end of a family, which no process may long outlive.
func waitForAll(t *testing.T, tmp string) {
	t.Helper()
	for begun := time.Now(); len(family(tmp)) > 0; time.Sleep(20 * time.Millisecond) {
		if time.Since(begun) > time.Minute {
			t.Fatalf("these live on: %v", family(tmp))
		}
	}
}
