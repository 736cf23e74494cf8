package shim

import (
	"bufio"
	"errors"
	"io"
	"os"
	"time"
)

// patience bounds one exchange with an interpreter, which may load a large project. Outside of loading, a
// shim notices a loop much sooner, and names its line.
const patience = 10 * time.Minute

var (
	errSilent = errors.New("it did not answer for ten minutes")
	errGone   = errors.New("it has exited")
)

// socket exchanges lines with an interpreter. Its system calls block, because Go's poller and its
// deadlines would follow virtual time.
type socket struct {
	fd     descriptor
	lines  *bufio.Reader
	closed bool
	back   *socket // carries the answers, if it is not nil
}

// separateAnswers gives the answers a connection of their own, and returns its far end. On a single one, each read
// also wakes the peer that waits for its next line, which doubles the cost of a step.
func (s *socket) separateAnswers() (far *os.File, err error) {
	if s.back, far, err = socketPair(); err == nil {
		s.lines = s.back.lines
	}
	return far, err
}

// exchange sends a line, and returns the line that answers it.
func (s *socket) exchange(line []byte) ([]byte, error) {
	if err := s.send(line, nil); err != nil {
		return nil, err
	}
	return s.receive()
}

// pass hands over the far end of a new connection, and closes it once the receiver has confirmed it on the near end.
// macOS can shut a socket that only a message holds.
func (s *socket) pass(far *os.File, near *socket) error {
	defer far.Close()
	if err := s.send(nil, far); err != nil {
		return err
	}
	// While far is open, near does not show that the receiver has ended.
	if err := near.fd.awaitInput(s.fd); err != nil {
		return err
	}
	_, err := near.receive()
	return err
}

func (s *socket) receive() ([]byte, error) {
	line, err := s.lines.ReadBytes('\n')
	if err != nil && !errors.Is(err, errSilent) {
		return nil, errGone
	}
	return line, err
}

func (s *socket) send(line []byte, file *os.File) error {
	if s.closed || s.fd.write(append(line, '\n'), file) != nil {
		return errGone
	}
	return nil
}

func (s *socket) close() {
	if !s.closed {
		s.closed = true
		s.fd.close()
	}
	if s.back != nil {
		s.back.close()
	}
}

// descriptor is one end of a socket pair.
type descriptor interface {
	io.Reader
	write(b []byte, file *os.File) error
	// awaitInput waits until a read would not block. It fails if the peer of other, which sends nothing, ends first.
	awaitInput(other descriptor) error
	close()
	// inheritable returns the number of a copy that all later child processes have.
	inheritable() (int, error)
}
