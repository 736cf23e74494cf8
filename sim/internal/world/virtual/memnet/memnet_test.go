package memnet_test

import (
	"errors"
	"io"
	"net"
	"os"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/lockchaos/simrun/sim/internal/world/virtual/memnet"
)

func fixed(d time.Duration) memnet.Latency { return func() time.Duration { return d } }

func TestBytesArriveAfterTheirLatencyAndInOrder(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		next := []time.Duration{5 * time.Millisecond, time.Millisecond}
		a, b := memnet.Pipe(memnet.End{Send: func() time.Duration {
			d := next[0]
			next = next[1:]
			return d
		}}, memnet.End{})
		begun := time.Now()
		write(t, a, "one")
		write(t, a, "two")
		if got, took := read(t, b), time.Since(begun); got != "one" || took < 5*time.Millisecond || took > 5*time.Millisecond+memnet.Slots {
			t.Errorf("read %q after %v, want one after 5ms", got, took)
		}
		first := time.Now()
		if got, took := read(t, b), time.Since(first); got != "two" || took != memnet.Slots {
			t.Errorf("read %q after %v more: a later message must arrive later, never overtake", got, took)
		}
	})
}

// No two directions have an arrival in the same nanosecond, even with equal
// latencies: no seed decides the order of events in one instant.
func TestArrivalsNeverMeet(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const many = 300
		arrivals := make(chan int64, many)
		for slot := range int64(many) {
			a, b := memnet.Pipe(memnet.End{Send: fixed(time.Millisecond), Slot: slot}, memnet.End{})
			write(t, a, "all at once")
			go func() {
				_, _ = b.Read(make([]byte, 64))
				arrivals <- time.Now().UnixNano()
			}()
		}
		seen := map[int64]bool{}
		for range many {
			seen[<-arrivals] = true
		}
		if len(seen) != many {
			t.Errorf("%d messages arrived at %d instants", many, len(seen))
		}
	})
}

func TestCloseDeliversWhatIsUnderWay(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a, b := memnet.Pipe(memnet.End{Send: fixed(time.Millisecond)}, memnet.End{})
		write(t, a, "last words")
		if err := a.Close(); err != nil {
			t.Fatal(err)
		}
		if got := read(t, b); got != "last words" {
			t.Errorf("read %q", got)
		}
		if _, err := b.Read(make([]byte, 1)); err != io.EOF {
			t.Errorf("read after the peer's close: %v, want EOF", err)
		}
		if _, err := a.Read(make([]byte, 1)); !errors.Is(err, net.ErrClosed) {
			t.Errorf("read on a closed end: %v, want net.ErrClosed", err)
		}
		if _, err := b.Write([]byte("x")); !errors.Is(err, syscall.ECONNRESET) {
			t.Errorf("write to a closed peer: %v, want ECONNRESET", err)
		}
	})
}

func TestTheEndArrivesInOrder(t *testing.T) {
	for want, end := range map[error]func(a, b *memnet.Conn){
		io.EOF: func(a, _ *memnet.Conn) { a.Die() },
		syscall.ECONNRESET: func(a, b *memnet.Conn) {
			if first, second := a.Reset(b), a.Reset(b); !first || second {
				t.Errorf("two resets report %v and %v, want true and false", first, second)
			}
		},
	} {
		synctest.Test(t, func(t *testing.T) {
			a, b := memnet.Pipe(memnet.End{Send: fixed(time.Second)}, memnet.End{})
			write(t, a, "last")
			time.Sleep(time.Second / 2)
			ended := time.Now()
			end(a, b)
			write(t, b, "lost") // b cannot know yet
			if got := read(t, b); got != "last" {
				t.Errorf("read %q before %v, want the bytes in flight", got, want)
			}
			if _, err := b.Read(make([]byte, 8)); !errors.Is(err, want) || time.Since(ended) < time.Second {
				t.Errorf("read ended after %v with %v, want %v after the latency", time.Since(ended), err, want)
			}
			if _, err := b.Write([]byte("x")); !errors.Is(err, syscall.ECONNRESET) {
				t.Errorf("write after %v: %v, want ECONNRESET", want, err)
			}
		})
	}
}

func TestReadDeadline(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a, b := memnet.Pipe(memnet.End{Send: fixed(2 * time.Second)}, memnet.End{})
		begun := time.Now()
		_ = b.SetReadDeadline(begun.Add(time.Second))
		write(t, a, "late")
		if _, err := b.Read(make([]byte, 8)); !errors.Is(err, os.ErrDeadlineExceeded) || time.Since(begun) != time.Second {
			t.Errorf("read ended after %v with %v, want the deadline after 1s", time.Since(begun), err)
		}
		_ = b.SetReadDeadline(time.Time{})
		if got := read(t, b); got != "late" || time.Since(begun) < 2*time.Second {
			t.Errorf("read %q after %v", got, time.Since(begun))
		}
	})
}

