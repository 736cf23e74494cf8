package guarantee

import (
	"fmt"
	"strings"
	"time"
)

// YAML returns the case as a scenario file.
func (c Case) YAML() []byte {
	// A wait and the bounds on it must never end a case early.
	long := 2*(c.Work+c.Length+c.Rollback) + 3*c.Lease + time.Minute + c.Back
	cast, turns, work, wait := c.castWithWaiter(), "sections: 1\nthink: 0s", fmt.Sprint(c.Work), long
	switch {
	case c.Any:
		cast, work = c.castForAnyMoment(), fmt.Sprint(min(ShortestWork, c.Work), "..", c.Work)
	case c.Timed:
		cast, long = c.timedCast(), long+c.Work
		wait = long
	case c.EarlierHolds > 0:
		long = min(long*time.Duration(c.EarlierHolds+1), 4*LongestTime)
		cast, turns = c.castAfterHolds(long), fmt.Sprint("sections: ", c.EarlierHolds+1, "\nthink: 0s")
	case c.Again: // a client that is refused need not poll through its lease
		cast.clients, cast.delays, cast.keys, wait = 1, nil, []string{"client: {attempts: 1}"}, 30*time.Second
		turns, long = fmt.Sprint("sections: 2\nthink: ", (c.Lease/10).Round(time.Microsecond)), 2*long
	}
	lines := []string{
		"name: " + c.Name(), fmt.Sprintf("summary: %q", c.Summary()),
		fmt.Sprint("clients: ", cast.clients), turns, fmt.Sprintf("network: %dus..%dus", Latency.Microseconds()/2, Latency.Microseconds()), "require: {sections: 1}",
		fmt.Sprintf("lease: %v\nwork: %v\nwait: %v\nlimit: %[4]v\nbounds: {starved: %[4]v}", c.Lease, work, wait, long),
	}
	if c.Quorum {
		lines = append(lines, fmt.Sprint("servers: ", QuorumServers))
	}
	if c.Rollback > 0 {
		lines = append(lines, fmt.Sprint("rollback: ", c.Rollback))
	}
	all := cast.delays
	if f, hasFault := c.fault(); hasFault {
		all = append(all, fmt.Sprintf(f.yaml, c.Length, cast.trigger, cast.victims))
	}
	if c.Back > 0 {
		all = append(all, fmt.Sprintf("clock-jump: {by: %v, on: crashed}", -c.Back))
	}
	if lines = append(lines, cast.keys...); len(all) > 0 {
		lines = append(lines, "faults:\n  - "+strings.Join(all, "\n  - "))
	}
	return []byte(strings.Join(lines, "\n") + "\n")
}

// cast says who takes part in a case, and when.
type cast struct {
	clients          int
	delays           []string // the faults that let clients arrive later
	trigger, victims string   // of the case's own fault
	keys             []string // further keys of the scenario
}

// arrives adds the next client.
func (c *cast) arrives(after time.Duration, orUntil string) {
	c.delays = append(c.delays, fmt.Sprintf("hang: {client: %c, at: 0s, for: %v%s}", 'A'+c.clients, after, orUntil))
	c.clients++
}

func (c Case) castWithWaiter() cast {
	all := cast{clients: 1, trigger: fmt.Sprint("on: entered, after: ", c.At), victims: "client: A"}
	if c.Kind == Crash || c.Kind == Hang { // B's own polls decide how long it waits, and it may rest until the key expires
		all.keys = append(all.keys, "fit: to-lock")
	}
	if c.Polled { // a semaphore gets further holders, if the scenario requires a waiter
		all.victims, all.keys = "every: 1", append(all.keys, "happens: [contended]")
	}
	if !c.Waits() {
		all.arrives(c.Work+c.Length+c.Rollback+time.Second, ", until: expired")
		return all
	}
	all.arrives(ShortestWork/4, "")
	if c.Declared && c.Kind == Crash { // waiters that give up on a dead holder can only harm each other
		all.arrives(ShortestWork/4, "")
	}
	return all
}

func (c Case) castAfterHolds(longest time.Duration) cast {
	all := cast{clients: 1, trigger: fmt.Sprintf("on: entered, nth: %d, after: %v", c.EarlierHolds+1, c.At), victims: "client: A", keys: []string{"fit: to-lock"}}
	all.arrives(longest, ", until: crashed")
	return all
}

// castForAnyMoment has room for two rivals.
func (c Case) castForAnyMoment() cast {
	all := cast{clients: 3, trigger: atAnyMoment, victims: "client: A"}
	if c.Server > 0 {
		all.trigger += fmt.Sprint(", server: ", c.Server)
	}
	return all
}

func (c Case) timedCast() cast {
	all := cast{clients: 1, trigger: fmt.Sprint("at: ", c.At), victims: "client: A"}
	if c.Arrival > 0 {
		all.arrives(c.Arrival, "")
	}
	return all
}
