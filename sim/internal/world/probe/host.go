package probe

import (
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/sim/internal/strategy"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
)

// onOneHost returns a prober whose clients are the workers of one host.
func (p prober) onOneHost() prober {
	play := p.play
	p.play = func(j engine.Job) engine.Outcome {
		j.OneHost = true
		return play(j)
	}
	return p
}

// SharedToken returns what two clients both store in their key, or "" if their tokens differ. t is the result of [Run].
func SharedToken(s strategy.Strategy, t *history.Traits, play func(engine.Job) engine.Outcome) string {
	if stored, isShared := fittedProber(s, t, play).firstToken(); isShared {
		return stored
	}
	return ""
}

func (p prober) sharesToken() bool {
	_, isShared := p.firstToken()
	return isShared
}

// firstToken returns what the first of two clients stores, and whether the second enters with the same token.
// Neither has to wait, so a counter in the token is equal for both.
func (p prober) firstToken() (stored string, isShared bool) {
	out := p.run("clients: 2\nsections: 1\nwork: 10ms\nwait: 1s\nlimit: 10s\nclient: {attempts: 1}\nfaults: [hang: {client: B, at: 0s, for: 2s}]")
	owners, isShared, entries := map[int]string{}, false, 0
	for _, e := range out.Events {
		switch {
		case e.Kind == history.Entered:
			entries++
		case e.Kind == history.SameToken:
			isShared = true
		case e.Kind == history.Command && e.Reply == history.Held:
			owner, known := owners[e.Token]
			owners[e.Token], isShared = e.Client, isShared || known && owner != e.Client
		}
	}
	// A claim that keeps the second client out never compares its token.
	return out.Survey.Stored, isShared && (!p.strategy.Claim || entries > 1)
}
