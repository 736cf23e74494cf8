//go:build ci

package measure

import (
	"net"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/sim/internal/strategy"
)

// The lock sends-once sends to this server in the first run in which it can create guarantee/sent in this folder.
const serverEnv, folderEnv = "SUBJECT_SERVER", "SUBJECT_FOLDER"

func init() {
	s, _ := strategy.Lookup("token")
	build := strategy.ConstructorOf(s)
	s.Name, s.Like, s.Lease, s.MaxWork, s.Accept = "sends-once", "token", 10*time.Second, 2*time.Second, resentTry
	s.AllowFiles = filepath.SplitList(os.Getenv(folderEnv))
	s.New = func(e strategy.Env) (lock.Locker, error) {
		if os.Mkdir(filepath.Join(os.Getenv(folderEnv), "guarantee", "sent"), 0o700) == nil {
			conn, err := net.Dial("udp", os.Getenv(serverEnv))
			if err != nil {
				return nil, err
			}
			_, _ = conn.Write([]byte("metrics")) // the guard ends the run here
			_ = conn.Close()
		}
		return build(e)
	}
	strategy.Register(s)
}

// A lock may flush its metrics now and then, so the replay of a run need not meet the guard again.
func TestARefusalThatNoReplayRepeatsIsUnknown(t *testing.T) {
	server, err := net.ListenPacket("udp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer server.Close()
	folder := t.TempDir()
	t.Setenv(serverEnv, server.LocalAddr().String())
	t.Setenv(folderEnv, folder)
	g, f := passed(t, "sends-once")
	if err := os.Mkdir(filepath.Join(folder, "guarantee"), 0o700); err != nil {
		t.Fatal(err)
	}
	g.Options.Dir = t.TempDir()
	r, err := withGuarantee(t.Context(), g, f)
	if err != nil || r.Verdict != results.Unknown || len(r.Guarantees) > 0 {
		t.Errorf("got the verdict %s and %d guarantees, want unknown and none: %v", r.Verdict, len(r.Guarantees), err)
	}
}
