package proc

import (
	"context"
	"encoding/binary"
	"io"
	"os"
	"sync/atomic"
	"time"
)

// pingsEnv tells a child that its descriptor pingsFD is a socket for [AnswerPings].
const (
	pingsEnv = "SIMRUN_PINGS"
	pingsFD  = 3
)

// AnswerPings answers [Child.Ping] from now on, if the parent has set [Options.Pinged]. Each answer is the
// CPU time of this process. The first comes unasked, because an older program sends none.
func AnswerPings() {
	if os.Getenv(pingsEnv) == "" {
		return
	}
	os.Unsetenv(pingsEnv) // descendants do not have the socket
	socket := socketFile(pingsFD)
	go func() {
		defer socket.Close()
		for ping := make([]byte, 1); binary.Write(socket, binary.NativeEndian, CPUTime()) == nil; {
			if _, err := socket.Read(ping); err != nil {
				return
			}
		}
	}()
}

// pingSocket is the parent's end of the socket for pings.
type pingSocket struct {
	file    *os.File
	answers atomic.Bool   // the child has called AnswerPings
	cpu     time.Duration // in the latest answer
}

func (s *pingSocket) awaitFirstAnswer() { s.answers.Store(s.readAnswer() == nil) }

func (s *pingSocket) readAnswer() error { return binary.Read(s.file, binary.NativeEndian, &s.cpu) }

func (s *pingSocket) ping(ctx context.Context) error {
	defer context.AfterFunc(ctx, func() { _ = s.file.Close() })()
	if _, err := io.WriteString(s.file, "?"); err != nil {
		return err
	}
	return s.readAnswer()
}

// Ping waits until the process shows that it can run. excused is the part of its life so far in which it
// could not be expected to answer, because it was paused or computing. It is valid with an error too.
//
// A process that does not answer pings is judged by the states of its threads, which only Linux reports.
// Calls must not overlap, and none may follow the end of ctx.
func (c *Child) Ping(ctx context.Context) (excused time.Duration, err error) {
	if c.pings != nil && c.pings.answers.Load() {
		err = c.pings.ping(ctx)
		return c.paused.total() + c.pings.cpu, err
	}
	select {
	case <-c.done: // another process may have its pid by now
		err = ErrDied
	default:
		err = c.awaitProgress(ctx)
	}
	return c.paused.total(), err
}

const pollInterval = 5 * time.Millisecond

// awaitProgress waits until the process has used CPU time, or until none of its threads is held up.
func (c *Child) awaitProgress(ctx context.Context) error {
	pid := c.Pid()
	for c.threads.isHeldUp(pid) {
		before := cpuOf(pid)
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(pollInterval):
		}
		if cpuOf(pid) > before {
			break
		}
	}
	return nil
}
