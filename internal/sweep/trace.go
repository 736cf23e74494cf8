package sweep

import (
	"cmp"
	"regexp"
	"slices"
	"time"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/history"
)

// Trace is what a sweep learns from the history of a case.
type Trace struct {
	Fired      int       `json:",omitempty"` // the faults that took effect
	Unfinished bool      `json:",omitempty"` // a living client had sections left at the end
	Messages   []Message `json:",omitempty"` // those after the last fault began
	Thinned    int       `json:",omitempty"` // repeated messages that Messages leaves out
}

// Message is a command with its reply, or a published message.
type Message struct {
	Client   string
	Command  string // in lower case, or Published
	Nth      int    // among the client's messages with that name
	NthOfAll int    // among those of all clients
	Server   int    `json:",omitempty"`
	Calls    int    `json:",omitempty"` // the commands that its script called
	InCall   bool   `json:",omitempty"` // the client is in an acquire or a release that can be cancelled
	Rivals   bool   `json:",omitempty"` // another client has sections left
	At       time.Duration
	Effect   string `json:",omitempty"` // on the lock's key
	Call     string `json:",omitempty"` // the call into the lock that sent it
	Reply    string `json:",omitempty"` // see [history.Event]
	Script   string `json:",omitempty"` // names the calls of its script
	Again    bool   `json:",omitempty"` // its call has sent that command before, or follows a refused try
	Reused   bool   `json:",omitempty"` // the key has been freed before
}

// Published stands for the command of a published message.
const Published = string(history.Published)

// anyCommand stands for a command whose name cannot be part of a scenario's name, such as eval_ro.
const anyCommand = "command"

var plainName = regexp.MustCompile(`^[a-z]{2,16}$`)

// The effects of a command on the lock's key.
const (
	Takes  = "takes"
	Renews = "renews"
	Frees  = "frees"
)

// Observe reads the history of a case. Most runs get no further fault, and need no messages.
func Observe(h history.Header, events []history.Event, messages bool) *Trace {
	o := observer{traits: h.Traits, counts: map[source]int{}, calling: map[string]bool{}, sentBy: map[sending]bool{}}
	o.working, o.refused = slices.Clone(h.Clients), map[string]bool{}
	var fired []string
	for i := range events {
		switch e := &events[i]; e.Kind {
		case history.Done, history.Crashed:
			o.working = slices.DeleteFunc(o.working, func(thread string) bool { return thread == e.Client })
		case history.Fired:
			if !slices.Contains(fired, e.Fault) {
				fired = append(fired, e.Fault)
				o.messages, o.sent = nil, 0 // a further fault comes after this one
			}
		}
		// What follows the last section cannot hurt a client.
		if messages && len(o.working) > 0 {
			o.event(&events[i])
		}
	}
	t := &Trace{Fired: len(fired), Unfinished: len(o.working) > 0, Messages: thin(o.messages)}
	t.Thinned = len(o.messages) - len(t.Messages)
	return t
}

// observed is a message with its place among the others.
type observed struct {
	Message
	phase int // counts how often the key or a holder has changed its state
}

// thin keeps the first two and the last of each series, such as a waiter's polls or a holder's
// renewals. The messages of a series are alike, and nothing of weight happens between them.
func thin(all []observed) (kept []Message) {
	type series struct {
		source
		server, phase int
		script        string
	}
	of := func(m observed) series { return series{source{m.Client, m.Command}, m.Server, m.phase, m.Script} }
	last, seen := map[series]int{}, map[series]int{}
	for i, m := range all {
		last[of(m)] = i
	}
	for i, m := range all {
		if seen[of(m)]++; seen[of(m)] <= 2 || last[of(m)] == i {
			kept = append(kept, m.Message)
		}
	}
	return kept
}

// source is a kind of message of one client, or of all if client is empty.
type source struct{ client, command string }

// sending is a command of one call into the lock.
type sending struct {
	attempt       int
	call, command string
}

type observer struct {
	freed    bool
	sentBy   map[sending]bool
	working  []string // the threads that have sections left
	counts   map[source]int
	calling  map[string]bool // by thread: it is in an acquire or a release that can be cancelled
	refused  map[string]bool // by thread: its latest acquire has failed
	traits   *history.Traits
	messages []observed
	phase    int
	sent     int // the position of the latest command in messages, from 1; 0 if it is not there
}

// turningPoints end a series. A refusal does not, or a lock that only tries would have none.
var turningPoints = []history.Kind{history.Acquired, history.Noticed, history.Releasing, history.Released, history.Expired, history.Over}

func (o *observer) event(e *history.Event) {
	switch e.Kind {
	case history.Waiting:
		o.calling[e.Client] = o.traits.Cancels(history.InAcquire)
	case history.Releasing:
		o.calling[e.Client] = o.traits.Cancels(history.InRelease)
	case history.Acquired, history.Refused, history.Released:
		delete(o.calling, e.Client)
		o.refused[e.Client] = e.Kind == history.Refused
	}
	switch {
	case e.IsAnyCommand():
		o.command(e)
	case e.Kind == history.Published:
		o.add(o.count(e, Published))
	case e.Kind == history.Scripted && o.sent > 0:
		o.messages[o.sent-1].Calls, o.messages[o.sent-1].Script = int(e.Value), e.Detail
	case e.Kind == history.Renewed, e.Kind == history.Changed && e.Detail == history.KeyRenewed:
		o.effect(e, Renews)
	case e.Kind == history.Locked, e.Kind == history.Changed && e.Detail == history.KeyCreated:
		o.effect(e, Takes)
		o.phase++
	case e.Kind == history.Unlocked, e.Kind == history.Changed && e.Detail == history.KeyRemoved:
		o.effect(e, Frees)
		o.freed = true
		o.phase++
	case slices.Contains(turningPoints, e.Kind):
		o.phase++
	}
}

func (o *observer) command(e *history.Event) {
	m := o.count(e, anyCommand)
	if plainName.MatchString(e.Detail) {
		m = o.count(e, e.Detail)
	}
	by := sending{e.Of, e.Call, e.Detail}
	m.Call, m.Reply, m.Reused = e.Call, e.Reply, o.freed
	m.Again = o.sentBy[by] || o.refused[cmp.Or(e.Thread, e.Client)]
	o.sent, o.sentBy[by] = 0, true
	if !chaos.Greets(e.Detail) && !history.KeepsAlive(e.Detail) {
		o.add(m)
		o.sent = len(o.messages)
	}
}

// count numbers a message as a fault's nth does.
func (o *observer) count(e *history.Event, command string) Message {
	client := history.Process(e.Client)
	own, all := source{client, command}, source{"", command}
	o.counts[own]++
	o.counts[all]++
	m := Message{Client: client, Command: command, Nth: o.counts[own], NthOfAll: o.counts[all], Server: e.Server, At: time.Duration(e.At)}
	m.Rivals = slices.ContainsFunc(o.working, func(thread string) bool { return history.Process(thread) != client })
	for thread, cancellable := range o.calling {
		m.InCall = m.InCall || cancellable && history.Process(thread) == client
	}
	return m
}

func (o *observer) add(m Message) {
	o.messages = append(o.messages, observed{Message: m, phase: o.phase})
}

// effect notes what the latest command did to the key.
func (o *observer) effect(e *history.Event, what string) {
	if o.sent > 0 && o.messages[o.sent-1].At == time.Duration(e.At) {
		o.messages[o.sent-1].Effect = what
	}
}
