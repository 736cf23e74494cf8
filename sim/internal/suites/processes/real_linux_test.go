package processes

import (
	"bytes"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/alicebob/miniredis/v2"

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
	o := run(t, "web-service", tiny, append(byName(t, address), oneSeed, inBubble)...)
	if !o.passed || strings.Count(o.printed, address) != 1 {
		t.Error(o.printed)
	}
	if page, err := os.ReadFile(filepath.Join(o.dir, "report.html")); !bytes.Contains(page, []byte(address)) {
		t.Errorf("the page lacks the warning (%v)", err)
	}
}

func TestARealRedisGetsNothingByName(t *testing.T) {
	address := silentServer(t, "tcp", "127.0.0.1:0")
	o := run(t, "second-client", tiny, append(byName(t, address), oneSeed)...)
	if o.Verdict != results.Unknown || !strings.Contains(o.printed, address+" (reallocks_test.go:") {
		t.Error(o.printed)
	}
}

func TestAClientOfTheSetUpFailsNoLock(t *testing.T) {
	server := miniredis.RunT(t)
	if o := run(t, "background-client", tiny, oneSeed, inBubble, serverEnv+"="+server.Addr()); !o.passed || len(o.Warnings) != 1 {
		t.Error(o.printed)
	}
}

// byName starts a name server, and returns the settings by which the subject finds an address of 127.0.0.1 there.
func byName(t *testing.T, address string) []string {
	server, err := net.ListenPacket("udp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = server.Close() })
	go func() {
		const header, oneAnswer, loopback = 12, "\x85\x80\x00\x01\x00\x01\x00\x00\x00\x00", "\xc0\x0c\x00\x01\x00\x01\x00\x00\x00\x3c\x00\x04\x7f\x00\x00\x01"
		query := make([]byte, 512)
		for _, from, err := server.ReadFrom(query); err == nil; _, from, err = server.ReadFrom(query) {
			question := query[header : header+bytes.IndexByte(query[header:], 0)+5] // a name, a type and a class
			_, _ = server.WriteTo(slices.Concat(query[:2], []byte(oneAnswer), question, []byte(loopback)), from)
		}
	}()
	return []string{serverEnv + "=" + strings.Replace(address, "127.0.0.1", "shop.test", 1), nameServerEnv + "=" + server.LocalAddr().String()}
}
