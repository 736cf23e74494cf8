package sweep

import (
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
	InCall   bool   `json:",omitempty"` // the client is in an acquire or a release
	Rivals   bool   `json:",omitempty"` // another client has sections left
	At       time.Duration
	Effect   string `json:",omitempty"` // on the lock's key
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

// Observe reads the history of a case.
func Observe(h history.Header, events []history.Event) *Trace {
	o := observer{counts: map[source]int{}, series: map[source][]int{}, calling: map[string]bool{}}
	o.working = slices.Clone(h.Clients)
	var fired []string
	for i := range events {
		switch e := &events[i]; e.Kind {
		case history.Done, history.Crashed:
			o.working = slices.DeleteFunc(o.working, func(thread string) bool { return thread == e.Client })
		case history.Fired:
			if !slices.Contains(fired, e.Fault) {
				fired = append(fired, e.Fault)
				o.restart()
			}
		}
		// What follows the last section cannot hurt a client.
		if len(o.working) > 0 {
			o.event(&events[i])
		}
	}
	t := &Trace{Fired: len(fired), Unfinished: len(o.working) > 0}
	for i, m := range o.messages {
		if o.repeated[i] {
			t.Thinned++
		} else {
			t.Messages = append(t.Messages, m)
		}
	}
	return t
}

// source is a kind of message of one client, or of all if client is empty.
type source struct {
	client, command string
	server          int // only in a series
}

type observer struct {
	working  []string // the threads that have sections left
	counts   map[source]int
	calling  map[string]bool // by thread: it is in an acquire or a release
	messages []Message
	repeated []bool           // for each of messages
	series   map[source][]int // the messages since a client or the key last changed its state
	sent     int              // the position of the latest command in messages, from 1; 0 if it is not there
}

// restart forgets the messages so far, because a further fault comes after the present one.
func (o *observer) restart() {
	o.messages, o.repeated, o.sent = nil, nil, 0
	clear(o.series)
}

func (o *observer) event(e *history.Event) {
	switch e.Kind {
	case history.Waiting, history.Releasing:
		o.calling[e.Client] = true
	case history.Acquired, history.Refused, history.Released:
		delete(o.calling, e.Client)
	}
	switch {
	case e.Kind == history.Command:
		o.command(e)
	case e.Kind == history.Published:
		o.add(o.count(e, Published))
	case e.Kind == history.Scripted && o.sent > 0:
		o.messages[o.sent-1].Calls = int(e.Value)
	case e.Kind == history.Renewed, e.Kind == history.Changed && e.Detail == history.KeyRenewed:
		o.effect(e, Renews)
	case e.Kind == history.Locked, e.Kind == history.Changed && e.Detail == history.KeyCreated:
		o.effect(e, Takes)
		clear(o.series)
	case e.Kind == history.Unlocked, e.Kind == history.Changed && e.Detail == history.KeyRemoved:
		o.effect(e, Frees)
		clear(o.series)
	case !e.Kind.Note():
		clear(o.series)
	}
}

func (o *observer) command(e *history.Event) {
	m := o.count(e, anyCommand)
	if plainName.MatchString(e.Detail) {
		m = o.count(e, e.Detail)
	}
	o.sent = 0
	if !chaos.Greets(e.Detail) {
		o.add(m)
		o.sent = len(o.messages)
	}
}

// count numbers a message as a fault's nth does.
func (o *observer) count(e *history.Event, command string) Message {
	client := history.Process(e.Client)
	own, all := source{client: client, command: command}, source{command: command}
	o.counts[own]++
	o.counts[all]++
	m := Message{Client: client, Command: command, Nth: o.counts[own], NthOfAll: o.counts[all], Server: e.Server, At: time.Duration(e.At)}
	m.Rivals = slices.ContainsFunc(o.working, func(thread string) bool { return history.Process(thread) != client })
	for thread := range o.calling {
		m.InCall = m.InCall || history.Process(thread) == client
	}
	return m
}

// add adds a message. Of a series of polls or renewals, it keeps the first two and the last.
func (o *observer) add(m Message) {
	of := source{m.Client, m.Command, m.Server}
	if series := o.series[of]; len(series) > 2 {
		o.repeated[series[len(series)-1]] = true
	}
	o.series[of] = append(o.series[of], len(o.messages))
	o.messages, o.repeated = append(o.messages, m), append(o.repeated, false)
}

// effect notes what the latest command did to the key.
func (o *observer) effect(e *history.Event, what string) {
	if o.sent > 0 && o.messages[o.sent-1].At == time.Duration(e.At) {
		o.messages[o.sent-1].Effect = what
	}
}
