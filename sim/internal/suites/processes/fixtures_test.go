//go:build ci

package processes

import (
	"fmt"
	"net"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/sim/simtest"
)

// fixturesEnv names a folder in which each process of the subject makes a fixture, and all share another. The
// subject logs its steps at the server in journalEnv.
const fixturesEnv, journalEnv = "SUBJECT_FIXTURES", "SUBJECT_JOURNAL"

func sharedFixture() string { return filepath.Join(os.Getenv(fixturesEnv), "shared") }

func journal(step string) {
	dialAnd("tcp", os.Getenv(journalEnv), func(conn net.Conn) {
		_, _ = fmt.Fprintln(conn, "the step is", step)
		_, _ = conn.Read(make([]byte, 1)) // until it is noted
	})
}

func setUpFixtures() (tearDown func()) {
	if os.Getenv(fixturesEnv) == "" || runtime.GOOS == "wasip1" {
		return func() {}
	}
	own, _ := os.MkdirTemp(os.Getenv(fixturesEnv), "own")
	_ = os.MkdirAll(sharedFixture(), 0o700)
	journal("set-up")
	return func() {
		journal("teardown")
		_, _ = os.RemoveAll(own), os.RemoveAll(sharedFixture())
	}
}

func needSharedFixture() {
	if _, err := os.Stat(sharedFixture()); err != nil {
		panic(err)
	}
}

func init() { changes["fixture"] = always(needSharedFixture) }

// TestSubjectWithFixtures is a user's test in a subtest.
func TestSubjectWithFixtures(t *testing.T) {
	if os.Getenv(fixturesEnv) == "" {
		t.Skip("the other tests start this one")
	}
	t.Cleanup(func() { journal("cleanup") })
	t.Run("lock", func(t *testing.T) {
		s := subject(os.Getenv(lockEnv))
		s.AllowFiles, s.AllowServers = []string{os.Getenv(fixturesEnv)}, []string{os.Getenv(journalEnv)}
		simtest.Test(t, s, strings.Fields(os.Getenv(scenariosEnv))...)
		journal("rest")
	})
	journal("rest")
}

// TestSubjectWithFixturesLater is the user's next test.
func TestSubjectWithFixturesLater(t *testing.T) {
	if os.Getenv(fixturesEnv) == "" {
		t.Skip("the other tests start this one")
	}
	needSharedFixture()
	journal("later")
}
