package live

import (
	"strings"
	"testing"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/redis/proxy"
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
		remove, _, err := r.proxy.add(chaos.Toxic{Type: "latency", Stream: "downstream", Toxicity: 1}, 1, nil)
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
