package live

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"os"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/Shopify/toxiproxy/v2"
	toxiclient "github.com/Shopify/toxiproxy/v2/client"
	"github.com/rs/zerolog"
	"github.com/rs/zerolog/log"

	"github.com/lockchaos/simrun/internal/base/proc"
)

// proxyServer is a Toxiproxy, used through its HTTP API only.
type proxyServer struct {
	api     *toxiclient.Client
	addr    string
	server  *http.Server         // nil if it is external
	host    *toxiproxy.ApiServer // likewise
	outages *monitor             // nil if it is embedded
	version string               // as reported; empty if it is embedded
	serial  atomic.Int64
	mark    int64 // distinguishes our proxies from others
}

// openProxyServer uses the Toxiproxy at addr. If addr is empty, it starts one in this process.
func openProxyServer(ctx context.Context, addr string) (*proxyServer, error) {
	p := &proxyServer{addr: addr, mark: time.Now().UnixNano()}
	if addr == "" {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			return nil, fmt.Errorf("%w: %w", ErrToxiproxy, err)
		}
		silenceToxiproxyLog()
		p.host = toxiproxy.NewServer(toxiproxy.NewMetricsContainer(nil), zerolog.Nop())
		p.addr = l.Addr().String()
		p.api = toxiclient.NewClient(p.addr)
		p.server = &http.Server{Handler: p.host.Routes()}
		go func() { _ = p.server.Serve(l) }() // ends with close
		return p, nil
	}
	p.api = toxiclient.NewClient(addr)
	p.api.AuthToken = os.Getenv(tokenVariable)
	var err error
	if p.version, err = probeVersion(ctx, addr, p.api.AuthToken); err != nil {
		return nil, err
	}
	if err := checkRoute(ctx, addr, func(upstream string) (*toxiProxy, error) { return p.open("trial", upstream) }); err != nil {
		return nil, err
	}
	p.outages = startMonitor(monitorInterval, func(ctx context.Context, m *monitor, _, asked time.Time) {
		if _, err := get(ctx, addr, "/version", p.api.AuthToken, monitorTimeout); err != nil && ctx.Err() == nil {
			m.note(failure{from: asked, to: time.Now(), err: err})
		}
	})
	return p, nil
}

// silenceToxiproxyLog silences the global logger, which the bandwidth toxic uses. No lock runs in
// this process, so no lock's log is lost.
var silenceToxiproxyLog = sync.OnceFunc(func() { log.Logger = zerolog.Nop() })

// description is its version and where it runs.
func (p *proxyServer) description() string {
	if p.server != nil {
		return proc.ModuleVersion("github.com/Shopify/toxiproxy/v2") + ", embedded"
	}
	return p.version + " at " + p.addr
}

func (p *proxyServer) close() error {
	if p.server == nil {
		p.outages.close()
		return nil
	}
	return p.server.Close()
}

// failureSince fails if an external Toxiproxy has not answered since begun, or has not kept a route as it was asked to.
func (p *proxyServer) failureSince(begun time.Time, used []route) error {
	if p.outages == nil {
		return nil
	}
	err := p.outages.longest(begun, time.Now(), 0).err
	var body []byte
	if err == nil {
		body, err = get(context.Background(), p.addr, "/proxies", p.api.AuthToken, monitorTimeout)
	}
	there := map[string]json.RawMessage{}
	if err == nil {
		err = json.Unmarshal(body, &there)
	}
	if err != nil {
		return fmt.Errorf("the Toxiproxy at %s did not answer: %w", p.addr, err)
	}
	for _, r := range used {
		if _, ok := there[r.proxy.p.Name]; !ok {
			return fmt.Errorf("the Toxiproxy at %s has lost proxy %s: was it restarted?", p.addr, r.proxy.p.Name)
		}
		if err := r.err(); err != nil {
			return fmt.Errorf("at the Toxiproxy at %s, %w", p.addr, err)
		}
	}
	return nil
}

// open makes a proxy from a free port to upstream.
func (p *proxyServer) open(client, upstream string) (*toxiProxy, error) {
	name := fmt.Sprintf("simrun-%d-%d-%s", p.mark, p.serial.Add(1), client)
	made, err := p.api.CreateProxy(name, "127.0.0.1:0", upstream)
	if err != nil {
		return nil, fmt.Errorf("%w: proxy for client %s: %w", ErrToxiproxy, client, err)
	}
	return &toxiProxy{p: made, host: p.host}, nil
}

