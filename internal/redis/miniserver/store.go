package miniserver

import (
	"bufio"
	"bytes"
	"strconv"

	mini "github.com/alicebob/miniredis/v2/server"
)

// store sends single commands to miniredis, which holds the data. The server's mutex
// guards it, and so makes several commands atomic.
type store struct {
	server   *mini.Server
	peer     *mini.Peer
	out      bytes.Buffer
	contexts [databases]any // a miniredis connection state for each database
}

func newStore(server *mini.Server) *store {
	s := &store{server: server}
	s.peer = mini.NewPeer(bufio.NewWriterSize(&s.out, 128))
	return s
}

func (s *store) has(word string) bool { return s.server.IsRegisteredCommand(word) }

// do applies a command in the client's database, and answers in the client's protocol.
func (s *store) do(c *Client, word string, args ...string) reply {
	ctx := &s.contexts[c.db]
	if *ctx == nil {
		s.in(ctx, "SELECT", strconv.Itoa(c.db))
	}
	s.peer.Resp3 = c.resp3
	r := s.in(ctx, word, args...)
	if r == nullArray {
		return c.null(nullArray)
	}
	return r
}

// in applies a command in a context of miniredis, which the first command creates.
func (s *store) in(ctx *any, word string, args ...string) reply {
	s.out.Reset()
	s.peer.Ctx = *ctx
	s.server.Dispatch(s.peer, append(append(make([]string, 0, 1+len(args)), word), args...))
	s.peer.Flush()
	*ctx = s.peer.Ctx
	return reply(s.out.String())
}
