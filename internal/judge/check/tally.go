package check

import (
	"fmt"
	"strings"
	"time"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/required"
	"github.com/lockchaos/simrun/internal/judge/state"
)

// tally collects all parts of a report except the violations.
type tally struct {
	Report
	st       *state.State
	unfired  map[string]string // required faults that have not fired → the first reason
	lacking  *Finding          // of class Lacking or Elsewhere
	alarmed  bool              // there was a false alarm
	locked   bool              // the key was taken at least once
	keyed    bool              // a client entered with the key
	closing  map[string]bool   // the processes that have closed their lock, or begun to
	retrying map[string]bool   // the threads whose request has been refused, and goes on
	wrote    map[string]bool   // the threads whose latest section has written
	cap      capWatch
	exits    exitWatch
	waiting  lockOutWatch
}

// advance counts the time up to an event. Call it before the state applies that event.
func (t *tally) advance(now int64) {
	for _, c := range t.st.Inside {
		t.Inside += now - t.Virtual
		if c.Lost.Known() {
			t.Lost += now - t.Virtual
		}
	}
	t.Virtual = now
}

func (t *tally) event(e *attempt.Event) {
	t.waiting.event(t.st, e, &t.Counters)
	t.countRequest(e)
	t.Findings = append(t.Findings, t.cap.event(t.st, e)...)
	switch st, c := t.st, t.st.Who; e.Kind {
	case history.Acquired:
		if c != nil && c.Asked.Known() {
			t.Waits = append(t.Waits, e.At-c.Asked.At)
		}
		t.Fenced += state.OneIf(e.Fence > 0)
	case history.Entered:
		t.Sections++
		t.keyed = t.keyed || c != nil && c == st.Owner
	case history.Noticed:
		t.falseAlarm(e)
	case history.Closed:
		t.closing[history.Process(e.Client)] = true
	case history.Restarted:
		delete(t.closing, history.Process(e.Client))
	case history.Aborted:
		t.Aborted++
	case history.Rejected:
		t.Rejected++
	case history.Command:
		t.Commands++
	case history.Checked:
		t.Finished += state.OneIf(c != nil && c.Reads)
	case history.Wrote:
		t.Finished++
	case history.Unsupported:
		t.Unsupported++
		t.Cannot = appendNew(t.Cannot, e.Detail)
	case history.Locked:
		t.locked = true
	case history.Fired:
		delete(t.unfired, e.Fault)
	case history.Unfired:
		if why, required := t.unfired[e.Fault]; required && why == "" {
			t.unfired[e.Fault] = e.Detail
		}
	case history.Finding:
		t.finding(e)
	case history.End:
		t.Keyless = state.OneIf(t.Sections > 0 && !t.keyed && !st.Header.BySections)
		t.SoldOut = state.OneIf(e.Value == 0 && st.Header.Stock > 0)
	}
}

// finding takes the first line of the event's Text as the detail.
func (t *tally) finding(e *attempt.Event) {
	detail, _, _ := strings.Cut(e.Text, "\n")
	f := Finding{Class: e.Detail, Detail: detail, Stack: e.Text, Call: e.Call, Code: FindingCode(e.Code)}
	if f.Code == Exit && !t.exits.explains(e.Client) {
		f.Code = ExitWithoutError
	}
	if f.Class == Flood && f.Call == history.InBackground {
		t.Findings = append(t.Findings, Finding{Class: RenewalFlood, Detail: f.Detail, Stack: f.Stack})
		f.Detail, f.Stack = "its renewals have no pause", ""
	}
	if f.Class == Lacking || f.Class == Elsewhere {
		t.lacking = &f
	} else {
		t.Findings = append(t.Findings, f)
	}
}

// doubts lists why the history is too little evidence.
func (t *tally) doubts() (why []string) {
	if !t.st.Ended {
		why = append(why, "the history stops before its end")
	}
	seen := map[string]bool{}
	for _, f := range t.Findings {
		if OfSurroundings(f.Class) && !seen[f.Class] {
			seen[f.Class] = true
			why = append(why, strings.TrimSuffix(doubtful[f.Class]+": "+f.Detail, ": "))
		}
	}
	explained := t.Story.NotApplicable != "" || t.Story.Code == required.LongLease
	for _, id := range t.st.Header.Faults {
		if reason, unfired := t.unfired[id]; unfired && !explained {
			why = append(why, strings.TrimSuffix("fault "+id+" never fired: "+reason, ": "))
		}
	}
	if t.Sections > 0 && !t.locked && t.Commands == 0 {
		why = append(why, "the lock never asked "+t.st.Header.ServerName()+", so nothing is known of whose it was")
	}
	if needed := t.neededSections(); t.Sections < needed && t.Story.Code != required.Unconfirmed {
		why = append(why, fmt.Sprintf("only %s entered, of the %d that a verdict needs", text.Count(t.Sections, "section"), needed))
	}
	return why
}

// neededSections returns how many sections a verdict needs. The default is one for each thread,
// which cannot include a thread that died before its first.
func (t *tally) neededSections() int {
	needed := t.st.Header.MinSections
	if isDefault := needed > 0 && needed == len(t.st.Header.Clients); !isDefault {
		return needed
	}
	for _, c := range t.st.Clients {
		if c.Crashed && !c.Entered.Known() {
			needed--
		}
	}
	return max(needed, 1)
}

// FalseAlarm is the class of the finding that a lock reported a loss without a reason.
// Otherwise a lock that aborts every section would look the safest of all.
const FalseAlarm = "false-alarm"

// falseAlarm records the first false alarm. A lock may be cautious in the second half of a lease.
// It may also be cautious after a fault, but not right after an undisturbed grant.
func (t *tally) falseAlarm(e *attempt.Event) {
	const atOnce = 5 * time.Millisecond // no news of a loss arrives sooner
	st, c := t.st, t.st.Who
	if t.alarmed || c == nil || !c.Inside || st.Owner != c || c.Lost.Known() || !st.SeesKey() || st.Header.Servers > 1 || st.Header.Keys > 1 {
		return
	}
	if t.closing[history.Process(e.Client)] { // a closed lock cannot keep its lease, so it must stop its holder
		return
	}
	if e.ReportsCap() || e.Attempt.ReachedCap(st.Header.Cap) {
		return
	}
	early := e.At-c.Locked.At < st.Header.Lease/2 && (st.Expires == 0 || st.Expires-e.At > st.Header.Lease/2)
	undisturbed := st.Active == 0 && st.LastFault.Seq < c.Asked.Seq && e.At-c.Entered.At < int64(atOnce)
	if early && (!st.Faulty || undisturbed) {
		t.alarmed = true
		t.Findings = append(t.Findings, Finding{Class: FalseAlarm, Detail: fmt.Sprintf(
			"the lock reported a loss to %s after %s, but the key still existed, and no fault explains it (event %d)",
			c.Name, span(e.At-c.Locked.At), e.Seq)})
	}
}
