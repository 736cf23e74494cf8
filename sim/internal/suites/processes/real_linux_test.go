//go:build ci

package processes

import (
	"bytes"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/sim/internal/suites/contract"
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

// silentReceiver is silentServer for datagrams.
func silentReceiver(t *testing.T) string {
	conn, err := net.ListenPacket("udp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		defer conn.Close()
		const last = "the test is over"
		_, _ = conn.WriteTo([]byte(last), conn.LocalAddr())
		got := make([]byte, 64)
		if n, _, err := conn.ReadFrom(got); string(got[:n]) != last {
			t.Errorf("the real server got %q, %v", got[:n], err)
		}
	})
	return conn.LocalAddr().String()
}

// runWithoutSeccomp is run on a system such as gVisor.
func runWithoutSeccomp(t *testing.T, lock, scenarios string, settings ...string) outcome {
	t.Helper()
	contract.WithoutSystemCall(t, unix.SYS_SECCOMP)
	return run(t, lock, scenarios, settings...)
}

type runFunc = func(t *testing.T, lock, scenarios string, settings ...string) outcome

// underEachGuard runs a test of the bubble with seccomp, and at night with hooks, which need a build of their own.
func underEachGuard(t *testing.T, test func(*testing.T, runFunc)) {
	t.Run("seccomp", func(t *testing.T) { test(t, run) })
	t.Run("hooks", func(t *testing.T) {
		testneeds.OnlyAtNight(t)
		test(t, runWithoutSeccomp)
	})
}

func TestARealServerGetsNothing(t *testing.T) {
	cases := []struct{ lock, scenario, network string }{
		{"web-service", tiny, "tcp"},
		{"fixed-address", tiny, "tcp"},
		{"second-client", tiny, "unix"},
		{"tls-client", tiny, "tcp"},
		{"early-connection", tiny, "tcp"},
		{"client-after-error", tiny, "tcp"},
		{"upload", tiny, "tcp"},
		{"datagram", tiny, "udp"},
		{"eight-bytes", tiny, "udp"},
		{"datagram-without-dial", tiny, "udp"},
		{"worker-awaited", tiny, "tcp"},
		{"worker-awaited-in-run", tiny, "tcp"},
	}
	underEachGuard(t, func(t *testing.T, run runFunc) {
		for i, c := range cases {
			t.Run(c.lock, func(t *testing.T) {
				if i > 0 { // the first fills the build cache, which takes minutes with hooks
					t.Parallel()
				}
				address := silentReceiver(t)
				if c.network != "udp" {
					address = silentServer(t, c.network, map[string]string{"tcp": "127.0.0.1:0", "unix": filepath.Join(t.TempDir(), "s")}[c.network])
				}
				o := run(t, c.lock, c.scenario, oneSeed, serverEnv+"="+address)
				namesAll := regexp.MustCompile(regexp.QuoteMeta(address) + ` \(\w*locks_test.go:\d+\).*AllowServers`).MatchString(o.printed)
				if o.Verdict != results.Unknown || len(o.failing()) > 0 || !namesAll {
					t.Error(o.printed)
				}
			})
		}
	})
}

func TestAClientOfTheUsualPortGetsTheSimulatedRedis(t *testing.T) {
	testneeds.OnlyAtNight(t)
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

func TestAnAllowedServerWorksAndIsNamed(t *testing.T) {
	underEachGuard(t, func(t *testing.T, run runFunc) {
		var requests atomic.Int64
		server := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { requests.Add(1) }))
		defer server.Close()
		address := server.Listener.Addr().String()
		allowed := allowedEnv + "=" + strings.Replace(address, "127.0.0.1", "shop.test", 1)
		o := run(t, "web-service", tiny, append(byName(t, address), oneSeed, inBubble, allowed)...)
		if !o.passed || requests.Load() == 0 || strings.Count(o.printed, address) != 1 {
			t.Error(o.printed)
		}
		if page, err := os.ReadFile(filepath.Join(o.dir, "report.html")); !bytes.Contains(page, []byte(address)) {
			t.Errorf("the page lacks the warning (%v)", err)
		}
	})
}

