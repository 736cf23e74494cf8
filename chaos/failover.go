package chaos

import (
	"cmp"
	"time"

	"github.com/lockchaos/simrun/internal/base/text"
)

// failoverSpec puts the replica in the place of the Redis server, as
// Sentinel, a cluster or a cloud's hosted Redis does. Replication is
// asynchronous: writes that the dead server had acknowledged but not yet replicated
// are lost (Redis documentation, "Distributed locks", "Why failover-based
// implementations are not enough"; redisson#5256).
var failoverSpec = Spec{
	Name:    "failover",
	Doc:     "promotes the replica of Redis, which lags behind",
	Brief:   "Redis fails over",
	Class:   ClassLostKey,
	Effects: []Effect{Blocks, LosesKey, LosesData},
	Params: []Param{
		{Name: "lag", Kind: KindDuration, Required: true, Label: "how far behind the replica is",
			Doc: "how far behind the replica is, such as 500ms, unless WAIT has confirmed more; the same for all failovers of a scenario"},
		{Name: "old", Kind: KindWord, OneOf: []string{dies, hangs, demoted, keepsWriting},
			Doc: "dies: the old primary's connections close; hangs: they stay open and silent; replica: they stay open and read-only; primary: they go on writing to it for 10 s, as after a planned failover; dies if absent"},
	},
	New: func(a Args) (Fault, error) {
		lag := a.Durations["lag"]
		return failover{lag, cmp.Or(a.Words["old"], dies)}, positive("lag", lag)
	},
	Text: func(a Args) string {
		does := map[string]string{dies: "kills Redis", hangs: "lets Redis hang", demoted: "makes Redis read-only", keepsWriting: "lets Redis go on for its old connections"}[cmp.Or(a.Words["old"], dies)]
		return does + " and promotes its replica, which is " + text.Duration(a.Durations["lag"]) + " behind"
	},
}

// What becomes of the old primary.
const (
	dies         = "dies"
	hangs        = "hangs"
	demoted      = "replica"
	keepsWriting = "primary"
)

// splitFor is how long an old primary goes on after SENTINEL FAILOVER. Sentinel makes it a replica only
// when it has seen it in the wrong role for 8 s, and then closes its connections.
const splitFor = 10 * time.Second

type failover struct {
	lag time.Duration
	old string
}

// Lingers implements [Lingering]: a client learns of a hung server only by its timeout.
func (f failover) Lingers() time.Duration {
	switch f.old {
	case hangs:
		return patience
	case keepsWriting:
		return splitFor
	}
	return 0
}

// Prepare gives Redis its replica from the start of the run.
func (f failover) Prepare(w World) error { return w.Replicate(f.lag) }

// Inject fires again for each old connection that fails, because a client may use it much later.
func (f failover) Inject(w World, _ string, fired func(string)) (func(), error) {
	switch f.old {
	case dies:
		return once(fired)(w.Promote())
	case keepsWriting:
		return once(fired)(w.Split(splitFor, fired))
	default:
		return once(fired)(w.Demote(f.old == hangs, fired))
	}
}
