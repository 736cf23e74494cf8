package processes

import (
	"net"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/lockchaos/simrun/reports/results"
)

// silentServer fails the test if it gets a byte.
func silentServer(t *testing.T, network, address string) string {
	l, err := net.Listen(network, address)
	if err != nil {
		t.Fatal(err)
	}
	var serving sync.WaitGroup
	serving.Go(func() {
		for conn, err := l.Accept(); err == nil; conn, err = l.Accept() {
			serving.Go(func() {
				got := make([]byte, 64)
				if n, _ := conn.Read(got); n > 0 {
					t.Errorf("the real server got %q", got[:n])
				}
				_ = conn.Close()
			})
		}
	})
	t.Cleanup(func() { _ = l.Close(); serving.Wait() })
	return l.Addr().String()
}

func TestARealRedisGetsNothing(t *testing.T) {
	for _, c := range []struct{ lock, scenario, network string }{
		{"fixed-address", tiny, "tcp"},
		{"second-client", tiny, "tcp"},
		{"second-client", tiny, "unix"},
		{"tls-client", tiny, "tcp"},
		{"early-connection", tiny, "tcp"},
		{"client-after-error", "failed-acquire", "tcp"},
	} {
		t.Run(c.lock, func(t *testing.T) {
			places := map[string]string{"tcp": "127.0.0.1:0", "unix": filepath.Join(t.TempDir(), "s")}
			address := silentServer(t, c.network, places[c.network])
			o := run(t, c.lock, c.scenario, oneSeed, serverEnv+"="+address)
			if o.Verdict != results.Unknown || len(o.failing()) > 0 || !strings.Contains(o.printed, "real Redis at "+address) {
				t.Error(o.printed)
			}
		})
	}
}

func TestAClientOfTheUsualPortGetsTheSimulatedRedis(t *testing.T) {
	const address = "127.0.63.79:6379" // a developer's own Redis seldom listens here
	l, err := net.Listen("tcp", address)
	if err != nil {
		t.Skip(err)
	}
	_ = l.Close()
	if o := run(t, "fixed-address", tiny, oneSeed, serverEnv+"="+silentServer(t, "tcp", address)); !o.passed || !strings.Contains(o.printed, address) {
		t.Error(o.printed)
	}
}

func TestAnotherRealServiceWorksAndIsNamed(t *testing.T) {
	server := httptest.NewServer(http.NotFoundHandler())
	defer server.Close()
	address := server.Listener.Addr().String()
	if o := run(t, "web-service", tiny, oneSeed, serverEnv+"="+address); !o.passed || strings.Count(o.printed, address) != 1 {
		t.Error(o.printed)
	}
}
