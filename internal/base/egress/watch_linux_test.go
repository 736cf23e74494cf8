//go:build amd64 || arm64

package egress

import (
	"io"
	"net"
	"os"
	"os/exec"
	"runtime/debug"
	"sync/atomic"
	"testing"
	"testing/synctest"
)

const allowed, held = "allowed write", "held write"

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
	for _, want := range []string{"", allowed} {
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
	if err := Watch(os.Stderr, nil, func(w Write) {
		_, _ = log.WriteString("line") // the watcher would wait for itself, if it saw this file
		if w.File.Path == os.DevNull {
			w.Resume(true)
		} else {
			writes <- w
		}
	}); err != nil {
		t.Fatal(err)
	}
	report, err := os.OpenFile(os.DevNull, os.O_WRONLY|os.O_APPEND, 0)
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
	go func() { _, _ = io.WriteString(blocked, held) }()
	if w := <-writes; w.Server.String() != address || w.IsOwnServer || w.Writer().Bubble != "" || len(w.Writer().Frames) == 0 {
		t.Errorf("the write is %+v, by %s", w, w.Writer().Text)
	}

	_ = log.Close() // the next connection must not inherit its exemption
	_, _ = io.ReadAll(logged)
	defer logged.Close()
	shared := dial()
	var isAllowed atomic.Bool
	go func() {
		for w := range writes {
			if w.Writer().Bubble != "" {
				w.Resume(isAllowed.Load())
			}
		}
	}()
	synctest.Test(t, func(t *testing.T) {
		if _, err := io.WriteString(shared, held); err == nil {
			t.Error("a refused write succeeds")
		}
		isAllowed.Store(true)
		_, _ = io.WriteString(shared, allowed)
	})
}
