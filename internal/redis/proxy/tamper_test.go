package proxy

import (
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/lockchaos/simrun/chaos"
)

// What the client is told, and what Redis has counted then, if something happens to the
// one message. The client never sends anything again.
func TestTamper(t *testing.T) {
	over := make(chan struct{})
	close(over)
	tests := map[string]struct {
		message chaos.Message
		told    string // "": no answer
		counted string
		proof   string
	}{
		"a dropped command":        {chaos.Message{Do: chaos.Drop}, "", "0", "incr on connection A#1 dropped, with all that follows"},
		"a dropped reply":          {chaos.Message{Do: chaos.Drop, Reply: true}, "", "1", "reply of 4 bytes to incr on connection A#1 dropped, with all that follow"},
		"a reset command":          {chaos.Message{Do: chaos.Reset}, "", "0", "incr on connection A#1 dropped, connection reset"},
		"a reset reply":            {chaos.Message{Do: chaos.Reset, Reply: true}, "", "1", "reply of 4 bytes to incr on connection A#1 dropped, connection reset"},
		"a late command":           {chaos.Message{Do: chaos.Delay, By: 20 * time.Millisecond}, "1", "1", "incr on connection A#1 delayed by 20ms"},
		"a late reply":             {chaos.Message{Do: chaos.Delay, By: 20 * time.Millisecond, Reply: true}, "1", "1", "reply of 4 bytes to incr on connection A#1 delayed by 20ms"},
		"a command that is let go": {chaos.Message{Do: chaos.Delay, By: time.Hour, Until: over}, "1", "1", "incr on connection A#1 delayed by at most 1h0m0s"},
		"a reply that is let go":   {chaos.Message{Do: chaos.Delay, By: time.Hour, Until: over, Reply: true}, "1", "1", "reply of 4 bytes to incr on connection A#1 delayed by at most 1h0m0s"},
		"a refused command":        {chaos.Message{Do: chaos.Error, Error: "ERR"}, "-ERR upstream fa", "0", "incr on connection A#1 answered with ERR"},
		"a replaced reply":         {chaos.Message{Do: chaos.Error, Error: "ERR", Reply: true}, "-ERR upstream fa", "1", "reply of 4 bytes to incr on connection A#1 replaced by a proxy's error"},
		"a duplicate command":      {chaos.Message{Do: chaos.Duplicate}, "2", "2", "incr on connection A#1 sent twice, the first reply dropped"},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			for _, key := range []string{"n", "other"} { // whether it is watched or not
				servers(t, func(t *testing.T, addr string) {
					var w witness
					proxy := newTestProxy(t, "A", addr, w.options(key))
					conn := raw(t, proxy.Addr())
					proof := make(chan string, 1)
					proxy.Tamper(tt.message, func(p string) { proof <- p })
					if _, err := conn.Write([]byte(bulks("INCR", "n"))); err != nil {
						t.Fatal(err)
					}
					// A dropped reply is silent, so only the proof shows that Redis has the command.
					if got := <-proof; got != tt.proof {
						t.Errorf("fired with %q, want %q", got, tt.proof)
					}
					got := make([]byte, 16)
					patience := time.Minute
					if tt.told == "" {
						patience = 50 * time.Millisecond
					}
					_ = conn.SetReadDeadline(time.Now().Add(patience))
					n, _ := conn.Read(got) // its error is that there is no answer
					if told := strings.Trim(string(got[:n]), ":\r\n"); told != tt.told {
						t.Errorf("the client was told %q, want %q", told, tt.told)
					}
					if counted := must(dial(t, addr).IncrBy(t.Context(), "n", 0).Result()); tt.counted != string(rune('0'+counted)) {
						t.Errorf("Redis has counted to %d, want %s", counted, tt.counted)
					}
				})
			}
		})
	}
}

