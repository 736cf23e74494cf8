package check

import (
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/state"
)

// broken-rule: the application reported that one of its own rules is broken. The proof has the latest
// uses of the shared record that its client used last.
var brokenRuleProperty = Property{
	Name: BrokenRule, Unit: Count, Severity: Corruption, Needs: Rules,
	Broken:    "the application broke a rule of its own",
	DependsOn: "what the rule says",
	watch: func(b breaches) checker {
		return &brokenRule{breaches: b, uses: map[string][]use{}, latest: map[*state.Client]string{}}
	},
}

// BrokenRule is the name of the property that the application judges itself.
const BrokenRule = "broken-rule"

// maxUses bounds the uses of a record that a proof shows.
const maxUses = 8

type brokenRule struct {
	breaches
	uses   map[string][]use         // by the record's key
	latest map[*state.Client]string // the key that each client used last
}

type use struct {
	by *state.Client
	state.Ref
}

func (b *brokenRule) event(e *attempt.Event) {
	switch c := b.st.Who; e.Kind {
	case history.Accessed:
		uses := append(b.uses[e.Text], use{c, b.st.Now})
		b.uses[e.Text], b.latest[c] = uses[max(0, len(uses)-maxUses):], e.Text
	case history.Violated:
		clients, refs := []*state.Client{c}, []state.Ref{b.st.Now}
		if key, used := b.latest[c]; used {
			for _, u := range b.uses[key] {
				clients, refs = append(clients, u.by), append(refs, u.Ref)
			}
		}
		b.add(1, named(clients...), proof(refs...), "the rule %q is broken: %s", e.Detail, e.Text)
	}
}
