package virtual

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/base/stack"
	"github.com/lockchaos/simrun/internal/base/topology"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/redis/keyobserver"
	"github.com/lockchaos/simrun/internal/redis/miniserver"
	"github.com/lockchaos/simrun/sim/internal/strategy"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
	"github.com/lockchaos/simrun/sim/internal/world/scope"
	"github.com/lockchaos/simrun/sim/internal/world/virtual/memnet"
)

// lockKey is the key that every strategy is told to lock.
const lockKey = engine.VirtualKey

// redisServer is one Redis of the run, with its connections and the observers of the lock's keys.
type redisServer struct {
	firstName atomic.Pointer[string] // by which a client has reached the lock's key

	place     int // index among the servers
	mini      *miniserver.Server
	service   *service          // if not nil, it serves the connections instead of mini
	keys      []string          // of the lock
	watch     keyobserver.Group // one observer for each key
	seen      atomic.Uint64     // mini's version when a reply last made the observers look
	asker     *redis.Client     // for Strategy.Holders, or nil
	emit      func(history.Event)
	recorder  *engine.Recorder // links requests; nil for a replica
	readers   *engine.Recorder // of a replica: finds the lines of the lock's reads
	number    int              // of the server in events
	scripts   engine.Scripts
	replies   engine.Replies
	queues    queues
	draft     draft
	obstacles obstacles
	writers   sync.Map // by key beside the lock's: the Seq of the first command that wrote it
	loaded    loaded
	survey    bool         // record the calls of scripts
	sawTime   atomic.Bool  // in a survey, a command has carried the time
	down      atomic.Bool  // refuses connections
	hold      *engine.Gate // stopped while the server applies no commands
	arrival   atomic.Int64 // of the last message that a fault has delayed, in Unix nanoseconds

	discovers    bool     // Sentinel and Cluster name this server
	seedsCluster bool     // see [miniserver.Options]
	former       sync.Map // a *formerPrimary by the number of its node

	crossSlot atomic.Pointer[[]string] // in a survey; see noteSlots

	endedConns atomic.Int64 // grows when both ends of a connection are closed

	entered atomic.Uint64 // engine.Entered at the last command
	idle    atomic.Int64  // commands since a client last entered
	most    int64         // limit of idle

	serving  atomic.Pointer[engine.Request] // the latest that mini has been given
	sender   atomic.Pointer[conn]           // of the command whose event is being emitted
	receiver atomic.Pointer[conn]           // of the published message whose event is being emitted
	tampered atomic.Bool                    // a fault has tampered with messages

	mu     sync.Mutex // never held while calling mini
	open   map[*conn]bool
	awaits map[flow][]*tampering // for the next messages
	halves []*halfOpen
}

// rounding bounds the error of an expiry time while the server's clock drifts.
const rounding = 10 * time.Microsecond

// conn is one connection to Redis.
type conn struct {
	srv        *redisServer
	process    *process
	client     string
	id         string
	address    topology.Address
	serverName string // see [host.ServerName]
	obstacles  obstacles
	heldBy     []int            // see [pausedWrites]; only the goroutine that writes uses it
	scope      scope.Connection // under the mutex of traffic
	slot       int64            // memnet slot of the client's messages
	near, far  *memnet.Conn     // the client's end and the server's
	traffic    traffic

	cut      atomic.Bool                        // the server applies no more commands
	command  atomic.Pointer[string]             // name of the command whose reply comes next
	readAt   atomic.Pointer[stack.Site]         // of the latest command to a replica
	tracking atomic.Pointer[tracking]           // nil without client-side caching
	half     atomic.Pointer[halfOpen]           // nil unless a fault has left the connection half open
	hung     atomic.Pointer[func(proof string)] // set while the client has yet to meet its hung server
	listens  atomic.Bool                        // it has been used for a subscription
	mute     atomic.Bool                        // replies and published messages are dropped
	fates    [published + 1]*tampering          // for the current message of each part; srv.mu guards it

	// Only the goroutine that serves the connection uses the rest.
	served  *miniserver.Client // set by its first command
	dial    int                // the number of the connection, until its first command
	current *engine.Request    // of the current command, until its reply; may be nil
	pending []string           // the lock's keys that the current command may touch
	greets  bool               // the current command only sets up the connection
}

func newRedisServer(place int, keys []string, ask strategy.HoldersFunc, b *keyobserver.Ballot, emit func(history.Event)) (*redisServer, error) {
	mini, err := miniserver.New()
	if err != nil {
		return nil, err
	}
	s := &redisServer{
		place: place, keys: keys, mini: mini, emit: emit, hold: engine.NewGate(),
		open: map[*conn]bool{}, awaits: map[flow][]*tampering{},
	}
	if ask != nil {
		s.asker = s.newAsker()
	}
	for _, key := range keys {
		look := func() keyobserver.State { return mini.Key(key) }
		if ask != nil {
			look = s.askHolders(ask, key)
		}
		o := b.Observe(look, keyobserver.Slack{Life: time.Millisecond, Expiry: rounding})
		o.Changed = func(actor string) { s.invalidate(key, history.Process(actor)) }
		s.watch = append(s.watch, o)
	}
	mini.InScript, mini.OnWrite = s.inScript, s.writes
	return s, nil
}

