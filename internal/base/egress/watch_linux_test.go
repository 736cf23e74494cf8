//go:build amd64 || arm64

package egress

import (
	"io"
	"net"
	"os"
	"os/exec"
	"runtime/debug"
	"testing"
	"testing/synctest"
)

// A filter lasts for the life of its process, so a child is the client.
func TestWatch(t *testing.T) {
	const serverEnv = "WATCHED_SERVER"
	if address := os.Getenv(serverEnv); address != "" {
		watchedClient(t, address)
		return
	}
	server, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer server.Close()
	child := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^TestWatch$", "-test.timeout=2m")
	child.Env = append(os.Environ(), serverEnv+"="+server.Addr().String())
	if output, err := child.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, output)
	}
	for _, want := range []string{"", get + get} {
		conn, err := server.Accept()
		if err != nil {
			t.Fatal(err)
		}
		if got, _ := io.ReadAll(conn); string(got) != want {
			t.Errorf("the server got %q, want %q", got, want)
		}
		_ = conn.Close()
	}
}

func watchedClient(t *testing.T, address string) {
	logged, log, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	writes := make(chan Write, 1000) // a signal repeats a write that waits
	if err := Watch(os.Stderr, func(w Write) {
		_, _ = log.WriteString("line") // the watcher would wait for itself, if it saw this file
		writes <- w
	}); err != nil {
		t.Fatal(err)
	}
	report, err := os.OpenFile(os.DevNull, os.O_WRONLY, 0)
	if err != nil {
		t.Fatal(err)
	}
	defer report.Close()
	debug.WriteHeapDump(report.Fd()) // like the race detector, it writes while the watcher cannot run

	dial := func() net.Conn {
		conn, err := net.Dial("tcp", address)
		if err != nil {
			t.Fatal(err)
		}
		return conn
	}
	blocked := dial()
	go func() { _, _ = io.WriteString(blocked, del) }()
	<-writes

	_ = log.Close() // the next connection must not inherit its exemption
	_, _ = io.ReadAll(logged)
	defer logged.Close()
	shared := dial()
	_, _ = io.WriteString(shared, get)
	synctest.Test(t, func(*testing.T) { _, _ = io.WriteString(shared, get) })
	for len(writes) > 0 {
		if !(<-writes).IsOfBackgroundClient() {
			return
		}
	}
	t.Error("the run's write to a background client's connection was missed")
}