func TestAStoppedReaderFindsBytesBeforeItsDeadline(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		resume := make(chan struct{})
		a, b := memnet.Pipe(memnet.End{}, memnet.End{Ready: func() { <-resume }})
		_ = b.SetReadDeadline(time.Now().Add(time.Second))
		write(t, a, "waiting")
		time.AfterFunc(time.Minute, func() { close(resume) })
		if got := read(t, b); got != "waiting" {
			t.Errorf("read %q", got)
		}
	})
}

func TestAPassedDeadlineFailsEachRead(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		resume := make(chan struct{})
		a, b := memnet.Pipe(memnet.End{}, memnet.End{Ready: func() { <-resume }, Expired: func() bool { return time.Now().UTC().Minute() == 1 }})
		_ = b.SetReadDeadline(time.Now().Add(time.Second))
		write(t, a, "waiting")
		time.AfterFunc(time.Minute, func() { close(resume) })
		for range 2 {
			if _, err := b.Read(make([]byte, 1)); !errors.Is(err, os.ErrDeadlineExceeded) {
				t.Errorf("a read gives %v", err)
			}
			time.Sleep(time.Minute)
		}
		_ = b.SetReadDeadline(time.Time{})
		if got := read(t, b); got != "waiting" {
			t.Errorf("read %q", got)
		}
	})
}

func TestWriteHookStopsABrokenWrite(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		broken := errors.New("broken")
		a, _ := memnet.Pipe(memnet.End{OnWrite: func([]byte) ([]byte, error) { return nil, broken }}, memnet.End{})
		if _, err := a.Write([]byte("x")); err != broken {
			t.Errorf("write: %v, want the hook's error", err)
		}
	})
}

// What the hook makes of a message is sent, and the writer does not learn of a loss.
func TestWriteHookChangesWhatIsSent(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a, b := memnet.Pipe(memnet.End{OnWrite: func(b []byte) ([]byte, error) {
			if string(b) == "lost" {
				return nil, nil
			}
			return append([]byte("not "), b...), nil
		}}, memnet.End{})
		write(t, a, "lost")
		write(t, a, "this")
		if got := read(t, b); got != "not this" {
			t.Errorf("read %q", got)
		}
	})
}

// A delay holds up what is sent from then on, and nothing that was sent before.
func TestDelay(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		begun := time.Now()
		a, b := memnet.Pipe(memnet.End{Send: fixed(time.Millisecond)}, memnet.End{})
		write(t, a, "in time")
		a.Delay(time.Minute)
		write(t, a, "late")
		if got, took := read(t, b), time.Since(begun); got != "in time" || took > 2*time.Millisecond {
			t.Errorf("read %q after %v", got, took)
		}
		if got, took := read(t, b), time.Since(begun); got != "late" || took < time.Minute || took > time.Minute+memnet.Slots {
			t.Errorf("read %q after %v", got, took)
		}
	})
}

// A timer that began with a message does not meet one of the same direction after a round time.
func TestMovingSlotsDoNotComeAgain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const slot = memnet.Moving + 7
		memnet.Sleep(0, slot)
		for range 100 {
			time.Sleep(40 * time.Second)
			woken := time.Now()
			if memnet.Sleep(0, slot); time.Now().Equal(woken) {
				t.Fatal("they met")
			}
		}
	})
}

// Whoever sleeps in a slot of its own wakes alone.
func TestSleepersNeverMeet(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const many = 100
		woken := make(chan int64, many)
		for slot := range int64(many) {
			go func() {
				memnet.Sleep(time.Second, slot)
				woken <- time.Now().UnixNano()
			}()
		}
		seen := map[int64]bool{}
		for range many {
			seen[<-woken] = true
		}
		if len(seen) != many {
			t.Errorf("%d sleepers woke at %d instants", many, len(seen))
		}
	})
}

func write(t *testing.T, c net.Conn, s string) {
	t.Helper()
	if _, err := c.Write([]byte(s)); err != nil {
		t.Fatal(err)
	}
}

func read(t *testing.T, c net.Conn) string {
	t.Helper()
	b := make([]byte, 64)
	n, err := c.Read(b)
	if err != nil {
		t.Fatal(err)
	}
	return string(b[:n])
}
