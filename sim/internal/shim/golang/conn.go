package golang

import (
	"cmp"
	"slices"

	"github.com/lockchaos/simrun/sim/internal/shim/wire"
)

// The numbers of WASI's errors.
const eAgain, eRefused, eReset = 6, 14, 15

// conn is what a kernel keeps of a connection.
type conn struct {
	unread          []byte
	isOpen, isEnded bool
	errno           uint64
}

func (c *conn) receive(in wire.Input) {
	switch {
	case in.Do != wire.InEnd:
		c.isOpen, c.unread = true, append(c.unread, in.Bytes...)
	case !c.isOpen:
		c.isEnded, c.errno = true, eRefused
	case in.Error != "":
		c.isEnded, c.errno = true, eReset
	default:
		c.isEnded = true
	}
}

func (c *conn) isReady(kind byte) bool {
	return c.isEnded || kind == onRead && len(c.unread) > 0 || kind == onWrite && c.isOpen
}

func (p *Process) open(a arguments) uint64 {
	p.dialed++
	fd := wire.Control + p.dialed
	p.conns[fd], p.isTimeless = new(conn), false
	p.fromSender(wire.Output{Do: wire.OutDial, ID: int(fd), Host: p.text(a, 0), Port: int(a.at(2))})
	return fd
}

func (p *Process) stat(a arguments) uint64 {
	const streamSocket, nonBlocking = 6, 4
	if p.conns[a.at(0)] == nil {
		return isFile
	}
	copy(p.memory(a.at(1), 4), []byte{streamSocket, 0, nonBlocking, 0})
	return 0
}

// transfer returns the buffer of a read or write, and the place for its count. Go passes only one buffer.
func (p *Process) transfer(a arguments) (buffer, count []byte) {
	vector := p.memory(a.at(1), 8)
	return p.memory(uint64(little.Uint32(vector)), uint64(little.Uint32(vector[4:]))), p.memory(a.at(3), 4)
}

func (p *Process) read(a arguments) uint64 {
	c := p.conns[a.at(0)]
	switch {
	case c == nil:
		return isFile
	case !c.isReady(onRead):
		return eAgain
	case len(c.unread) == 0 && c.errno != 0:
		return c.errno
	}
	buffer, count := p.transfer(a)
	n := copy(buffer, c.unread)
	c.unread = c.unread[n:]
	little.PutUint32(count, uint32(n))
	return 0
}

func (p *Process) write(a arguments) uint64 {
	const stdout, stderr, maxLog = 1, 2, 64 << 10
	fd := a.at(0)
	buffer, count := p.transfer(a)
	switch c := p.conns[fd]; {
	case fd == stdout || fd == stderr:
		p.log = append(p.log[max(0, len(p.log)-maxLog):], buffer...)
	case c == nil:
		return isFile
	case !c.isOpen:
		return cmp.Or(c.errno, eAgain)
	case len(buffer) > 0: // the history must also show a try on a connection that was reset
		p.fromSender(wire.Output{Do: wire.OutWrite, ID: int(fd), Bytes: slices.Clone(buffer)})
		if c.errno != 0 {
			return c.errno
		}
	}
	little.PutUint32(count, uint32(len(buffer)))
	return 0
}

func (p *Process) close(a arguments) uint64 {
	fd := a.at(0)
	if p.conns[fd] == nil {
		return isFile
	}
	delete(p.conns, fd)
	p.answer.Out = append(p.answer.Out, wire.Output{Do: wire.OutClose, ID: int(fd)})
	return 0
}
