package limit

import (
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

var slowNetwork = rule.Entry{
	Name:     "slow-network",
	Harm:     "a lease ends before the reply to its renewal if the network is slow for that lease",
	When:     "the network is slow",
	Measured: true,
	Evidence: "the scenario's latency is a large part of the lease, and a request was on its way",
	Fix:      rule.Fix{Summary: "choose a lease of at least 100 times the latency"},
	// A scenario that allows cut-off expects replies to come too late.
	AllowedWith: "cut-off",
	Overrides:   []string{"cap"},
	Rules: []rule.Rule{
		rule.On("expiry", func(x *question.Expiry) *rule.Clue { return outrun(x.Hold, x.Due) }),
		rule.On("abort", func(a *question.Abort) *rule.Clue { return outrun(a.Hold, a.GaveUp.At) }),
	},
}

// outrun returns a clue if the lease ended at a time because the network was too slow to renew it.
func outrun(h *attempt.Hold, end int64) *rule.Clue {
	if !h.SlowNetwork() || !h.Traits().Renews {
		return nil
	}
	return rule.When(h.AwaitsReplyAt(end), "%s's lease of %s is too short for a latency of %s", h.Thread, rule.Span(h.Life), rule.Span(h.Header.Latency))
}
