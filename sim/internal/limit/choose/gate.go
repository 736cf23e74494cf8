package choose

import (
	"fmt"
	"path"
	"strconv"
	"strings"
	"time"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/guarantee"
	"github.com/lockchaos/simrun/internal/guarantee/advice"
	"github.com/lockchaos/simrun/internal/guarantee/thresholds"
	"github.com/lockchaos/simrun/internal/lockinfo"
	"github.com/lockchaos/simrun/internal/report/store"
	"github.com/lockchaos/simrun/reports/results"
)

// This file writes the requirements as scenario files. Each has one fault, because those of one file come together.

// shortestLag allows for round trips, which take longer in a scenario than in the search for limits.
const shortestLag = 100 * time.Millisecond

// GateFile is one scenario of a gate.
type GateFile struct {
	Path   string // in the result folder, with slashes
	Source []byte
}

// invariant is what one file of a gate asks.
type invariant struct {
	name, summary string
	fault         string        // its entry, or "" for none
	length        time.Duration // of the fault
	forbids       string        // the entries of expect
	longestWait   time.Duration // 0 if the file does not ask for one
}

// Gate returns the files that a lock passes if it meets the requirements.
func (q Question) Gate(chosen results.ChosenLock) (files []GateFile) {
	for _, one := range q.invariants() {
		files = append(files, GateFile{path.Join(store.GateFolder, one.name+".yaml"), []byte(q.scenario(one, chosen))})
	}
	return files
}

func (q Question) invariants() []invariant {
	const oneHolder, finishes = "two-holders: none", "two-holders: none, aborted: none"
	t := q.Thresholds
	atAnyMoment := func(name string, kind guarantee.Kind, length time.Duration, forbids, outcome string) invariant {
		return invariant{name, "After " + kind.Noun() + " (" + text.Duration(length) + ") at any moment, " + outcome, kind.AtAnyMoment(length), length, forbids, 0}
	}
	waitAfter := func(name, what string, kind guarantee.Kind, wait time.Duration) invariant {
		summary := "After " + what + ", the next client gets in within " + text.Duration(wait) + "."
		// The bounds count from the entry, so the fault comes then. The length of the work cannot matter.
		return invariant{name, summary, kind.AtEntry(2 * wait), 2 * wait, "starved: none, stuck: none", wait}
	}
	all := []invariant{{name: advice.Work, summary: "Without a fault, the work finishes with one holder.", forbids: finishes}}
	if t.Pause > 0 {
		all = append(all, atAnyMoment("pause", guarantee.Pause, t.Pause, finishes, "the work finishes with one holder."))
	}
	for _, kind := range guarantee.Outages {
		if t.Outage > 0 {
			all = append(all, atAnyMoment("outage-"+string(kind), kind, t.Outage, oneHolder, "there is one holder."))
		}
	}
	if t.ClockJump > 0 {
		all = append(all, atAnyMoment("clock-jump", guarantee.ClockJump, t.ClockJump, oneHolder, "there is one holder."))
	}
	if t.Wait > 0 { // no property bounds the wait for a dead holder, but the others wait just as long for a paused one
		all = append(all, waitAfter("wait", "a holder's process stops", guarantee.Pause, t.Wait))
	}
	if t.Hang > 0 {
		all = append(all, waitAfter("hang", "a holder's work hangs", guarantee.Hang, t.Hang))
	}
	for _, kind := range thresholds.DataFaults {
		if t.Data > 0 {
			all = append(all, atAnyMoment("data-"+string(kind), kind, t.Data, "lost-updates: none", "no update is lost."))
		}
	}
	return all
}

func (q Question) scenario(one invariant, chosen results.ChosenLock) string {
	lease, renew := guarantee.FromMS(chosen.LeaseMS), guarantee.FromMS(chosen.RenewMS)
	lines := []string{store.GateHead, "name: " + one.name, "summary: " + one.summary, fmt.Sprint("lease: ", lease)}
	if renew > 0 {
		lines = append(lines, fmt.Sprint("renew: ", renew))
	}
	if chosen.Cap > 0 {
		lines = append(lines, fmt.Sprint("cap: ", renew*time.Duration(chosen.Cap+1)))
	}
	if chosen.MarginMS > 0 {
		lines = append(lines, fmt.Sprint("margin: ", guarantee.FromMS(chosen.MarginMS)))
	}
	if q.Rollback > 0 {
		lines = append(lines, fmt.Sprint("rollback: ", q.Rollback))
	}
	work, clients := fmt.Sprint(q.Work.Min, "..", q.Work.Max), 3
	if q.Work.Min == q.Work.Max || one.fault == "" {
		work = q.Work.Max.String()
	}
	if one.longestWait > 0 { // a third client would also wait for the second
		clients = 2
	}
	lines = append(lines, "work: "+work, fmt.Sprint("clients: ", clients), "sections: 1", "think: 0s", "require: {sections: 1}")
	// No client may give up before its turn.
	lines = append(lines, fmt.Sprint("wait: ", (time.Duration(clients)*(q.Work.Max+q.Rollback+lease)+one.length+time.Minute).Round(time.Second)))
	if one.longestWait > 0 {
		lag := guarantee.FromMS(chosen.LagMS)
		lines = append(lines, fmt.Sprintf("bounds: {starved: %v, stuck: %v} # until the key is gone, and from then on", one.longestWait-lag, max(lag, shortestLag)))
	}
	if one.fault != "" {
		lines = append(lines, "faults:", "  - "+one.fault)
	}
	lock := chosen.Name
	if !lockinfo.IsBuiltin(lock) {
		lock = strconv.Quote(lock)
	}
	return strings.Join(append(lines, "expect:", "  "+lock+": {"+one.forbids+"}\n"), "\n")
}
