package virtual

import (
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/Shopify/toxiproxy/v2/stream"
	"github.com/Shopify/toxiproxy/v2/toxics"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/sim/internal/world/virtual/memnet"
)

// toxicChain passes one direction of a connection through Toxiproxy's toxics, in the
// order in which they were added. Toxiproxy's root package has such a chain too, but
// it would bring an HTTP server and Prometheus into every user's test.
type toxicChain struct {
	used    atomic.Bool   // a toxic has been added; until then, messages skip the stages
	ended   atomic.Bool   // the last byte has passed
	running *atomic.Int64 // counts the stages while they run

	mu sync.Mutex
	// stages begins with one that has no effect, and has another after each toxic. A change interrupts the stage
	// before it, and a toxic that is interrupted gives up the data that it holds.
	stages []stage
}

// stage is a toxic and the channels between which it works.
type stage struct {
	*toxics.ToxicStub
	toxic *toxics.ToxicWrapper
}

func idleStage(input, output chan *stream.StreamChunk) stage {
	return stage{toxics.NewToxicStub(input, output), &toxics.ToxicWrapper{Toxic: new(toxics.NoopToxic)}}
}

func (c *toxicChain) start(s stage) {
	c.running.Add(1)
	go func() {
		defer c.running.Add(-1)
		s.Run(s.toxic)
		if closes(s.toxic.Type) && s.Closed() {
			s.discard()
		}
	}()
}

// discard drops the input of a stage that has closed the connection. The stage before it would block.
func (s stage) discard() {
	for range s.Input {
	}
}

// closes reports whether a type of toxic can end a connection.
func closes(toxic string) bool {
	return toxic == "timeout" || toxic == "limit_data" || toxic == "reset_peer"
}

// closeStep separates the instants at which the two ends learn that a toxic has closed their connection, to
// fix the order of their events. It is shorter than staggerStep.
const closeStep = 101 * time.Nanosecond

var copyBuffers = sync.Pool{New: func() any { return new([32 << 10]byte) }}

// newToxicChain copies src to dst. Then it calls end, which closes dst.
func newToxicChain(src, dst *memnet.Conn, running *atomic.Int64, end func(dst *memnet.Conn)) *toxicChain {
	head, tail := make(chan *stream.StreamChunk), make(chan *stream.StreamChunk)
	first := idleStage(head, tail)
	c := &toxicChain{running: running, stages: []stage{first}}
	// A failed write closes the connection, as in Toxiproxy. The chain goes on, or data in
	// flight would block its goroutines.
	deliver := func(b []byte) {
		if _, err := dst.Write(b); err != nil {
			dst.Die()
		}
	}
	go func() {
		defer close(head)
		buf := copyBuffers.Get().(*[32 << 10]byte)
		defer copyBuffers.Put(buf)
		n, err := src.Read(buf[:])
		for ; err == nil; n, err = src.Read(buf[:]) {
			if c.used.Load() {
				head <- &stream.StreamChunk{Data: slices.Clone(buf[:n]), Timestamp: time.Now()}
			} else {
				deliver(buf[:n])
			}
		}
		if errors.Is(err, net.ErrClosed) { // the other direction has ended
			time.Sleep(closeStep)
		}
	}()
	c.start(first)
	go func() {
		for chunk := range tail {
			deliver(chunk.Data)
		}
		end(dst)
		c.ended.Store(true)
	}()
	return c
}

// newToxic makes Toxiproxy's form of a toxic.
func newToxic(name string, t chaos.Toxic) (*toxics.ToxicWrapper, error) {
	w := &toxics.ToxicWrapper{Name: name, Type: t.Type, Toxicity: 1}
	if toxics.New(w) == nil {
		return nil, fmt.Errorf("toxic %s: Toxiproxy has no such type", t.Type)
	}
	attributes, err := json.Marshal(t.Attributes)
	if err == nil {
		err = json.Unmarshal(attributes, w.Toxic)
	}
	if err != nil {
		return nil, fmt.Errorf("toxic %s: %w", t.Type, err)
	}
	return w, nil
}

// add appends a toxic.
func (c *toxicChain) add(t *toxics.ToxicWrapper) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.used.Store(true)
	last := c.stages[len(c.stages)-1]
	between, behind := make(chan *stream.StreamChunk, t.BufferSize), make(chan *stream.StreamChunk)
	added, idle := stage{toxics.NewToxicStub(between, behind), t}, idleStage(behind, nil)
	c.stages = append(c.stages, added, idle)
	if c.ended.Load() || !last.InterruptToxic() {
		idle.Output = between // which nobody uses
		added.Close()
		idle.Close()
		return
	}
	idle.Output, last.Output = last.Output, between
	if s, ok := t.Toxic.(toxics.StatefulToxic); ok {
		added.State = s.NewState()
	}
	c.start(idle)
	c.start(added)
	c.start(last)
}

// remove takes a toxic out, if it is there, and delivers the data that it held back. It calls breaks if the
// toxic has closed the connection, or is about to. A chain that is closing keeps the stage, which does nothing any more.
func (c *toxicChain) remove(name string, breaks func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	i := slices.IndexFunc(c.stages, func(s stage) bool { return s.toxic.Name == name })
	if i < 0 {
		return
	}
	before, gone, idle := c.stages[i-1], c.stages[i], c.stages[i+1]
	switch {
	case !gone.InterruptToxic():
		if _, isReset := gone.toxic.Toxic.(*resetPeer); closes(gone.toxic.Type) && !isReset { // which has reported it
			breaks()
		}
	case closesAtRemoval(gone.toxic.Toxic):
		breaks()
		gone.Close()
		go gone.discard()
	case gone.flush(before) && idle.InterruptToxic():
		before.Output = idle.Output
		c.stages = slices.Delete(c.stages, i, i+2)
		c.start(before)
	}
}

// closesAtRemoval reports whether a toxic that has stopped ends its connection, because it may have dropped data.
func closesAtRemoval(t toxics.Toxic) bool {
	if reset, ok := t.(*resetPeer); ok {
		return reset.due != nil
	}
	_, ok := t.(toxics.CleanupToxic)
	return ok
}

// flush stops the stage before s, and forwards all that waits between the two. The
// stage before may be blocked in a write, so both must happen at once. flush reports
// whether the connection is still open.
func (s stage) flush(before stage) (open bool) {
	stopped := make(chan bool, 1)
	go func() { stopped <- before.InterruptToxic() }()
	for !open || len(s.Input) > 0 {
		select {
		case open = <-stopped:
		case chunk := <-s.Input:
			if chunk == nil {
				s.Close()
				return false
			}
			_ = s.WriteOutput(chunk, flushTimeout)
		}
	}
	return true
}

// flushTimeout is how long Toxiproxy waits for the next stage before it drops a chunk.
const flushTimeout = 5 * time.Second

// resetPeer is Toxiproxy's reset_peer: it drops the first data of its stream, waits for the timeout, and
// closes the connection. The original cannot be interrupted while it waits, so a change of the chain would
// hold a mutex for that long, which stops virtual time.
type resetPeer struct {
	timeout time.Duration
	breaks  func()           // called just before it closes the connection
	due     <-chan time.Time // nil until the first data, or the end of the stream
}

func (r *resetPeer) Pipe(s *toxics.ToxicStub) {
	for input := s.Input; ; {
		select {
		case <-s.Interrupt:
			return
		case chunk := <-input:
			if r.due == nil {
				r.due = time.After(r.timeout)
			}
			if chunk == nil {
				input = nil
			}
		case <-r.due:
			r.breaks()
			s.Close()
			return
		}
	}
}
