//go:build ci

package live

import (
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/Shopify/toxiproxy/v2"
	"github.com/redis/go-redis/v9"
	"github.com/rs/zerolog"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/redis/redisserver"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/strategy"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
)

// A run whose Toxiproxy went away proves nothing about the lock.
func TestARunWithoutItsToxiproxyIsInsufficientEvidence(t *testing.T) {
	t.Parallel()
	var away atomic.Bool
	api := toxiproxy.NewServer(toxiproxy.NewMetricsContainer(nil), zerolog.Nop())
	routes := api.Routes()
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if away.Load() && r.Method == http.MethodGet {
			w.WriteHeader(http.StatusServiceUnavailable)
			return
		}
		routes.ServeHTTP(w, r)
	}))
	defer s.Close()
	session, err := Open(t.Context(), Options{Scale: 100, Toxiproxy: s.Listener.Addr().String()})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = session.Close() }()
	if about := session.Setup().Toxiproxy; !strings.HasSuffix(about, " at "+s.Listener.Addr().String()) {
		t.Errorf("Toxiproxy %q", about)
	}
	away.Store(true)
	scenario, err := scenarios.Load("expiry")
	if err != nil {
		t.Fatal(err)
	}
	strategy, _ := strategy.Lookup("token")
	out, err := session.Run(t.Context(), engine.Job{Scenario: scenario, Strategy: strategy, Seed: 1})
	if err != nil {
		t.Fatal(err)
	}
	i := slices.IndexFunc(out.Report.Findings, func(f check.Finding) bool { return f.Class == check.Unwatched })
	if i < 0 || !strings.HasPrefix(out.Report.Findings[i].Detail, "the Toxiproxy at ") {
		t.Errorf("findings %+v, want one that reports it", out.Report.Findings)
	}
	if len(out.Report.Violations) > 0 {
		t.Errorf("violations %+v of a run that proves nothing", out.Report.Violations)
	}
}

// prefixed is a server with other keys beside the run's.
type prefixed struct{ redisserver.Server }

func (prefixed) Prefix() string { return "simrun:1:" }

// The keys and channels that a lock leaves beside its key contain that in braces.
func TestLeftoversUnderAPrefix(t *testing.T) {
	t.Parallel() // it waits for the subscription to end
	s, err := redisserver.Open(t.Context(), redisserver.Miniredis, redisserver.Options{})
	if err != nil {
		t.Fatal(err)
	}
	rdb := redis.NewClient(s.Options())
	w := &world{servers: []*server{{redis: prefixed{s}, admin: rdb}}, key: "simrun:1:lock:item"}
	w.Stage = engine.NewStage[*client](t.Context(), engine.Job{Scenario: &scenarios.Scenario{}, Record: true}, history.Header{}, 1)
	defer func() { _, _ = rdb.Close(), s.Close() }()
	heard := rdb.Subscribe(t.Context(), "channel:{simrun:1:lock:item}", "simrun:2:lock:item")
	defer heard.Close()
	for range 2 {
		if _, err := heard.Receive(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
	if err := rdb.Set(t.Context(), "{simrun:1:lock:item}:queue", "x", 0).Err(); err != nil {
		t.Fatal(err)
	}
	w.reportLeftovers(t.Context())
	var got []string
	for _, e := range w.Outcome().Events {
		got = append(got, e.Text)
	}
	want := []string{"subscription to channel:{simrun:1:lock:item} is still there", "key {simrun:1:lock:item}:queue is left without expiry"}
	if !slices.Equal(got, want) {
		t.Errorf("leftovers %q, want %q", got, want)
	}
}
