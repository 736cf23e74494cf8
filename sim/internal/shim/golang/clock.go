package golang

import (
	"hash/crc32"
	"slices"
	"time"

	"github.com/tetratelabs/wazero/sys"

	"github.com/lockchaos/simrun/sim/internal/shim/wire"
)

// epoch is when each bubble begins.
var epoch = time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC)

func (p *Process) clock(a arguments) uint64 {
	const wallClock = 0
	elapsed, wall := p.step.Now, p.step.ExactWall
	if p.isTimeless { // machines start a moment apart
		elapsed, wall = 0, epoch.Add(-time.Duration(crc32.ChecksumIEEE([]byte(p.machine.Client)))%time.Second)
	}
	now := uint64(p.machine.Uptime + elapsed)
	if a.at(0) == wallClock {
		now = uint64(wall.UnixNano())
	}
	little.PutUint64(p.memory(a.at(2), 8), now)
	return 0
}

func (p *Process) isSkewed(arguments) uint64 {
	if p.step.Skewed && !p.answer.ReadWall {
		return 1
	}
	return 0
}

func (p *Process) readWall(arguments) uint64 {
	p.answer.ReadWall = true
	return 0
}

// subscription is something that Go's scheduler waits for, in the layout of WASI.
type subscription []byte

const subscriptionSize, eventSize = 48, 32

// The kinds of subscription.
const onClock, onRead, onWrite = 0, 1, 2

func (s subscription) kind() byte             { return s[8] }
func (s subscription) descriptor() uint64     { return uint64(little.Uint32(s[16:])) }
func (s subscription) timeout() time.Duration { return time.Duration(little.Uint64(s[24:])) }

// poll ends the step, because Go's scheduler has nothing to run. It returns in the first step in which something is due.
func (p *Process) poll(a arguments) uint64 {
	const never = 100 * 365 * 24 * time.Hour
	all := slices.Collect(slices.Chunk(subscription(p.memory(a.at(0), subscriptionSize*a.at(2))), subscriptionSize))
	var timer subscription
	var due time.Duration
	if all[0].kind() == onClock {
		timer, due, all = all[0], p.step.Now+min(all[0].timeout(), never), all[1:]
	}
	ready := p.ready(all, timer, due)
	for ; len(ready) == 0; ready = p.ready(all, timer, due) {
		p.answer.Next, p.isTimeless = due, false
		if !p.yield(struct{}{}) {
			panic(sys.NewExitError(0))
		}
	}
	for i, s := range ready {
		event := p.memory(a.at(1)+eventSize*uint64(i), eventSize)
		clear(event[copy(event, s[:8]):])
		event[10] = s.kind()
	}
	little.PutUint32(p.memory(a.at(3), 4), uint32(len(ready)))
	return 0
}

// ready returns what the process learns first. After a pause, a call comes before all else, and the seed decides
// between replies and timers.
func (p *Process) ready(descriptors []subscription, timer subscription, due time.Duration) (ready []subscription) {
	for _, s := range descriptors {
		if c := p.conns[s.descriptor()]; c != nil && !c.isReady(s.kind()) {
			continue
		}
		if s.descriptor() == wire.Control {
			return []subscription{s}
		}
		ready = append(ready, s)
	}
	isDue := timer != nil && due <= p.step.Now
	if isDue && (len(ready) == 0 || timer.timeout() > 0 && p.entropy.Uint64()%3 > 0) {
		return []subscription{timer}
	}
	return ready
}
