package sweep

import (
	"strings"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/base/dialect"
	"github.com/lockchaos/simrun/internal/history"
)

// Fault is one thing that can happen at a message.
type Fault struct {
	Name string // in the names of cases
	Text string // completes the sentence "At this message,"
	Kind string // the fault of package chaos

	params   string // for the workloads' lease of 30 s
	fits     func(Message) bool
	ofRedis  bool // it hits Redis right after the message, and not a client
	inScript bool // it hits one call of a script
	// testsState marks one fault for each way in which a call fails or is held up. What a lock does then may depend
	// on what it has kept from an earlier try or hold.
	testsState bool
}

// Faults lists what a sweep tries. A fault's name is part of replay commands, so it never changes.
var Faults = []Fault{
	{Name: "drop", Text: "the message is lost", Kind: "message", params: "do: drop"},
	{Name: "drop-reply", Text: "the reply is lost", Kind: "message", params: "do: drop, part: reply", fits: isCommand},
	{Name: "reset", Text: "the connection is reset", Kind: "message", params: "do: reset", testsState: true},
	{Name: "reset-reply", Text: "the connection is reset before the reply", Kind: "message", params: "do: reset, part: reply", fits: isCommand},
	{Name: "slow", Text: "the message takes 1 s", Kind: "message", params: "do: delay, by: 1s"},
	{Name: "slow-reply", Text: "the reply takes 1 s", Kind: "message", params: "do: delay, by: 1s, part: reply", fits: isCommand},
	{Name: "late", Text: "the message arrives while the next holder works", Kind: "message", params: "do: delay, by: 61s, until: entered, plus: 1ms"},
	{Name: "expired", Text: "the message takes longer than the lease", Kind: "message", params: "do: delay, by: 31s"},
	{Name: "half-open", Text: "the connection dies, and Redis does not notice", Kind: "message", params: "do: half-open, open: redis", fits: listens},
	{Name: "deaf", Text: "the connection dies, and neither side notices", Kind: "message", params: "do: half-open, open: both", fits: listens},
	{Name: "busy", Text: "Redis answers BUSY", Kind: "message", params: "do: error, error: BUSY", fits: fails(chaos.Message{Error: "BUSY"}), testsState: true},
	{Name: "proxy-error", Text: "a proxy answers with an error, although Redis has applied it", Kind: "message", params: "do: error, part: reply",
		fits: fails(chaos.Message{Error: dialect.ProxyError, Reply: true})},
	{Name: "fail-call", Text: "a call inside the script fails", Kind: "message", params: "do: error", inScript: true},
	{Name: "cancel", Text: "the caller's context ends", Kind: chaos.Cancel, fits: func(m Message) bool { return m.InCall }, testsState: true},
	{Name: "cut", Text: "the client is cut off for longer than the lease", Kind: "partition", params: "for: 41s", testsState: true},
	{Name: "pause", Text: "the client is paused for longer than the lease", Kind: "pause", params: "for: 41s", testsState: true},
	{Name: "crash", Text: "the client crashes", Kind: "crash", fits: func(m Message) bool { return m.Rivals }},
	{Name: "evict", Text: "Redis evicts the key", Kind: "delete", params: "keys: lock", fits: leavesKey, ofRedis: true},
	{Name: "failover", Text: "Redis hangs, and Sentinel promotes its replica", Kind: "failover", params: "lag: 1ms, old: hangs",
		fits: func(m Message) bool { return leavesKey(m) || (isCommand(m) && listens(m)) }, ofRedis: true},
}

func isCommand(m Message) bool { return m.Command != Published }

// listens selects the connections that wait for Redis. On any other, a half-open connection is the
// same as drop or reset.
func listens(m Message) bool {
	return m.Command == Published || strings.HasSuffix(m.Command, "subscribe") || history.Blocks(m.Command)
}

// fails selects the commands that can get an error.
func fails(with chaos.Message) func(Message) bool {
	with.Do = chaos.Error
	return func(m Message) bool { return isCommand(m) && with.Fits(m.Command) }
}

// leavesKey selects the commands that write the key. Evicting it after another one would repeat these.
func leavesKey(m Message) bool { return m.Effect == Takes || m.Effect == Renews }

// Hits lists the faults that can happen at a message.
func Hits(m Message) (all []Hit) {
	for i := range Faults {
		f := &Faults[i]
		if f.fits != nil && !f.fits(m) {
			continue
		}
		h := Hit{Fault: f, Client: m.Client, Command: m.Command, Nth: m.Nth}
		if f.ofRedis {
			h.Client, h.Nth = "", m.NthOfAll
		}
		if spec, _ := chaos.Lookup(f.Kind); spec.Aims() {
			h.Server = m.Server
		}
		if !f.inScript {
			all = append(all, h)
			continue
		}
		for h.Call = 1; h.Call <= m.Calls; h.Call++ {
			all = append(all, h)
		}
	}
	return all
}
