//go:build ci

package proxy

import (
	"net"
	"strings"
	"testing"
)

func TestWhatIsNotRedisPasses(t *testing.T) {
	addr := redisServer(t).Addr()
	for name, tc := range map[string]struct{ send, want, told string }{
		"inline":       {"PING\r\nPING\r\n", "+PONG\r\n+PONG\r\n", "not Redis's protocol"},
		"monitor":      {"*1\r\n$7\r\nMONITOR\r\n", "+OK\r\n", "after monitor"},
		"reply off":    {"*3\r\n$6\r\nCLIENT\r\n$5\r\nREPLY\r\n$4\r\nSKIP\r\nPING\r\nPING\r\n", "+PONG\r\n", "after client"},
		"an empty one": {"*0\r\n*1\r\n$4\r\nPING\r\n", "+PONG\r\n", ""},
	} {
		t.Run(name, func(t *testing.T) {
			var w witness
			proxy := newTestProxy(t, "A", addr, w.options("lock"))
			conn, err := net.Dial("tcp", proxy.Addr())
			if err != nil {
				t.Fatal(err)
			}
			defer func() { _ = conn.Close() }()
			if _, err := conn.Write([]byte(tc.send)); err != nil {
				t.Fatal(err)
			}
			got := make([]byte, len(tc.want))
			for have := 0; have < len(got); {
				n, err := conn.Read(got[have:])
				if err != nil {
					t.Fatal(err)
				}
				have += n
			}
			said := w.take()
			if string(got) != tc.want || strings.Contains(said, "strange") != (tc.told != "") || !strings.Contains(said, tc.told) {
				t.Errorf("got %q, reported %q; want %q, reported %q", got, said, tc.want, tc.told)
			}
		})
	}
}
