package live

import (
	"strings"
	"testing"

	"github.com/redis/go-redis/v9"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/redis/proxy"
	"github.com/lockchaos/simrun/internal/redis/redisserver"
)

// openRoute returns a route through a Toxiproxy to a server that hangs up.
func openRoute(t *testing.T, p *proxyServer) route {
	t.Helper()
	upstream := hangingUp(t)
	tap, err := proxy.New("A", func() string { return upstream }, proxy.Options{Strange: func(error) {}})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = tap.Close() })
	made, err := p.open("A", tap.Addr())
	if err != nil {
		t.Fatal(err)
	}
	return route{made, tap}
}

func TestARouteThatSomebodyElseHasChangedIsInDoubt(t *testing.T) {
	t.Parallel()
	for want, disturb := range map[string]func(*proxyServer, route) error{
		"":                    func(*proxyServer, route) error { return nil },
		"gone before its end": func(p *proxyServer, _ route) error { return p.api.ResetState() },
		"stopped serving":     func(_ *proxyServer, r route) error { return r.proxy.p.Disable() },
	} {
		server, _ := external(t)
		p, err := openProxyServer(t.Context(), server.Listener.Addr().String())
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = p.close() })
		r := openRoute(t, p)
		remove, _, err := r.proxy.add(chaos.Toxic{Type: "latency", Stream: "downstream", Toxicity: 1}, 1)
		if err == nil {
			err = disturb(p, r)
		}
		if err != nil {
			t.Fatal(err)
		}
		remove()
		if err := r.err(); (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
		_ = r.proxy.Close()
	}
}

func TestAJumpIsInDoubtIfTheLockReadsARealClock(t *testing.T) {
	t.Parallel()
	testneeds.RedisServer(t)
	const readsTime, other = "return redis.call('TIME')", "return 1"
	for name, tt := range map[string]struct {
		server, ran, noted string // noted is empty for a script that only the server knows
		jumps, want        bool
	}{
		"a real clock":           {redisserver.RedisServer, readsTime, readsTime, true, true},
		"an unknown script":      {redisserver.RedisServer, readsTime, "", true, true},
		"another unknown one":    {redisserver.RedisServer, other, "", true, false},
		"only a neighbour reads": {redisserver.RedisServer, readsTime, other, true, false},
		"no jump":                {redisserver.RedisServer, readsTime, readsTime, false, false},
		"a clock that can move":  {redisserver.Miniredis, readsTime, readsTime, true, false},
	} {
		server, err := redisserver.Open(t.Context(), tt.server, redisserver.Options{})
		if err != nil {
			t.Fatal(err)
		}
		rdb := redis.NewClient(server.Options())
		if err := rdb.Eval(t.Context(), tt.ran, nil).Err(); err != nil {
			t.Error(err)
		}
		var w timeWatch
		w.note(history.Event{Kind: history.Command, Detail: "evalsha", Text: tt.noted})
		w.hasJumped.Store(tt.jumps)
		if err := w.err(server); (err != nil) != tt.want {
			t.Errorf("%s: got %v", name, err)
		}
		_, _ = rdb.Close(), server.Close()
	}
}
