package history

import (
	"strings"

	"github.com/lockchaos/simrun/internal/base/text"
)

// GivenKey stands for Env.Key in the name of a key.
const GivenKey = "<key>"

// UnwatchedKeys are the keys of a lock that has several, of which none shows the holder.
type UnwatchedKeys struct {
	Keys       []string `json:"keys"`                  // with [GivenKey]
	PerRequest bool     `json:"per_request,omitempty"` // Keys are those of two requests; otherwise each hold has them all
	OfClaim    bool     `json:"of_claim,omitempty"`    // it is a claim whose key names no holder, such as a set of periods
}

// Reason says why such a lock cannot be judged.
func (u UnwatchedKeys) Reason() string {
	if u.OfClaim {
		return "the claim's key shows no holder, so simrun cannot tell for how long it stands"
	}
	if u.PerRequest {
		return "the lock takes another key for each request (" + strings.Join(u.Keys, ", then ") + "), but simrun tests clients that contend for one"
	}
	return "the lock takes several keys (" + text.List(u.Keys) + "), and simrun cannot tell which show its holder"
}
