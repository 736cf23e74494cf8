package miniserver

import (
	"bufio"
	"maps"
	"net"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	mini "github.com/alicebob/miniredis/v2/server"

	"github.com/lockchaos/simrun/internal/base/topology"
	"github.com/lockchaos/simrun/internal/redis/resp"
)

// Options configure one connection. All are optional.
type Options struct {
	Name   string // of the client, for the proof of a refusal
	Exempt bool   // from refusals and from the finding that it uses another database
	// Discovers says that the client can reach the addresses of package topology.
	Discovers bool
	// SeedsCluster makes INFO say cluster_enabled:1 at the plain address, for a client that checks that before it asks
	// for the slots.
	SeedsCluster bool
	Address      topology.Address // that the client has dialled
	Group        string           // the only name in Sentinel's list of primaries
	// Demoted makes the connection one to a former primary; see [Server.Demote].
	Demoted func(proof string)
	// Stretch lengthens a wait, so that no other connection's wait ends at the same instant.
	Stretch func(time.Duration) time.Duration
	// Handle gets each command in place of [Client.Do], with its name in lower case.
	Handle func(c *Client, name string, args []string)
	// Publish sends a published message, which is encoded, in place of the connection's Write.
	Publish func(message []byte)
	// OnClose runs when the connection has ended.
	OnClose func()
}

// Client is one connection. Only its [Options].Handle may call its methods.
type Client struct {
	Options
	server  atomic.Pointer[Server] // changed only by [Server.Split]
	home    *mini.Server           // keeps its subscriptions, also after a Split
	conn    net.Conn
	in      resp.Reader
	out     []byte        // buffer for replies
	peer    *mini.Peer    // the connection as miniredis sees it
	closed  atomic.Bool   // the connection ends after the current command
	silent  atomic.Bool   // the connection has ended: replies are dropped
	probe   chan struct{} // closed when await no longer reads from in
	done    chan struct{}
	sending sync.Mutex // keeps published messages in order, and behind the confirmation of their subscription

	// Only the connection's goroutine uses these.
	failing   *refusal  // for the current command only, or nil
	refused   bool      // see [Client.WasRefused]
	calls     []call    // that the current command's script has made
	receivers []*Client // of what the current command has published

	// The server's mutex guards the rest.
	id       int
	db       int
	resp3    bool
	tx       *transaction // nil outside MULTI
	watches  []*watch
	channels map[string]bool // "subscribe NAME" or "psubscribe PATTERN"; nil before the first
	wrote    time.Time       // when the last command ended that sent something to the replica
	replicas int64           // how many the one replica stands for in the latest WAIT
	inScript bool
	demoted  *refusal // nil unless the connection has stayed with a former primary
	inbox    []reply  // published messages that are not sent yet
	after    []func() // run before the reply, without the mutex

	readsReplica bool // it has sent READONLY
}

// Serve serves a connection in a new goroutine. Miniredis's own loop would cost a second
// goroutine, and more time than most commands take.
func (s *Server) Serve(conn net.Conn, o Options) {
	if o.Handle == nil {
		o.Handle = (*Client).Do
	}
	if o.Stretch == nil {
		o.Stretch = func(d time.Duration) time.Duration { return d }
	}
	c := &Client{Options: o, home: s.store.server, conn: conn, in: resp.Reader{From: conn, Piece: 4 << 10}, done: make(chan struct{})}
	c.server.Store(s)
	c.use(0)
	if o.Demoted != nil {
		c.demote(o.Demoted)
	}
	c.peer = mini.NewPeer(bufio.NewWriter(c))
	if c.Publish == nil {
		c.Publish = func(message []byte) { _, _ = c.Write(message) }
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.clients[c] = true
	go c.serve()
}

// Disconnect ends all connections and refusals, and waits for the connections' goroutines.
// The server can serve new connections afterwards.
func (s *Server) Disconnect() {
	if sentinel := s.sentinel.Load(); sentinel != nil {
		sentinel.Disconnect()
	}
	s.mu.Lock()
	clients := maps.Clone(s.clients)
	for c := range clients {
		c.hangUp()
	}
	s.refusals = nil
	s.wake()
	s.mu.Unlock()
	for c := range clients {
		<-c.done
	}
}

func (c *Client) serve() {
	defer c.end()
	for !c.closed.Load() {
		if c.probe != nil {
			<-c.probe
			c.probe = nil
		}
		words, err := c.in.Command()
		if err != nil || len(words) == 0 {
			return
		}
		c.Handle(c, strings.ToLower(words[0]), words[1:])
	}
}

func (c *Client) hangUp() {
	c.closed.Store(true)
	c.silent.Store(true)
	_ = c.conn.Close()
}

func (c *Client) end() {
	defer close(c.done)
	c.hangUp()
	if c.channels != nil {
		c.forward("unsubscribe", nil)
		c.forward("punsubscribe", nil)
	}
	if c.OnClose != nil {
		c.OnClose()
	}
	s := c.server.Load()
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.clients, c)
}

