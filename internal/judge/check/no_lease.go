package check

import (
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/state"
)

// no-lease: a client entered, although Redis had not held the key for it since it asked. Either there
// was no key, or it belonged to another holder that was not yet releasing.
//
// If clients never enter with the key, the lock may be using another key. It is then judged only if
// it tried to create the key and always failed. With several servers, a grant still counts after a
// fault has removed it, because the client cannot know.
var noLeaseProperty = Property{
	Name: "no-lease", Unit: Count, Severity: Exclusion, Needs: KeyOwner,
	Broken:    "a client entered although the server never held the key for it",
	DependsOn: "whether Redis takes the key, and what the lock makes of the answer",
	commands:  true,
	watch:     func(b breaches) checker { return &noLease{breaches: b, granted: map[*state.Client]map[int]bool{}} },
}

type noLease struct {
	breaches
	with   bool // a client entered with the key
	locked bool // the key existed at least once
	unkept bool // see [history.Unkept]

	granted          map[*state.Client]map[int]bool // the servers that granted the key since the client asked
	command, dropped action                         // the latest command, and the latest vote that a client lost
}

// action identifies an event of a client at one of several servers.
type action struct {
	client *state.Client
	server int
	at     int64
}

func (n *noLease) event(e *attempt.Event) {
	st, c := n.st, n.st.Who
	switch e.Kind {
	case history.Locked:
		n.locked = true
	case history.Unkept:
		n.unkept = true
	case history.Waiting:
		delete(n.granted, c)
	case history.Command:
		n.command = action{c, e.Server, e.At}
	case history.Voted:
		n.vote(e)
	case history.Fired:
		if d := n.dropped; d.at == e.At && d.server == e.Server && d.client != nil {
			n.grant(d.client, d.server)
		}
	case history.Entered:
		if c == nil || c.Entered != st.Now || c.Lost.Known() {
			return
		}
		switch o := st.Owner; {
		case o == c:
			n.with = true
		case !st.KeyExists && len(n.granted[c]) >= st.Header.Majority():
		case !st.KeyExists:
			n.add(1, named(c), proof(c.Asked, st.Now), "%s entered although %s had not held the key for it", c.Name, st.Header.ServerName())
		case o == nil || !o.Holds() || o.Releases() || o.Crashed:
		case c.Joined == o:
			n.add(1, named(c, o), proof(c.Asked, o.Locked, c.Join, st.Now), "%s entered on the key of %s: to the lock, both are the owner %s", c.Name, o.Name, o.Name)
		default:
			n.add(1, named(c, o), proof(c.Asked, o.Locked, st.Now), "%s entered although %s held the key for %s", c.Name, st.Header.ServerName(), o.Name)
		}
	}
}

// vote applies a server's vote. A client that removes its own key has given up the whole attempt.
func (n *noLease) vote(e *attempt.Event) {
	if lost := (action{n.st.ClientNamed(e.Owner), e.Server, e.At}); lost == n.command {
		delete(n.granted, lost.client)
	} else if lost.client != nil {
		delete(n.granted[lost.client], e.Server)
		n.dropped = lost
	}
	if e.Client != "" {
		n.grant(n.st.Who, e.Server)
	}
}

func (n *noLease) grant(c *state.Client, server int) {
	if n.granted[c] == nil {
		n.granted[c] = map[int]bool{}
	}
	n.granted[c][server] = true
}

func (n *noLease) end() []Violation {
	if n.with || n.unkept && !n.locked {
		return n.found
	}
	return nil
}
