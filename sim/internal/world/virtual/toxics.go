package virtual

import (
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/Shopify/toxiproxy/v2/toxics"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
	"github.com/lockchaos/simrun/sim/internal/world/retransmit"
	"github.com/lockchaos/simrun/sim/internal/world/virtual/memnet"
)

// toxicLinks applies one client's toxics to its connections. Each connection draws its toxicity
// from its own generator, because draws from a shared one would depend on scheduling.
type toxicLinks struct {
	seed uint64
	// busy counts the directions that have not ended and the stages that run. A stage
	// outlives its direction if it holds data back while a later stage closes the connection.
	busy atomic.Int64

	mu     sync.Mutex
	serial int
	active []activeToxic
	links  []*toxicLink // in the order of dialling
}

type activeToxic struct {
	serial int
	firing int
	chaos.Toxic
	outage *retransmit.Toxic // shared by the connections, if it is of that type
}

// toxicLink is a connection and the toxics of its two directions.
type toxicLink struct {
	*conn
	up, down *toxicChain
	open     atomic.Int64 // directions that have not ended
	closing  atomic.Bool  // it was closing when a toxic was removed, and takes no more toxics
}

// chain returns the direction in which the toxic works.
func (l *toxicLink) chain(t activeToxic) *toxicChain {
	if t.leg() == toServer {
		return l.up
	}
	return l.down
}

// join gives a new connection its ends, with the client's toxics between them.
func (l *toxicLinks) join(c *conn, near, far memnet.End) error {
	var client, server *memnet.Conn
	c.near, client = memnet.Pipe(near, memnet.End{})
	server, c.far = memnet.Pipe(memnet.End{}, far)
	link := &toxicLink{conn: c}
	l.busy.Add(2)
	link.open.Add(2)
	l.mu.Lock()
	active := l.active
	// Toxiproxy ends a connection with a reset only if reset_peer was there when it began.
	aborts := slices.ContainsFunc(active, func(t activeToxic) bool { return t.Type == "reset_peer" })
	end := func(dst *memnet.Conn) {
		l.busy.Add(-1)
		link.open.Add(-1)
		if aborts {
			dst.Abort()
		} else {
			dst.Die()
		}
	}
	link.up = newToxicChain(client, server, &l.busy, end)
	link.down = newToxicChain(server, client, &l.busy, end)
	l.links = append(l.links, link)
	l.mu.Unlock()
	for _, t := range active {
		if err := l.apply(t, link); err != nil {
			return err
		}
	}
	return nil
}

// add puts a toxic on all present and future connections. hit counts the present ones.
// Once over is closed, the removal waits for no retransmission.
func (l *toxicLinks) add(t chaos.Toxic, firing int, over <-chan struct{}) (remove func(), hit int, err error) {
	l.mu.Lock()
	l.serial++
	active := activeToxic{serial: l.serial, firing: firing, Toxic: t}
	if t.Type == chaos.Retransmit {
		active.outage = &retransmit.Toxic{Delay: t.Attributes["delay"]}
	}
	links := l.links
	l.mu.Unlock()
	for _, link := range links {
		if err := l.apply(active, link); err != nil {
			return nil, 0, err
		}
	}
	l.mu.Lock()
	l.active = append(l.active, active)
	l.mu.Unlock()
	return func() {
		if active.outage != nil {
			active.outage.Heal(over)
			time.Sleep(closeStep) // after the last delivery
		}
		l.remove(active.serial)
	}, len(links), nil
}

// apply puts a toxic on a connection, with the probability of its toxicity.
func (l *toxicLinks) apply(t activeToxic, link *toxicLink) error {
	if link.closing.Load() || link.ended() {
		return nil
	}
	toxic, err := newToxic(t.name(), t.Toxic)
	if err != nil {
		return err
	}
	if t.outage != nil {
		toxic.Toxic = t.outage
	}
	if reset, ok := toxic.Toxic.(*toxics.ResetToxic); ok {
		toxic.Toxic = &resetPeer{timeout: time.Duration(reset.Timeout) * time.Millisecond, breaks: func() { breakConns(t.firing, link.conn) }}
	}
	if t.Toxicity < 1 && engine.Generator(l.seed, fmt.Sprint("toxicity ", t.serial, link.id)).Float64() >= t.Toxicity {
		toxic.Toxicity = 0 // it passes all data, but its removal may still close the connection
	} else {
		link.obstacles.add(t.firing, t.leg(), link.conn)
	}
	link.chain(t).add(toxic)
	return nil
}

// ended reports whether both directions have ended. A long run has many such links.
func (l *toxicLink) ended() bool { return l.open.Load() == 0 }

func (t activeToxic) leg() leg {
	if t.Stream == "upstream" {
		return toServer
	}
	return toClient
}

// staggerStep separates simultaneous events on several connections, to fix their order.
const staggerStep = 1013 * time.Nanosecond

func (t activeToxic) name() string { return fmt.Sprintf("%s-%d", t.Type, t.serial) }

func (l *toxicLinks) remove(serial int) {
	l.mu.Lock()
	at := slices.IndexFunc(l.active, func(t activeToxic) bool { return t.serial == serial })
	gone := l.active[at]
	l.active = slices.Delete(slices.Clone(l.active), at, at+1) // join ranges over the old one
	links := l.links
	l.mu.Unlock()
	// Each connection delivers its held data at a different instant.
	var wait time.Duration
	for _, link := range links {
		if !link.ended() {
			time.Sleep(wait)
			wait = 0
		}
		wait += staggerStep
		if !link.near.Open() || !link.far.Open() {
			link.closing.Store(true)
		}
		link.obstacles.remove(obstacle{gone.firing, gone.leg()})
		link.chain(gone).remove(gone.name(), func() { breakConns(gone.firing, link.conn) })
	}
	time.Sleep(wait)
}
