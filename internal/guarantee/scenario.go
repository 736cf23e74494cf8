package guarantee

import (
	"cmp"
	"fmt"
	"strings"
	"time"
)

// MostRivals leaves each client a letter.
const MostRivals = 'Z' - 'B'

// YAML returns the case as a scenario file.
func (c Case) YAML() []byte {
	// A wait and the bounds on it must never end a case early.
	long := 2*(c.Work+c.Length+c.Rollback) + 3*c.Lease + time.Minute
	cast := c.castWithWaiter()
	if c.Timed {
		cast, long = c.timedCast(), long+c.Work
	}
	turns, wait := "sections: 1\nthink: 0s", long
	if c.Again {
		cast, wait = c.castForNextHold(), 30*time.Second
		turns, long = fmt.Sprint("sections: 2\nthink: ", cmp.Or(c.At, (c.Lease/10).Round(time.Microsecond))), 2*long
	}
	lines := []string{
		"name: " + c.Name(), fmt.Sprintf("summary: %q", c.Summary()),
		fmt.Sprint("clients: ", cast.clients), turns, "network: 50us..100us", "require: {sections: 1}",
		fmt.Sprintf("lease: %v\nwork: %v\nwait: %v\nlimit: %[4]v\nbounds: {starved: %[4]v}", c.Lease, c.Work, wait, long),
	}
	if c.Quorum {
		lines = append(lines, "servers: 3")
	}
	if c.Rollback > 0 {
		lines = append(lines, fmt.Sprint("rollback: ", c.Rollback))
	}
	if delaysGrant := c.Kind == LateGrant && !c.Timed && !c.Polled; c.Patient || delaysGrant {
		lines = append(lines, fmt.Sprintf("client: {reply-timeout: %v}", long))
	}
	all := cast.delays
	if f, hasFault := c.fault(); hasFault {
		all = append(all, fmt.Sprintf(f.yaml, c.Length, cast.trigger, cast.victims))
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
	if c.Kind == LateGrant {
		all.trigger = "on: locked"
	}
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

// castForNextHold lets B ask from A's second acquire on. B thinks before it asks, as A does.
func (c Case) castForNextHold() cast {
	all := cast{clients: 1, trigger: "on: releasing", victims: "client: A"}
	if c.At == 0 { // a client that is refused need not poll through its lease
		all.keys = []string{"client: {attempts: 1}"}
	} else {
		all.arrives(c.Work+c.At+ShortestWork, "")
	}
	return all
}

func (c Case) timedCast() cast {
	all := cast{clients: 1, trigger: fmt.Sprint("at: ", c.At), victims: "client: A"}
	if c.Server > 0 {
		all.trigger += fmt.Sprint(", server: ", c.Server)
	}
	switch c.Company {
	case AfterHolder:
		all.clients, all.delays = 2, []string{fmt.Sprintf("hang: {client: A, at: 0s, for: %v}", ShortestWork/4)}
	case BeforeNext:
		all.arrives(c.At+max(c.Length-ShortestWork/4, 0), "")
	}
	for range c.Rivals {
		all.arrives(c.Arrival, "")
	}
	if len(all.delays) == 0 { // see [startOf]
		all.delays = []string{"noop: {at: 0s}"}
	}
	return all
}
