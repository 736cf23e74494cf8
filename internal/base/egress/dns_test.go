package egress

import (
	"bytes"
	"context"
	"net"
	"testing"
)

func TestOnlyRealNamesReachTheNameServer(t *testing.T) {
	server, err := net.ListenPacket("udp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer server.Close()
	r := &net.Resolver{PreferGo: true, Dial: func(context.Context, string, string) (net.Conn, error) {
		return net.Dial("udp", server.LocalAddr().String())
	}}
	RefuseInventedNames(r)
	go func() {
		defer server.Close()
		for _, name := range []string{"FailoverClient", "redis.invalid", "shop.test"} {
			_, _ = r.LookupHost(t.Context(), name)
		}
	}()
	query := make([]byte, 512)
	if n, _, err := server.ReadFrom(query); !bytes.Contains(query, []byte("shop")) {
		t.Errorf("the first query is %q, %v", query[:n], err)
	}
}
