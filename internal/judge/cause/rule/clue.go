package rule

import (
	"fmt"
	"time"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
)

// Clue is a sentence and the events that support it.
type Clue struct {
	Text    string
	Events  []*attempt.Event
	Culprit *attempt.Event // see [Clue.Blame]
	Fix     string         // see [Clue.Advise]
	Doubt   doubt
	Refuted bool // see [Clue.Unless]
}

// doubt says how far the events support a clue.
type doubt int

const (
	Proven    doubt = iota
	unproven        // the history would show the proof, so a later entry may still answer
	Undecided       // the history cannot show the proof
)

// When returns a clue if the condition holds, and otherwise nil.
func When(condition bool, format string, args ...any) *Clue {
	if !condition {
		return nil
	}
	return &Clue{Text: fmt.Sprintf(format, args...)}
}

// See adds events to a clue. The clue and each event may be nil.
func (c *Clue) See(events ...*attempt.Event) *Clue {
	if c != nil {
		c.Events = append(c.Events, events...)
	}
	return c
}

// Blame names the event whose line the finding stands at, if that is not the question's own. The
// clue and the event may be nil.
func (c *Clue) Blame(e *attempt.Event) *Clue {
	if c != nil {
		c.Culprit = e
	}
	return c
}

// Advise replaces the entry's fix with one sentence, if the run shows that the usual steps would miss the mistake.
// The clue may be nil.
func (c *Clue) Advise(seen bool, fix string) *Clue {
	if c != nil && seen {
		c.Fix = fix
	}
	return c
}

// Unless withdraws a clue if a fact speaks against it. Its defect is then only suspected, so a lock that accepts it
// still accepts the violation. That changes only the name: no limit takes its place. The clue may be nil.
func (c *Clue) Unless(refuted bool) *Clue {
	if c != nil && refuted {
		c.Refuted = true
	}
	return c
}

// ProvenIf marks a clue that claims more about the lock's inner workings than the events show, unless
// there is proof. Its defect is then only suspected. The clue may be nil.
//
// A history without links cannot have the proof, and keeps the name that it had.
func (c *Clue) ProvenIf(r *attempt.Run, proof bool) *Clue {
	switch {
	case c == nil || proof || !r.Header.Records(history.RequestLinks):
	case r.Linked:
		c.Doubt = unproven
	default:
		c.Doubt = Undecided
	}
	return c
}

// Span is a time in nanoseconds that formats itself.
type Span int64

func (s Span) String() string { return text.Measured(time.Duration(s)) }