// accept starts to serve a connection.
func (s *redisServer) accept(c *conn) {
	s.mu.Lock()
	s.open[c] = true
	s.mu.Unlock()
	if s.service != nil {
		go c.relay()
		return
	}
	stretch := func(d time.Duration) time.Duration { return memnet.Stretch(d, c.slot) }
	o := miniserver.Options{Name: c.client, Stretch: stretch, Handle: c.handle, Publish: c.publish, OnClose: c.forget}
	o.Address, o.Discovers = c.address, s.discovers || c.address.IsNode()
	o.SeedsCluster = s.seedsCluster
	if former := s.formerAt(c.address); former != nil {
		former.serve(c, o)
		return
	}
	s.mini.Serve(serverEnd{c.far, c}, o)
}

func (c *conn) forget() {
	c.lose(c.traffic.disconnect()...)
	c.countIfOver()
	c.srv.mu.Lock()
	defer c.srv.mu.Unlock()
	delete(c.srv.open, c)
}

func (c *conn) countIfOver() {
	if c.traffic.isOver() {
		c.srv.endedConns.Add(1)
	}
}

// reset resets the connection from the server's end, and reports whether it was open.
func (c *conn) reset() bool {
	c.hangUp()
	return c.far.Reset(c.near)
}

// hangUp makes the server ignore the connection's further commands.
func (c *conn) hangUp() { c.cut.Store(true) }

func (c *conn) isCut() bool { return c.cut.Load() }

// sends runs on the client's goroutine that writes to the connection. It returns the bytes to send.
func (c *conn) sends(b []byte) ([]byte, error) {
	c.meetHang(b)
	if c.srv.links() {
		lost := c.traffic.write(b, func(command []byte) *engine.Request {
			q := c.srv.recorder.Send(c.srv.place, command, c.isOfService(command))
			c.srv.recorder.HitRequest(q, append(c.obstructions(toServer), c.heldBy...)...)
			return q
		})
		c.lose(lost...)
	} else if c.srv.readers != nil {
		c.readAt.Store(c.srv.readers.SiteOfCaller())
	}
	return b, nil
}

// receives runs on the client's goroutine that has read n bytes.
func (c *conn) receives(n int) {
	sender, ofService := c.client, false
	c.traffic.read(n, func(q *engine.Request) {
		sender, ofService = q.Sender(c.client), q.IsOfService()
		c.srv.recorder.Answer(q)
	})
	// A Go lock's sleep cannot be stretched, so its waiter rests with the reply in its hands.
	if c.srv.links() && !c.process.interpreted && !ofService && c.traffic.isAnswered() {
		c.srv.recorder.Rests.InAcquire(sender, nil)
	}
}

// handle records a command, applies the faults, and passes it to the server.
func (c *conn) handle(to *miniserver.Client, name string, args []string) {
	c.served = to
	if c.current = c.traffic.arrive(); c.isCut() {
		c.lose(c.current)
		return
	}
	c.srv.loaded.hear(c, name, args)
	watched := !to.AtOldPrimary() // the observers see only the new primary's keys
	if watched {
		c.srv.tries(name, args)
	}
	if name == "client" && c.track(to, args) {
		return
	}
	if !c.admit() {
		c.lose(c.current)
		return
	}
	c.greets = chaos.Greets(name)
	ofLock := !c.current.IsOfService()
	if c.srv.survey && ofLock && slices.ContainsFunc(args, isNow) {
		c.srv.sawTime.Store(true)
	}
	if watched {
		c.expire(name, args)
	}
	if watched && ofLock && !c.greets {
		c.srv.watch.Hear(c.sender(), name, args)
	}
	if c.record(name, args); watched {
		c.srv.noteWriter(name, args)
	}
	if ofLock && !history.Housekeeping(name) {
		c.noteNode(name)
	}
	if c.srv.serving.Store(c.current); !c.arrives(to, name, args) {
		return
	}
	to.Do(name, args)
	if c.srv.survey && strings.HasPrefix(name, "eval") {
		if calls := to.Calls(); len(calls) > 0 {
			c.srv.emit(history.Event{Kind: history.Scripted, Client: c.client, Value: int64(len(calls)), Detail: strings.Join(calls, " ")})
		}
	}
}

