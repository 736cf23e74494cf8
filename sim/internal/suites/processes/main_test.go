//go:build ci

package processes

import (
	"log"
	"net"
	"os"
	"runtime"
	"testing"
	"time"
)

// startUpEnv chooses what the start-up code of TestSubject does.
const startUpEnv = "SUBJECT_START_UP"

func init() {
	setUp("init")
	if os.Getenv(startUpEnv) == "goroutine" {
		go time.Sleep(1000 * time.Hour)
	}
}

func TestMain(m *testing.M) {
	if os.Getenv(startUpEnv) == "TestMain returns" && runtime.GOOS == "wasip1" {
		return
	}
	setUp("TestMain")
	defer flushWorker()
	defer setUpFixtures()()
	m.Run()
}

// setUp starts a server and connects to it, which only the native test can.
func setUp(place string) {
	fail := map[string]func(...any){place + " exits": log.Fatal, place + " panics": log.Panic}[os.Getenv(startUpEnv)]
	if fail == nil {
		return
	}
	server, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		fail(err)
	}
	defer server.Close()
	conn, err := net.Dial("tcp", server.Addr().String())
	if err != nil {
		fail(err)
	}
	conn.Close()
}