func TestContractOfRealFilesInTheBubble(t *testing.T) {
	underEachGuard(t, func(t *testing.T, run runFunc) {
		for _, name := range []string{"refused", "allowed", "harmless", "no-landlock"} { // the last keeps Landlock away
			c := contract.FileCases[name]
			var ways []string
			for _, way := range c.GoWays(true) {
				ways = append(ways, way.Name)
			}
			root := c.Prepare(t, len(ways))
			o := run(t, "", "", "-test.run=^TestSubjectWithEachWay$", "-simrun.out=", inBubble, oneSeed, fileCaseEnv+"="+name, filesEnv+"="+root)
			c.Check(t, root, ways)
			refusals := regexp.MustCompile(`unknown, .*_test.go:\d+\)`).FindAllString(o.printed, -1)
			if o.passed != (c.Want == results.Pass) || !o.passed && len(refusals) != len(ways) {
				t.Errorf("%s: want %s, with the line of each refusal once:\n%s", name, c.Want, o.printed)
			}
		}
	})
}

func TestAnIdleHTTPConnectionNamesItsSetting(t *testing.T) {
	testneeds.OnlyAtNight(t)
	if o := run(t, "kept-alive", tiny, oneSeed); o.Verdict != results.Unknown || !strings.Contains(o.printed, "DisableKeepAlives") || strings.Contains(o.printed, "starts over") {
		t.Error(o.printed)
	}
}

func TestAWriteThatOnlyTheSweepProvokesIsUnknown(t *testing.T) {
	testneeds.OnlyAtNight(t)
	if o := run(t, "client-after-busy", tiny+" sweep", oneSeed, serverEnv+"="+silentServer(t, "tcp", "127.0.0.1:0")); o.Verdict != results.Unknown || o.cell(t).Verdict != results.Pass {
		t.Error(o.printed)
	}
}

func TestAllowingOneServerAllowsNoOther(t *testing.T) {
	if o := run(t, "web-service", tiny, oneSeed, serverEnv+"="+silentServer(t, "tcp", "127.0.0.1:0"), allowedEnv+"="+silentServer(t, "tcp", "127.0.0.1:0")); o.Verdict != results.Unknown {
		t.Error(o.printed)
	}
}

func TestWhatHarmsNoServerPasses(t *testing.T) {
	underEachGuard(t, func(t *testing.T, run runFunc) {
		for _, lock := range []string{"lookup", "own-server", "worker", "batch", "new-log"} {
			t.Run(lock, func(t *testing.T) {
				t.Parallel()
				if o := run(t, lock, tiny, append(byName(t, silentServer(t, "tcp", "127.0.0.1:0")), oneSeed, inBubble, filesEnv+"="+t.TempDir())...); !o.passed {
					t.Error(o.printed)
				}
			})
		}
	})
}

func TestAWorkerOfTheSetUpHidesNoOtherVerdict(t *testing.T) {
	testneeds.OnlyAtNight(t)
	server := serverEnv + "=" + silentServer(t, "tcp", "127.0.0.1:0")
	for _, worker := range []string{"worker", "worker-that-exits"} {
		run(t, worker+"+no-ttl", "crash", oneSeed, server).want(t, "no-expiry")
	}
	if o := run(t, "worker+mutex-in-release", "testdata/stall.yaml", oneSeed, server); !o.passed || !strings.Contains(o.printed, "starts over") {
		t.Errorf("the lock does not get its processes:\n%s", o.printed)
	}
}

func TestWithoutAnyGuardNothingRuns(t *testing.T) {
	const withoutGo = "PATH="
	o := runWithoutSeccomp(t, "web-service", tiny, oneSeed, withoutGo, serverEnv+"="+silentServer(t, "tcp", "127.0.0.1:0"))
	if o.Verdict != results.Unknown || o.cell(t).Sections > 0 || !strings.Contains(o.printed, "Strategy.Unguarded") {
		t.Error(o.printed)
	}
	if o := runWithoutSeccomp(t, "own-server", tiny, oneSeed, withoutGo, unguardedEnv+"=1"); !o.passed {
		t.Error(o.printed)
	}
}

func TestUnguardedSwitchesOffNoGuardThatWorks(t *testing.T) {
	if o := run(t, "web-service", tiny, oneSeed, unguardedEnv+"=1", serverEnv+"="+silentServer(t, "tcp", "127.0.0.1:0")); o.Verdict != results.Unknown {
		t.Error(o.printed)
	}
}

func TestARealRedisGetsNothingByName(t *testing.T) {
	address := silentServer(t, "tcp", "127.0.0.1:0")
	o := run(t, "second-client", tiny, append(byName(t, address), oneSeed)...)
	if o.Verdict != results.Unknown || !strings.Contains(o.printed, address+" (reallocks_test.go:") {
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
