package proxy

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"
)

// Errors given to [Options.Strange], beside [resp.ErrMalformed] and [resp.ErrLarge].
var (
	ErrUnpaired = errors.New("a reply without a command")
	ErrUnseen   = errors.New("later commands pass unseen") // as after MONITOR
	ErrNoReply  = errors.New("no reply in time")           // to a command that can touch the key
	ErrUpstream = errors.New("no connection to the server")
)

const (
	// replyTimeout bounds how long a command that can touch the key keeps other
	// such commands waiting, and how long a connection to the server may take.
	replyTimeout = 2 * time.Second
	// blockingTimeout is the same for a command that may block on the server.
	blockingTimeout = 20 * time.Millisecond
)

// Options say what a proxy reports, and to whom. Callbacks come from the goroutines of connections,
// several at once. They may do anything but call [Proxy.Close] or lock Serial. Command and Strange are
// required. If Keys is set, so are Serial, Before and After.
type Options struct {
	// Keys are the watched keys. Without any, no command is watched.
	Keys []string
	// Serial is shared by all proxies that watch the same keys. A proxy holds it during Before, the command
	// and After.
	Serial Serializer
	// Before and After surround each command that can touch the key. After runs when the reply arrives,
	// the connection ends, or 2 s have passed. A late reply calls After again, because the command may
	// have changed the key since. A transaction counts as one command, exec. A blocking command, such as
	// blpop, keeps others waiting for only 20 ms.
	Before, After func(client, name string)
	// Command is called with the name, in lower case, and the arguments of every command, before
	// it is sent. site is what the client has last announced on that connection, or ""; see [Announce].
	Command func(client, name string, args []string, site string)
	// Reply is called with each reply to a command, before the client gets it.
	Reply func(client, name string, reply []byte)
	// Published is called with each published message, before the client gets it.
	Published func(client string)
	// Strange is called with each unexpected error.
	Strange func(err error)
}

// Serializer lets one command at a time touch the key. It is a mutex whose waiters can give up.
type Serializer chan struct{}

// NewSerializer returns an unlocked Serializer.
func NewSerializer() Serializer { return make(Serializer, 1) }

// Lock waits until no command that can touch the key is in flight. It must not be
// called from a callback of a [Proxy].
func (s Serializer) Lock() { s <- struct{}{} }

// Unlock lets the next command pass.
func (s Serializer) Unlock() { <-s }

// lockUnless is Lock, but returns false if stop closes first.
func (s Serializer) lockUnless(stop <-chan struct{}) bool {
	select {
	case s <- struct{}{}:
		return true
	case <-stop:
		return false
	}
}

// path is what the connections of one client share.
type path struct {
	client string
	o      Options
	ctx    context.Context // ends with the proxy

	faults  faults
	hangUps atomic.Int64
}

func (p *path) strange(err error) { p.o.Strange(fmt.Errorf("client %s: %w", p.client, err)) }
