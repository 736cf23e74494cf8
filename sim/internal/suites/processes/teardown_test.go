//go:build ci && !wasip1

package processes

import (
	"bufio"
	"net"
	"os"
	"strings"
	"sync"
	"testing"
)

// countSteps returns the address of a journal, and a function that counts each step so far.
func countSteps(t *testing.T) (address string, count func(step string) int) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = l.Close() })
	var mu sync.Mutex
	var all string
	go func() {
		for conn, err := l.Accept(); err == nil; conn, err = l.Accept() {
			line, _ := bufio.NewReader(conn).ReadString('\n')
			mu.Lock()
			all += line
			mu.Unlock()
			_ = conn.Close()
		}
	}()
	return l.Addr().String(), func(step string) int {
		mu.Lock()
		defer mu.Unlock()
		return strings.Count(all, "the step is "+step+"\n")
	}
}

func TestEachSetUpIsTornDown(t *testing.T) {
	for _, c := range []struct {
		lock, scenarios string
		passes          bool
	}{
		{"fixture", tiny + " crash", true},
		{"fixture+no-ttl", "", false},                              // its failures get fresh children, and its first stage ends the others
		{"fixture+mutex-in-release", "testdata/stall.yaml", false}, // its runs never end
	} {
		t.Run(c.lock, func(t *testing.T) {
			fixtures, temp := t.TempDir(), t.TempDir()
			address, count := countSteps(t)
			o := run(t, c.lock, c.scenarios, "-test.run=^TestSubjectWithFixtures", "-simrun.out=", oneSeed, inBubble,
				fixturesEnv+"="+fixtures, journalEnv+"="+address, "TMPDIR="+temp)
			if o.passed != c.passes || strings.Contains(o.printed, "panic") {
				t.Error(o.printed)
			}
			for _, folder := range []string{fixtures, temp} {
				if left, _ := os.ReadDir(folder); len(left) > 0 {
					t.Errorf("these stay: %v", left)
				}
			}
			n := count("set-up")
			for step, want := range map[string]int{"set-up": max(n, 2), "teardown": n, "cleanup": n, "rest": 2, "later": 1} {
				if count(step) != want {
					t.Errorf("%s has run %d times, want %d", step, count(step), want)
				}
			}
		})
	}
}
