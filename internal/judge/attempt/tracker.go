package attempt

import (
	"cmp"

	"github.com/lockchaos/simrun/internal/history"
)

// Event is an event of a history, with its place in the record.
type Event struct {
	*history.Event
	// Attempt is never nil. For a request or its effect, it is the sender, and is empty if the history
	// does not show the thread. For another event, it is the present attempt of the event's client.
	Attempt *Attempt
	// Request is the event itself if it is a command, or else the command that caused it. It may be nil.
	Request *Request
	// Phase is set in an effect. It is that of the attempt when it sent the request.
	Phase Phase
}

// Tracker follows the steps of each thread's attempts. It leaves out requests and faults, so it also works
// for an excerpt of a history. The zero value is ready for use.
type Tracker struct {
	run     *Run
	current map[string]*Attempt  // by thread
	writing map[section]*Attempt // the attempts whose write may still arrive
}

// section identifies a critical section.
type section struct {
	thread string
	number int
}

// stages orders the steps that an attempt has only once.
var stages = map[history.Kind]int{
	history.Waiting: 1, history.Acquired: 2, history.Refused: 2, history.Entered: 3, history.Left: 4,
	history.Releasing: 5, history.Released: 6, history.Crashed: 7,
}

// Follow takes the next event, and keeps the pointer.
func (k *Tracker) Follow(raw *history.Event) *Event {
	e := &Event{Event: raw}
	if e.Kind == history.Command {
		e.Attempt = k.attemptOf(cmp.Or(e.Thread, e.Client))
		return e
	}
	e.Attempt = k.attemptOf(e.Client)
	stage, inside := stages[e.Kind], e.Attempt.Entered != nil && e.Attempt.Left == nil
	repeats := e.Kind == history.Restarted || stage > 0 && stage <= e.Attempt.stage
	switch {
	case repeats && !inside:
		delete(k.current, e.Client)
		e.Attempt = k.attemptOf(e.Client)
	case repeats && e.Kind != history.Left: // only an excerpt or a damaged file lacks the exit
		return e
	}
	e.Attempt.stage = max(e.Attempt.stage, stage)
	k.addStep(e)
	return e
}

// attemptOf returns a thread's present attempt. It is empty before the thread has asked for the lock.
func (k *Tracker) attemptOf(thread string) *Attempt {
	t := k.current[thread]
	if t == nil {
		if k.current == nil {
			k.current, k.writing = map[string]*Attempt{}, map[section]*Attempt{}
		}
		t = &Attempt{Run: k.run, Thread: thread}
		k.current[thread] = t
	}
	return t
}

func (k *Tracker) addStep(e *Event) {
	switch t := e.Attempt; e.Kind {
	case history.Waiting:
		t.Asked = e
	case history.Acquired:
		t.Acquired = e
	case history.Refused:
		t.Refused = e
	case history.Entered:
		t.Entered = e
	case history.Read:
		t.Read = cmp.Or(t.Read, e)
	case history.Checked:
		t.Checked = e
	case history.Signalled:
		t.Signalled = e
	case history.Noticed:
		t.Noticed = e
	case history.Aborted:
		t.Aborted = e
	case history.WorkFailed:
		t.Failed = e
	case history.Crashed:
		t.Crashed, t.Left = e, cmp.Or(t.Left, e)
	case history.Left:
		t.Left = cmp.Or(t.Left, e)
	case history.Releasing:
		t.Releasing = e
	case history.Released:
		t.Released = e
	case history.Closed: // one thread closes the lock of all
		for thread, sibling := range k.current {
			if SameProcess(thread, e.Client) && sibling.Asked != nil {
				sibling.Closed = cmp.Or(sibling.Closed, e)
			}
		}
	}
	k.followWrite(e)
}

// followWrite gives a write to the attempt that sent it, which may be long over.
func (k *Tracker) followWrite(e *Event) {
	switch s := (section{e.Client, e.Section}); e.Kind {
	case history.Checked, history.Unanswered:
		reads := k.run != nil && k.run.IsReader(e.Client)
		if t := e.Attempt; t.Entered != nil && t.Write == nil && !reads {
			k.writing[s], t.Writes = t, true
		}
	case history.Wrote, history.Rejected:
		e.Attempt = cmp.Or(k.writing[s], e.Attempt)
		if t := e.Attempt; t.Entered != nil && t.Entered.Section == e.Section {
			t.Write = e
		}
		delete(k.writing, s)
	}
}
