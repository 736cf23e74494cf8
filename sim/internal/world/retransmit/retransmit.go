// Package retransmit adds a toxic to Toxiproxy that acts as lost packets do on a TCP stream: data arrives with its
// sender's first retransmission after the outage. Virtual time and the embedded Toxiproxy of live mode both use it.
package retransmit

import (
	"sync"
	"time"

	"github.com/Shopify/toxiproxy/v2/stream"
	"github.com/Shopify/toxiproxy/v2/toxics"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/base/tcp"
)

func init() { toxics.Register(chaos.Retransmit, new(Toxic)) }

// Toxic is one outage. It may lie on several connections.
type Toxic struct {
	Delay int64 `json:"delay"` // the real microseconds that stand for [tcp.FirstTimeout]

	mu        sync.Mutex
	isHealed  bool
	held      int           // the connections that wait for a retransmission
	delivered chan struct{} // nil unless somebody waits for those
}

// GetBufferSize lets a sender write on during the outage, as the toxic latency does.
func (t *Toxic) GetBufferSize() int { return new(toxics.LatencyToxic).GetBufferSize() }

// Pipe holds back a stream's first data, and so all that follows it.
func (t *Toxic) Pipe(s *toxics.ToxicStub) {
	for {
		select {
		case <-s.Interrupt:
			return
		case chunk := <-s.Input:
			if chunk == nil {
				s.Close()
				return
			}
			if !t.pass(chunk, s) {
				return
			}
		}
	}
}

// pass forwards a chunk when it is due. After an interrupt it does so at once, and reports false.
func (t *Toxic) pass(chunk *stream.StreamChunk, s *toxics.ToxicStub) bool {
	defer func() { _ = s.WriteOutput(chunk, 0) }() // fails only if the connection has ended
	if !t.hold() {
		return true
	}
	defer t.release()
	scale := float64(tcp.FirstTimeout.Microseconds()) / float64(t.Delay)
	until := func(age time.Duration) time.Duration {
		return time.Until(chunk.Timestamp.Add(time.Duration(float64(age) / scale)))
	}
	sleep := func(d time.Duration) bool {
		select {
		case <-time.After(d):
			return true
		case <-s.Interrupt:
			return false
		}
	}
	for sent := tcp.Next(0); ; sent = tcp.Next(sent) {
		switch wait := until(sent); {
		case wait < 0: // an earlier toxic had the chunk then
		case !sleep(wait):
			return false
		case t.hasHealed():
			return sleep(until(tcp.Latest(sent)))
		}
	}
}

// hold counts a connection that waits, and reports false if the outage is over.
func (t *Toxic) hold() bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	if !t.isHealed {
		t.held++
	}
	return !t.isHealed
}

func (t *Toxic) release() {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.held--; t.held == 0 && t.delivered != nil {
		close(t.delivered)
	}
}

func (t *Toxic) hasHealed() bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.isHealed
}

// Heal ends the outage, and waits until no data is held or until stop is closed. Call it once, before the toxic is removed.
func (t *Toxic) Heal(stop <-chan struct{}) {
	t.mu.Lock()
	t.isHealed, t.delivered = true, make(chan struct{})
	if t.held == 0 {
		close(t.delivered)
	}
	t.mu.Unlock()
	select {
	case <-t.delivered:
	case <-stop:
	}
}