// tries tells a key's observer of a command that may create the key, or end it by its TTL. For another key, it
// watches the key if it is a queue.
func (s *redisServer) tries(name string, args []string) {
	if keyobserver.Zeroes(name, args) && slices.Contains(s.keys, args[0]) {
		s.watch[slices.Index(s.keys, args[0])].Zero()
	}
	if keyobserver.Makes(name) && len(args) > 0 {
		if i := slices.Index(s.keys, args[0]); i >= 0 {
			s.watch[i].Try()
			return
		}
		if !s.classifier().IsLockName(args[0]) {
			return
		}
		if name == "rpush" || name == "lpush" || name == "zadd" {
			s.queues.watch(args[0])
		}
		s.loaded.keepKey(args[0])
	}
}

// admit waits while the server holds commands, and reports whether to apply this one. After
// too many commands without a new section, the server answers none.
func (c *conn) admit() bool {
	s := c.srv
	if now := engine.Entered(); s.entered.Load() != now {
		s.entered.Store(now)
		s.idle.Store(0)
	}
	if s.idle.Add(1) > s.most {
		said := fmt.Sprintf("%d commands, and no client got on", s.most)
		if line := c.current.Line(); line != "" {
			said += "; the last one came from " + line
		}
		s.mini.SetHarm(check.Flood, said)
		return false
	}
	if s.hold.IsStopped() && !c.atReplica() {
		s.hold.PassIn(s.place)
		memnet.Sleep(0, c.slot)
	}
	return !c.isCut()
}

// record emits a command's event, which may trigger faults.
func (c *conn) record(name string, args []string) {
	c.command.Store(&name)
	c.srv.sender.Store(c)
	if e := c.srv.scripts.Command(c.client, name, args); c.srv.links() {
		e.Server, e.Dial, c.dial = c.srv.number, c.dial, 0
		c.srv.recorder.Arrive(c.current, e, args)
	} else if c.srv.readers == nil || c.srv.readers.Classifier.IsLockRequest(&c.scope, name, args) {
		e.Site = c.readAt.Load()
		c.srv.emit(e)
	}
	c.srv.sender.Store(nil)
}

// expire notes the keys that a command may touch, and reports their expiry before it does.
func (c *conn) expire(name string, args []string) {
	c.pending = c.pending[:0]
	for i, key := range c.srv.keys {
		if keyobserver.Touches(name, args, key) {
			c.srv.watch[i].Expire()
			c.pending = append(c.pending, key)
			c.checkServerName()
		}
	}
}

// replied observes the effect of a command, before its reply leaves. It returns the bytes to send.
func (c *conn) replied(b []byte) ([]byte, error) {
	defer c.applying()()
	if len(c.pending) > 0 {
		if v := c.srv.mini.Version(); v != c.srv.seen.Load() || c.srv.asker != nil {
			c.srv.seen.Store(v)
			c.srv.recorder.Stored(c.current, c.storedToken)
			c.srv.watch.Sync(c.sender())
		}
		c.reads(c.pending)
		c.pending = c.pending[:0]
	}
	for _, e := range c.srv.queues.changes(c.sender(), c.srv.mini) {
		c.srv.emit(e)
	}
	answer := b
	b, err := c.leaves(b)
	if len(b) > 0 {
		answer = b
	}
	c.recordReply(answer)
	if name := c.command.Swap(nil); name != nil && !c.current.IsOfService() {
		if e, ok := c.srv.replies.Errored(c.client, *name, b); ok {
			e.Client = c.sender()
			c.srv.emit(e)
		}
	}
	if c.current != nil && len(b) > 0 {
		c.traffic.reply(c.current, c.far.Written()+int64(len(b)))
		c.current = nil
	}
	return b, err
}

// recordReply records the reply to the current command, and the faults that it meets.
func (c *conn) recordReply(reply []byte) {
	if c.current == nil {
		return
	}
	isError := bytes.HasPrefix(reply, []byte("-"))
	c.srv.recorder.Replied(c.current, reply, c.srv.watch.Contains)
	c.srv.recorder.HitReply(c.current, c.obstructions(toClient)...)
	if isError || c.served.WasRefused() {
		c.srv.recorder.HitRequest(c.current, c.obstructions(refusals)...)
	}
}

// storedToken returns the index of the argument that a key of the lock has as its token, or -1.
func (c *conn) storedToken(args []string) int {
	return c.srv.mini.Key(c.pending[0]).TokenAmong(args)
}

// sender returns the thread that sent the current command, or else its process.
func (c *conn) sender() string { return c.current.Sender(c.client) }

// links reports whether the server's commands are linked to their senders and effects.
func (s *redisServer) links() bool { return s.recorder != nil && s.service == nil }

// applying links the events until done to the current command.
func (c *conn) applying() (done func()) {
	if !c.srv.links() {
		return func() {}
	}
	return c.srv.recorder.Applying(c.current)
}
