//go:build ci

package bruteforce

import (
	"fmt"
	"strings"
	"time"

	"github.com/lockchaos/simrun/reports/results"
)

// fault is a kind of fault that has a limit.
type fault struct {
	kind results.LimitKind
	yaml string // takes the length and the trigger

	hitsAll        bool // it has no victim, and keeps the rival out too
	hitsClock      bool // it has no victim, and keeps nobody out
	haltsWork      bool
	awaitsARequest bool // all moments between two requests give the same run
}

var faults = []fault{
	{kind: "pause", yaml: "pause: {for: %v, %s}", haltsWork: true},
	{kind: "hang", yaml: "hang: {for: %v, %s}", haltsWork: true},
	{kind: "partition", yaml: "partition: {for: %v, %s}"},
	{kind: "partition", yaml: "partition: {mode: retransmit, for: %v, %s}"},
	{kind: "dropped", yaml: "partition: {mode: drop, for: %v, %s}"},
	{kind: "reset", yaml: "toxic: {type: reset_peer, stream: upstream, for: %v, %s}"},
	{kind: "refused", yaml: "refuse: {error: BUSY, for: %v, %s}", hitsAll: true},
	{kind: "down", yaml: "redis-restart: {data: kept, for: %v, %s}", hitsAll: true},
	{kind: "delayed", yaml: "message: {do: delay, by: %v, %s}", awaitsARequest: true},
	{kind: "late-grant", yaml: "message: {do: delay, part: reply, by: %v, %s}", awaitsARequest: true},
}

var crash = fault{kind: "crash", yaml: "crash: {%.0s%s}"}

var clockJump = fault{kind: "clock-jump", yaml: "clock-jump: {by: %v, %s}", hitsClock: true}

// setting is a scenario without its fault. The fault is meant for the last hold of A, and B is the rival.
type setting struct {
	lease, work time.Duration
	numbers     string        // further keys of the scenario
	earlier     int           // how often A has had the lock before
	rest        time.Duration // before each hold
	wait        time.Duration // if not 0, C has the lock when A arrives, and keeps it for this long
	cut         time.Duration // the last hold works that much less
	isPatient   bool          // clients wait for a reply however long it takes
}

func (s setting) sections() int { return s.earlier + 1 }

// yaml returns the scenario with some faults.
func (s setting) yaml(entries ...string) []byte {
	clients, keys := 2, s.numbers
	for nth := 1; nth <= s.earlier && s.cut > 0; nth++ {
		entries = append(entries, fmt.Sprintf("hang: {client: A, on: entered, nth: %d, for: %v}", nth, s.cut))
	}
	if s.earlier > 1 { // further holds of the rival would only take time
		entries = append(entries, "crash: {client: B, on: released}")
	}
	if s.wait > 0 {
		clients = 3
		entries = append(entries, arrives("A", max(s.work-s.wait, 0)+time.Millisecond))
	}
	if longer := max(s.wait-s.work, 0) + s.cut; s.wait > 0 && longer > 0 {
		entries = append(entries, fmt.Sprintf("hang: {client: C, on: entered, for: %v}", longer))
	}
	if s.isPatient {
		keys += "client: {reply-timeout: 1h}\n"
	}
	// With a fixed latency, a run has the times of the fault-free run until its fault begins.
	return fmt.Appendf(nil, `name: grid
summary: One scripted fault meets a rival.
network: 100us
require: {sections: 1}
wait: 1h
limit: 9h
bounds: {starved: 1h}
clients: %d
sections: %d
lease: %v
work: %v
think: %v
%sfaults:
  - %s
`, clients, s.sections(), s.lease, s.work-s.cut, s.rest, keys, strings.Join(entries, "\n  - "))
}

func arrives(client string, at time.Duration) string {
	return fmt.Sprintf("hang: {client: %s, at: 0s, for: %v}", client, at)
}

// script returns the scenario in which a fault begins at a point.
func (p point) script(f fault, length time.Duration) []byte {
	trigger, arrival := fmt.Sprint("at: ", p.at), p.at
	if p.step != "" {
		nth := p.nthOfA
		if f.hitsAll || f.hitsClock {
			nth = p.nthOfAll
		}
		trigger = fmt.Sprintf("on: %s, nth: %d", p.step, nth)
	}
	if f.hitsAll { // after failed tries, the rival's Redis client would be slow to connect
		arrival += length
	} else if !f.hitsClock {
		trigger += ", client: A"
	}
	if p.isEarlier { // the fault decides when the last hold begins, and the rival must not take its place
		awaitsEntry := fmt.Sprintf("hang: {client: B, at: %v, for: 30m, until: entered}", p.at)
		return p.yaml(fmt.Sprintf(f.yaml, length, trigger), arrives("B", arrival+time.Millisecond), awaitsEntry)
	}
	arrival = max(arrival, p.granted) - p.rest // B also rests before its first hold
	return p.yaml(fmt.Sprintf(f.yaml, length, trigger), arrives("B", arrival+50*time.Microsecond))
}
