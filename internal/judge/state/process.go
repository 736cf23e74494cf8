package state

import (
	"slices"

	"github.com/lockchaos/simrun/internal/history"
)

// Process is the threads of one client. A command or a fault may name only the process.
type Process struct{ threads []*Client }

func (st *State) addToProcess(c *Client) {
	name := history.Process(c.Name)
	if st.processes[name] == nil {
		st.processes[name] = &Process{}
	}
	c.Process = st.processes[name]
	c.Process.threads = append(c.Process.threads, c)
}

// Actor returns the process of the present event's client. It has no threads if the event names nobody.
func (st *State) Actor() *Process {
	if st.Who == nil {
		return &nobody
	}
	return st.Who.Process
}

var nobody Process

// Waits reports whether a thread's Acquire is running.
func (p *Process) Waits() bool { return slices.ContainsFunc(p.threads, (*Client).Waits) }

// Inside reports whether a thread is in its section.
func (p *Process) Inside() bool {
	return slices.ContainsFunc(p.threads, func(c *Client) bool { return c.Inside })
}

// Releases reports whether a thread's Release is running.
func (p *Process) Releases() bool {
	return slices.ContainsFunc(p.threads, func(c *Client) bool { return c.Releases() && !c.Crashed })
}

// Latest returns when the newest of the threads' attempts began, and when a thread last entered.
func (p *Process) Latest() (asked, entered int64) {
	for _, c := range p.threads {
		asked, entered = max(asked, RefOf(c.Attempt.Asked).At), max(entered, c.Entered.At)
	}
	return asked, entered
}