// Do applies a command and sends the reply.
func (c *Client) Do(name string, args []string) {
	if c.channels != nil {
		c.deliver() // a reply must not overtake an earlier message
	}
	c.answer(name, args)
	c.refused = false
	for _, to := range c.receivers {
		to.deliver()
	}
	c.receivers = nil
}

func (c *Client) answer(name string, args []string) {
	if strings.HasSuffix(name, "subscribe") {
		c.sending.Lock()
		defer c.sending.Unlock()
	}
	r, w := c.server.Load().process(c, name, args)
	for _, f := range c.after {
		f()
	}
	c.after = nil
	switch {
	case w != nil:
		c.Reply(string(c.server.Load().await(w)))
	case r != "":
		c.Reply(string(r))
	default:
		c.forward(name, args)
	}
}

// forward lets miniredis answer a command that concerns the connection itself.
func (c *Client) forward(name string, args []string) {
	c.forwardAs(c.peer, name, args)
	if c.peer.Closed() {
		c.closed.Store(true)
	}
}

func (c *Client) forwardAs(peer *mini.Peer, name string, args []string) {
	if name == "hello" && len(args) >= 4 && strings.EqualFold(args[1], "auth") { // any password will do
		args = slices.Concat(args[:1], args[4:])
	}
	c.home.Dispatch(peer, append([]string{name}, args...))
	peer.Flush()
}

// Resp3 reports whether the client has chosen RESP3.
func (c *Client) Resp3() bool { return c.peer.Resp3 }

// Reply sends an encoded reply.
func (c *Client) Reply(text string) {
	c.out = append(c.out[:0], text...)
	_, _ = c.Write(c.out)
}

// Write hides errors. After one, the peer's buffer would drop the remaining replies of a
// pipeline, and the virtual world observes the key at each reply.
func (c *Client) Write(b []byte) (int, error) {
	if !c.silent.Load() {
		_, _ = c.conn.Write(b)
	}
	return len(b), nil
}

// ofConnection reports whether miniredis needs the client's own connection for a command.
func ofConnection(name string) bool {
	switch name {
	case "hello", "auth", "quit", "subscribe", "psubscribe", "unsubscribe", "punsubscribe":
		return true
	}
	return false
}

// subscribe tracks the subscriptions, because they restrict a connection in RESP2.
func (c *Client) subscribe(q call) {
	kind, is := strings.CutSuffix(q.Name, "subscribe")
	if !is {
		return
	}
	kind, ends := strings.CutSuffix(kind, "un")
	kind += "subscribe "
	if c.channels == nil {
		c.channels = map[string]bool{}
	}
	for _, channel := range q.args {
		c.channels[kind+channel] = !ends
	}
	maps.DeleteFunc(c.channels, func(channel string, stays bool) bool {
		return !stays || len(q.args) == 0 && strings.HasPrefix(channel, kind)
	})
}

// null returns a null of RESP2 in the client's protocol.
func (c *Client) null(resp2 reply) reply {
	if c.resp3 {
		return nullResp3
	}
	return resp2
}
