package contract

import (
	"net"
	"os"
	"path/filepath"
	"sync"
	"testing"
)

// SilentServer fails the test if it gets a byte. It returns its address.
func SilentServer(t *testing.T, network, address string) string {
	t.Helper()
	l, err := net.Listen(network, address)
	if err != nil {
		t.Fatal(err)
	}
	var serving sync.WaitGroup
	serving.Go(func() {
		for conn, err := l.Accept(); err == nil; conn, err = l.Accept() {
			serving.Go(func() { wantNothing(t, conn) })
		}
	})
	t.Cleanup(func() { _ = l.Close(); serving.Wait() })
	return l.Addr().String()
}

func wantNothing(t *testing.T, conn net.Conn) {
	got := make([]byte, 64)
	if n, _ := conn.Read(got); n > 0 {
		t.Errorf("the real %s server got %q", conn.LocalAddr().Network(), got[:n])
	}
	_ = conn.Close()
}

// SilentServers starts such servers on 127.0.0.1. It returns the ports for TCP and UDP, and the path of a Unix socket.
func SilentServers(t *testing.T) (tcp, udp, unix string) {
	t.Helper()
	datagrams, err := net.ListenUDP("udp", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		t.Fatal(err)
	}
	var serving sync.WaitGroup
	serving.Go(func() { wantNothing(t, datagrams) })
	t.Cleanup(func() { _ = datagrams.Close(); serving.Wait() })
	dir, err := os.MkdirTemp("", "") // the name of a test's own folder may be too long for a socket
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	_, tcp, _ = net.SplitHostPort(SilentServer(t, "tcp", "127.0.0.1:0"))
	_, udp, _ = net.SplitHostPort(datagrams.LocalAddr().String())
	return tcp, udp, SilentServer(t, "unix", filepath.Join(dir, "s"))
}
