//go:build ci

package lock_test

import (
	"crypto/tls"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
)

// managedServer plays a managed Redis in front of a real one: it speaks TLS, and accepts the request
// for maintenance messages. It delivers a client's connection each time that the client subscribes.
func managedServer(t *testing.T, backend string) (*redis.Options, <-chan net.Conn) {
	certificates := httptest.NewTLSServer(nil)
	certificates.Close()
	listener, err := tls.Listen("tcp", "127.0.0.1:0", certificates.TLS)
	must(t, err)
	t.Cleanup(func() { _ = listener.Close() })
	subscribers := make(chan net.Conn, 100)
	go func() {
		for client, err := listener.Accept(); err == nil; client, err = listener.Accept() {
			go relay(client, backend, subscribers)
		}
	}()
	trust := certificates.Client().Transport.(*http.Transport).TLSClientConfig
	return &redis.Options{Addr: listener.Addr().String(), TLSConfig: trust}, subscribers
}

func relay(client net.Conn, backend string, subscribers chan<- net.Conn) {
	defer func() { _ = client.Close() }()
	server, err := net.Dial("tcp", backend)
	if err != nil {
		return
	}
	defer func() { _ = server.Close() }()
	go func() { _, _ = io.Copy(client, server) }()
	buffer := make([]byte, 1<<16)
	for n, err := client.Read(buffer); err == nil; n, err = client.Read(buffer) {
		command := string(buffer[:n])
		switch {
		case strings.Contains(command, "\nmaint_notifications\r"):
			command = "SELECT 0\r\n" // which is answered with OK
		case strings.Contains(command, "\nsubscribe\r"):
			subscribers <- client
		}
		_, _ = io.WriteString(server, command)
	}
}

// After MOVING, go-redis subscribes again by itself, since its TLS dialer ignores contexts.
func TestMaintenanceOverTLS(t *testing.T) {
	ctx, admin, w := t.Context(), startServer(t, testneeds.RedisServer(t)), &world{t: t}
	options, subscribers := managedServer(t, admin.Options().Addr)
	moving := fmt.Sprintf(">4\r\n+MOVING\r\n:1\r\n:15\r\n+%s\r\n", options.Addr)
	rdb := redis.NewClient(options)
	defer func() { _ = rdb.Close() }()
	held := w.acquire(longLock(t, "fenced", admin, key))
	next := begin(ctx, longLock(t, "fenced", rdb, key))
	eventually(t, "the waiter listens", func() bool { return hasListener(ctx, admin, key) })
	_, err := io.WriteString(<-subscribers, moving)
	must(t, err)
	eventually(t, "the waiter subscribes again", func() bool { return len(subscribers) > 0 })
	w.release(held)
	w.wantEntry(next, time.Minute)
}
