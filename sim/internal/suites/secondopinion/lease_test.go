//go:build ci

package secondopinion

import (
	"github.com/anishathalye/porcupine"

	"github.com/lockchaos/simrun/internal/history"
)

// hold is one lease of a client, from when it asked for it. A release is for its own hold
// alone, however late it comes.
type hold struct {
	client string
	number int
}

// Calls of the lease question.
type (
	grant     struct{ hold } // the hold begins
	giveUp    struct{ hold } // it ends by Release
	mayGiveUp struct{ hold } // … or perhaps not: Release failed, or nobody heard its answer
	lapse     struct{ hold } // Redis dropped the client's key
)

// caller is what a client knows of its lock.
type caller struct {
	hold
	asked, granted, releasing int  // when; 0: not
	holds                     bool // it was told that it has the lock, and has not released it
	noticed                   bool // it knows that its lease is lost: what Release answers misleads nobody
}

// unanswered is the client's release that failed, or whose answer it did not live to hear.
func (c *caller) unanswered() (calls []porcupine.Operation) {
	if c.releasing > 0 {
		calls = append(calls, open(mayGiveUp{c.hold}, c.releasing))
	}
	c.holds, c.releasing = false, 0
	return calls
}

// answers are the calls to the lock as the clients saw them, with what Redis dropped. An
// acquire that failed is none of them: it may have taken the key, but nobody holds by it.
func answers(events []history.Event) (calls []porcupine.Operation) {
	clients := map[string]*caller{}
	owner := ""
	drop := func(seq int) {
		if owner != "" {
			calls = append(calls, call(lapse{clients[owner].hold}, seq, seq))
		}
		owner = ""
	}
	for _, e := range events {
		c := clients[e.Client]
		if c == nil {
			c = &caller{hold: hold{client: e.Client}}
			clients[e.Client] = c
		}
		switch e.Kind {
		case history.Waiting:
			*c = caller{hold: hold{e.Client, c.number + 1}, asked: e.Seq}
		case history.Acquired:
			// Redis tells when the key came to be, if it did: what lapsed before was another.
			calls = append(calls, call(grant{c.hold}, max(c.asked, c.granted), e.Seq))
			c.holds = true
		case history.Crashed: // a dead client needs no lock: whoever enters on its key does no harm
			if c.holds && c.releasing == 0 {
				c.releasing = e.Seq
			}
		case history.Noticed, history.Aborted:
			c.noticed = true
		case history.Releasing:
			c.releasing = e.Seq
		case history.Released:
			if e.Detail == "" && !c.noticed {
				calls = append(calls, call(giveUp{c.hold}, c.releasing, e.Seq))
				c.releasing = 0
			}
			calls = append(calls, c.unanswered()...)
		case history.Locked:
			if owner != e.Client { // the key went from one to the other
				drop(e.Seq)
			}
			owner, c.granted = e.Client, e.Seq
			if c.holds { // a renewal made the key anew
				calls = append(calls, call(grant{c.hold}, e.Seq, e.Seq))
			}
		case history.Expired:
			drop(e.Seq)
		case history.Unlocked:
			if e.Client == "" { // a third party
				drop(e.Seq)
			}
			owner = ""
		}
	}
	for _, c := range clients {
		calls = append(calls, c.unanswered()...)
	}
	return calls
}

// leases is a mutex that also falls free by itself.
var leases = porcupine.NondeterministicModel{
	Init: func() []any { return []any{hold{}} },
	Step: func(state, input, _ any) []any {
		holder, free := state.(hold), []any{hold{}}
		switch in := input.(type) {
		case grant:
			if holder.client == "" || holder.client == in.client {
				return []any{in.hold}
			}
		case giveUp:
			if holder == in.hold {
				return free
			}
		case mayGiveUp:
			if holder == in.hold {
				return []any{holder, hold{}}
			}
			return []any{holder}
		case lapse:
			if holder.client == in.client {
				return free
			}
			return []any{holder}
		}
		return nil
	},
}