// Commands that were sent before, in one go with one that is lost, are applied.
func TestTamperSparesWhatCameBefore(t *testing.T) {
	servers(t, func(t *testing.T, addr string) {
		var proxy *Proxy
		o := silent("")
		o.Command = func(_, name string, _ []string, _ string) {
			if name == "incr" {
				proxy.Tamper(chaos.Message{Do: chaos.Drop}, func(string) {})
			}
		}
		proxy = newTestProxy(t, "A", addr, o)
		conn := raw(t, proxy.Addr())
		if _, err := conn.Write([]byte(bulks("SET", "n", "5") + bulks("INCR", "n") + bulks("SET", "n", "7"))); err != nil {
			t.Fatal(err)
		}
		got := make([]byte, 5)
		if _, err := conn.Read(got); err != nil || string(got) != "+OK\r\n" {
			t.Errorf("answered %q, %v", got, err)
		}
		if n := must(dial(t, addr).Get(t.Context(), "n").Result()); n != "5" {
			t.Errorf("n is %s, want 5: the others are lost", n)
		}
	})
}

// The proxy refuses a command in the server's place, in the order of the replies, and a
// transaction with it.
func TestRefuse(t *testing.T) {
	servers(t, func(t *testing.T, addr string) {
		proxy := newTestProxy(t, "A", addr, silent("n"))
		var refused atomic.Int32
		end := proxy.Refuse(chaos.Refusal{Error: "BUSY", Commands: []string{"incr"}}, false, func(string) { refused.Add(1) })
		const busy = "-BUSY Redis is busy running a script. You can only call SCRIPT KILL or SHUTDOWN NOSAVE.\r\n"
		exchange := func(commands, want string) {
			t.Helper()
			conn := raw(t, proxy.Addr())
			if _, err := conn.Write([]byte(commands)); err != nil {
				t.Fatal(err)
			}
			got := make([]byte, 0, len(want))
			for len(got) < len(want) {
				b := make([]byte, 256)
				n, err := conn.Read(b)
				if err != nil {
					t.Fatalf("%v after %q", err, got)
				}
				got = append(got, b[:n]...)
			}
			if string(got) != want {
				t.Errorf("answered %q, want %q", got, want)
			}
		}
		exchange(bulks("SET", "n", "5")+bulks("INCR", "n")+bulks("GET", "n"), "+OK\r\n"+busy+"$1\r\n5\r\n")
		exchange(bulks("MULTI")+bulks("INCR", "n")+bulks("EXEC"), "+OK\r\n"+busy+"-EXECABORT Transaction discarded because of previous errors.\r\n")
		if n := refused.Load(); n != 2 {
			t.Errorf("told of %d refusals, want 2", n)
		}
		end()
		exchange(bulks("INCR", "n"), ":6\r\n")
	})
}

// Held commands are sent once nothing holds them.
func TestHold(t *testing.T) {
	servers(t, func(t *testing.T, addr string) {
		proxy := newTestProxy(t, "A", addr, silent("n"))
		conn := raw(t, proxy.Addr())
		first, second := proxy.Hold(), proxy.Hold()
		if _, err := conn.Write([]byte(bulks("INCR", "n"))); err != nil {
			t.Fatal(err)
		}
		first()
		if n := must(dial(t, addr).IncrBy(t.Context(), "n", 0).Result()); n != 0 {
			t.Errorf("a held command was applied: %d", n)
		}
		second()
		got := make([]byte, 4)
		if _, err := conn.Read(got); err != nil || string(got) != ":1\r\n" {
			t.Errorf("answered %q, %v", got, err)
		}
	})
}

func TestTamperWithOnePublishedMessage(t *testing.T) {
	servers(t, func(t *testing.T, addr string) {
		var proxy *Proxy
		var seen atomic.Int32
		o := silent("")
		o.Published = func(string) {
			if seen.Add(1) == 2 {
				proxy.Tamper(chaos.Message{Do: chaos.Drop, Published: true}, func(string) {})
			}
		}
		proxy = newTestProxy(t, "A", addr, o)
		sub := dial(t, proxy.Addr()).Subscribe(t.Context(), "news")
		defer sub.Close()
		must(sub.Receive(t.Context()))
		for _, word := range []string{"first", "second", "third"} {
			must(dial(t, addr).Publish(t.Context(), "news", word).Result())
		}
		for _, want := range []string{"first", "third"} {
			if got := must(sub.ReceiveMessage(t.Context())).Payload; got != want {
				t.Errorf("heard %s, want %s", got, want)
			}
		}
	})
}
