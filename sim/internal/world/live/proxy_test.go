package live

import (
	"errors"
	"io"
	"net"
	"os"
	"testing"
	"time"

	"github.com/lockchaos/simrun/chaos"
)

// proxyWorld lets faults put toxics on one proxy.
type proxyWorld struct {
	chaos.World
	*toxiProxy
}

func (w proxyWorld) AddToxic(_ string, t chaos.Toxic) (func(), string, error) {
	return w.add(t, 10, nil)
}

func TestPartitionHoldsItsDataWhileOtherFaultsComeAndGo(t *testing.T) {
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	proxies, err := openProxyServer(t.Context(), "")
	check(err)
	defer func() { check(proxies.close()) }()
	for _, mode := range []string{"hold", chaos.Retransmit} {
		listener, err := net.Listen("tcp", "127.0.0.1:0")
		check(err)
		proxy, err := proxies.open("A", listener.Addr().String())
		check(err)
		cut := func(mode string) (heal func()) {
			spec, _ := chaos.Lookup("partition")
			fault, err := spec.New(chaos.Args{Words: map[string]string{"mode": mode}})
			check(err)
			heal, err = fault.Inject(proxyWorld{toxiProxy: proxy}, "A", func(string) {})
			check(err)
			return heal
		}
		heal := cut(mode)
		client, err := net.Dial("tcp", proxy.Addr())
		check(err)
		server, err := listener.Accept()
		check(err)
		read := func(patience time.Duration) error {
			check(server.SetReadDeadline(time.Now().Add(patience)))
			_, err := io.ReadFull(server, make([]byte, 1))
			return err
		}
		_, err = client.Write([]byte{0})
		check(err)
		before := read(50 * time.Millisecond) // the partition takes the byte meanwhile
		cut("hold")()
		if after := read(50 * time.Millisecond); !errors.Is(before, os.ErrDeadlineExceeded) || !errors.Is(after, os.ErrDeadlineExceeded) {
			t.Fatalf("%s: a read gives %v, and %v after another partition", mode, before, after)
		}
		heal()
		check(errors.Join(read(time.Minute), client.Close(), server.Close(), proxy.Close(), listener.Close()))
	}
}
