//go:build ci

package secondopinion

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/historytest"
	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/check"
)

var histories = flag.Int("histories", testneeds.Size(2000, 30_000), "random histories to ask about")

// Random histories: clients take turns at random, and now and then something breaks.
func TestRandomHistories(t *testing.T) {
	var c comparison
	for i := range uint64(*histories) {
		seed := testneeds.FirstSeed() - 1 + i
		h, events := random(seed)
		j := check.NewJudge(h)
		historytest.Record(h, events, j.Event)
		c.compare(t, fmt.Sprintf("random history %d", seed), events, j.Report())
	}
	c.finish(t, *histories/20)
}

// player is a client of a random history.
type player struct {
	name           string
	section        int
	next           func(*player) // its next step
	version, stock int64         // that it read
	dead           bool
}

// world is a lock with leases and a resource that work as they should, but for what the
// dice plant: keys that lapse, clients that enter without asking, release what is not
// theirs, write late or die.
type world struct {
	rng            *rand.Rand
	events         []history.Event
	owner          *player
	stock, version int64
	late           []history.Event // writes that are still in the network
	plain          bool            // Release deletes any key, and always succeeds
	broken         float64
}

func random(seed uint64) (history.Header, []history.Event) {
	rng := rand.New(rand.NewPCG(seed, 7))
	w := &world{rng: rng, stock: 100, plain: rng.IntN(3) == 0, broken: []float64{0, 0.02, 0.1, 0.3}[rng.IntN(4)]}
	h := history.Header{Version: history.FormatVersion, Mode: "sim", Clients: []string{"A", "B", "C", "D"}[:2+rng.IntN(3)], Lease: 30e9, Stock: w.stock, Sections: 4}
	var players []*player
	for _, name := range h.Clients {
		players = append(players, &player{name: name, next: w.ask})
	}
	for range 40 + rng.IntN(80) {
		if w.owner != nil && w.plants() {
			w.emit(nil, history.Event{Kind: history.Expired, Owner: w.owner.name})
			w.owner = nil
		}
		if len(w.late) > 0 && rng.IntN(8) == 0 {
			w.apply(w.late[0])
			w.late = w.late[1:]
		}
		if p := players[rng.IntN(len(players))]; !p.dead {
			p.next(p)
		}
	}
	w.emit(nil, history.Event{Kind: history.End, Value: w.stock})
	return h, w.events
}

// plants throws the dice for something that breaks.
func (w *world) plants() bool { return w.rng.Float64() < w.broken }

// plantsRarely is for what would end most of a history.
func (w *world) plantsRarely() bool { return w.rng.Float64() < w.broken*w.broken }

func (w *world) emit(p *player, e history.Event) {
	e.Seq = len(w.events) + 1
	e.At = int64(e.Seq) * 1e9
	if p != nil {
		e.Client, e.Section = p.name, p.section
	}
	w.events = append(w.events, e)
}

func (w *world) do(p *player, k history.Kind) { w.emit(p, history.Event{Kind: k}) }

func (w *world) ask(p *player) {
	p.section++
	w.do(p, history.Waiting)
	p.next = w.take
}

func (w *world) take(p *player) {
	switch {
	case w.owner == nil && w.plantsRarely(): // it is told that it has the lock, and has no key
	case w.owner == nil:
		w.owner = p
		w.emit(p, history.Event{Kind: history.Locked, Dur: 30e9})
		if w.plants() { // the answer is lost, and it asks again
			w.emit(p, history.Event{Kind: history.Refused, Detail: "timeout"})
			p.next = w.ask
			return
		}
	case w.owner == p && w.rng.IntN(2) == 0: // its own key, from a try of which it did not hear
	case !w.plants():
		return // it waits on
	}
	w.do(p, history.Acquired)
	w.do(p, history.Entered)
	p.next = w.read
}

func (w *world) read(p *player) {
	p.version, p.stock = w.version, w.stock
	w.emit(p, history.Event{Kind: history.Read, Value: p.stock, Version: p.version})
	p.next = w.work
}

func (w *world) work(p *player) {
	switch {
	case w.plantsRarely():
		w.do(p, history.Crashed)
		p.dead = true
	case w.owner != p && w.rng.IntN(2) == 0:
		w.do(p, history.Noticed)
		p.next = w.leave
	case w.rng.IntN(4) == 0:
		p.next = w.leave // it had nothing to write
	default:
		w.do(p, history.Checked)
		p.next = w.write
	}
}

func (w *world) write(p *player) {
	e := history.Event{Kind: history.Wrote, Client: p.name, Section: p.section, Value: p.stock - 1, Version: p.version}
	if w.plants() { // it arrives late, perhaps after the next holder has come
		w.do(p, history.Unanswered)
		w.late = append(w.late, e)
	} else {
		w.apply(e)
	}
	p.next = w.leave
}

// apply lets a write take effect.
func (w *world) apply(e history.Event) {
	w.stock = e.Value
	w.version++
	w.emit(nil, e)
}

func (w *world) leave(p *player) {
	w.do(p, history.Left)
	p.next = w.release
}

func (w *world) release(p *player) {
	w.do(p, history.Releasing)
	p.next = func(p *player) {
		held := w.owner == p
		if w.owner != nil && (held || w.plain) {
			w.emit(p, history.Event{Kind: history.Unlocked, Owner: w.owner.name})
			w.owner = nil
		}
		p.next = func(p *player) {
			detail := ""
			if !held && !w.plain {
				detail = "not held"
			}
			w.emit(p, history.Event{Kind: history.Released, Detail: detail})
			p.next = w.ask
		}
	}
}