// ErrToxiproxy: the given Toxiproxy cannot be used.
var ErrToxiproxy = errors.New("toxiproxy cannot be used")

// tokenVariable has the token of an external Toxiproxy, which reads the same variable.
const tokenVariable = "TOXIPROXY_AUTH_TOKEN" //nolint:gosec // only its name

var (
	errStranger     = errors.New("what answers is no Toxiproxy")
	errUnauthorized = errors.New("it answers 401 Unauthorized; set " + tokenVariable + " to its token")
)

const (
	probeTimeout    = 3 * time.Second        // for each step of the first check of an external Toxiproxy
	monitorInterval = 500 * time.Millisecond // between the later checks
	monitorTimeout  = 2 * time.Second        // for each later check
	maxAnswer       = 16 << 20               // more than a busy Toxiproxy's list of proxies
)

// get queries the API at addr directly: the toxiproxy client's fixed timeout
// (30 s) is too long for a probe.
func get(ctx context.Context, addr, path, token string, timeout time.Duration) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	if !strings.Contains(addr, "://") {
		addr = "http://" + addr
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, addr+path, nil)
	if err != nil {
		return nil, err
	}
	if token != "" {
		request.Header.Set("Authorization", "Bearer "+token)
	}
	answer, err := http.DefaultClient.Do(request)
	if err != nil {
		return nil, err
	}
	defer func() { _ = answer.Body.Close() }() // it was read, or is not needed
	if answer.StatusCode == http.StatusUnauthorized {
		return nil, errUnauthorized
	}
	if answer.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("%w: %s", errStranger, answer.Status)
	}
	return io.ReadAll(io.LimitReader(answer.Body, maxAnswer))
}

// plainVersion is how a Toxiproxy before 2.5 reports its version.
var plainVersion = regexp.MustCompile(`^v?\d+\.\d+[\w.+-]*$`)

// probeVersion returns the version of the Toxiproxy at addr, or why there is none.
func probeVersion(ctx context.Context, addr, token string) (string, error) {
	body, err := get(ctx, addr, "/version", token, probeTimeout)
	var answer struct{ Version string }
	plain := strings.TrimSpace(string(body))
	switch {
	case ctx.Err() != nil:
		return "", ctx.Err()
	case err != nil && unanswered(err):
		return "", fmt.Errorf("%w: nothing answers at %s; is it running?", ErrToxiproxy, addr)
	case errors.Is(err, errUnauthorized):
		return "", fmt.Errorf("%w at %s: %w", ErrToxiproxy, addr, err)
	case err != nil:
	case plainVersion.MatchString(plain):
		return plain, nil
	case json.Unmarshal(body, &answer) == nil && answer.Version != "":
		return answer.Version, nil
	}
	return "", fmt.Errorf("%w: %w at %s; is that the port of its API?", ErrToxiproxy, errStranger, addr)
}

// unanswered reports whether err means that no server answered at all.
func unanswered(err error) bool {
	var dial *net.OpError
	var address *url.Error
	return errors.As(err, &dial) && dial.Op == "dial" || errors.As(err, &address) && address.Op == "parse" ||
		errors.Is(err, context.DeadlineExceeded)
}

// checkRoute checks that the Toxiproxy at addr can reach this process. It makes a proxy
// with open and sends a request through it.
func checkRoute(ctx context.Context, addr string, open func(upstream string) (*toxiProxy, error)) error {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return fmt.Errorf("%w: %w", ErrToxiproxy, err)
	}
	sign := fmt.Sprintf("simrun %d", time.Now().UnixNano())
	s := &http.Server{Handler: http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, sign) })}
	go func() { _ = s.Serve(l) }() // ends with Close
	defer func() { _ = s.Close() }()
	p, err := open(l.Addr().String())
	if err != nil {
		return err
	}
	body, err := get(ctx, p.Addr(), "/", "", probeTimeout)
	if err == nil && string(body) != sign {
		err = errors.New("a request through it did not arrive")
	}
	if closed := p.Close(); err == nil {
		return closed
	}
	if ctx.Err() != nil {
		return ctx.Err()
	}
	return fmt.Errorf("%w: a proxy made at %s does not lead back here: its proxies listen on 127.0.0.1, so it must run on this machine: %w",
		ErrToxiproxy, addr, err)
}
