package live

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/Shopify/toxiproxy/v2"
	"github.com/rs/zerolog"
)

// external is a Toxiproxy that simrun did not start.
func external(t *testing.T) (*httptest.Server, *toxiproxy.ApiServer) {
	t.Helper()
	api := toxiproxy.NewServer(toxiproxy.NewMetricsContainer(nil), zerolog.Nop())
	s := httptest.NewServer(api.Routes())
	t.Cleanup(s.Close)
	return s, api
}

// fake answers as a Toxiproxy whose proxies all listen at an address.
func fake(t *testing.T, listen string) string {
	t.Helper()
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch r.Method {
		case http.MethodGet:
			_, _ = io.WriteString(w, "2.1.4")
		case http.MethodPost:
			w.WriteHeader(http.StatusCreated)
			fmt.Fprintf(w, `{"name":"x","listen":%q,"enabled":true}`, listen)
		default:
			w.WriteHeader(http.StatusNoContent)
		}
	}))
	t.Cleanup(s.Close)
	return s.Listener.Addr().String()
}

// hangingUp is the address of a listener that closes each connection at once.
func hangingUp(t *testing.T) string {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = l.Close() })
	go func() {
		for {
			c, err := l.Accept()
			if err != nil {
				return
			}
			_ = c.Close()
		}
	}()
	return l.Addr().String()
}

func TestAToxiproxyThatCannotBeUsedIsRefusedInOneLine(t *testing.T) {
	gone := httptest.NewServer(http.NotFoundHandler())
	gone.Close()
	web := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, "<html>hello") }))
	t.Cleanup(web.Close)
	none := httptest.NewServer(http.NotFoundHandler())
	t.Cleanup(none.Close)
	dead := gone.Listener.Addr().String()
	for name, tc := range map[string]struct{ addr, says string }{
		"nothing":                     {dead, "nothing answers at " + dead},
		"no address":                  {"a b", "nothing answers at a b"},
		"a page":                      {web.Listener.Addr().String(), errStranger.Error()},
		"no page":                     {none.Listener.Addr().String(), errStranger.Error()},
		"no web server":               {hangingUp(t), errStranger.Error()},
		"proxies on another machine":  {fake(t, dead), "must run on this machine"},
		"proxies that lead elsewhere": {fake(t, hangingUp(t)), "must run on this machine"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p, err := openProxyServer(t.Context(), tc.addr)
			if err == nil {
				t.Fatal(p.close(), "it was accepted")
			}
			t.Log(err)
			if !errors.Is(err, ErrToxiproxy) || !strings.Contains(err.Error(), tc.says) || strings.Contains(err.Error(), "\n") {
				t.Errorf("error %q does not say %q in one line", err, tc.says)
			}
		})
	}
}

func TestAToxiproxyGetsItsToken(t *testing.T) {
	host := toxiproxy.NewServer(toxiproxy.NewMetricsContainer(nil), zerolog.Nop())
	host.AuthToken = "the token of this test"
	s := httptest.NewServer(host.Routes())
	t.Cleanup(s.Close)
	t.Setenv(tokenVariable, "")
	if _, err := openProxyServer(t.Context(), s.Listener.Addr().String()); !errors.Is(err, errUnauthorized) {
		t.Errorf("without the token: %v, want the 401", err)
	}
	t.Setenv(tokenVariable, host.AuthToken)
	p, err := openProxyServer(t.Context(), s.Listener.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(p.failureSince(time.Now(), nil), p.close()); err != nil {
		t.Error(err)
	}
}

func TestProbingAToxiproxyCanBeCancelled(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	s, _ := external(t)
	if _, err := openProxyServer(ctx, s.Listener.Addr().String()); !errors.Is(err, context.Canceled) {
		t.Errorf("error %v, want Canceled", err)
	}
}

// An external Toxiproxy is left as it was found, and is trusted as long as it
// answers and has the run's proxies.
func TestAToxiproxyThatGoesAway(t *testing.T) {
	s, api := external(t)
	begun := time.Now()
	p, err := openProxyServer(t.Context(), s.Listener.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = p.close() }()
	if left := api.Collection.Proxies(); len(left) > 0 {
		t.Errorf("probing it left %v", left)
	}
	used := []route{openRoute(t, p)}
	if err := p.failureSince(begun, used); err != nil {
		t.Errorf("it answers, yet: %v", err)
	}
	_ = api.Collection.Clear() // as a restart does
	if err := p.failureSince(begun, used); err == nil || !strings.Contains(err.Error(), "has lost proxy simrun-") {
		t.Errorf("it lost a proxy, yet: %v", err)
	}
	p.outages.note(failure{from: begun, to: time.Now(), err: errors.New("it hung")})
	if err := p.failureSince(begun, nil); err == nil || !strings.HasPrefix(err.Error(), "the Toxiproxy at ") || !strings.HasSuffix(err.Error(), " did not answer: it hung") {
		t.Errorf("it hung for a while, yet: %v", err)
	}
	if err := p.failureSince(time.Now(), nil); err != nil {
		t.Errorf("a later run is affected: %v", err)
	}
	s.Close()
	if err := p.failureSince(time.Now(), nil); err == nil || !strings.Contains(err.Error(), "did not answer") {
		t.Errorf("it is gone, yet: %v", err)
	}
}
