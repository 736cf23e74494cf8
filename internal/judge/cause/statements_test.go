package cause_test

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/dev/recorded"
	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/cause"
	"github.com/lockchaos/simrun/internal/judge/check"
)

// statements has what a finding may say only if the history shows it. Each test reads the events by itself, and not
// through the judge's record. It returns what is wrong, or "".
var statements = map[string]func(rawRun, check.Violation) string{
	"the same token":    rawRun.sameToken,
	"a failed request":  rawRun.failedRequest,
	"a fault's length":  rawRun.faultLength,
	"the end of faults": rawRun.faultEnd,
	"without checking":  rawRun.withoutChecking,
	"its lease of":      rawRun.statedLease,
	"it needs no fault": rawRun.needsNoFault,
	"damage: none":      rawRun.noDamage,
}

func TestASentenceStatesOnlyWhatTheHistoryShows(t *testing.T) {
	for _, c := range testneeds.AllInCI(t, 4, cases()) {
		t.Run(c.Name, func(t *testing.T) {
			t.Parallel()
			for _, file := range c.Files() {
				checkStatements(t, file)
			}
		})
	}
}

func checkStatements(t *testing.T, file string) {
	t.Helper()
	h, events, err := recorded.Read(file)
	if err != nil {
		t.Fatal(err)
	}
	r, report := rawRun{h, events}, cause.Of(h, events)
	for name, test := range statements {
		for _, v := range slices.Concat(report.Violations, report.Aborts) {
			if wrong := test(r, v); wrong != "" {
				t.Errorf("version %d, %s: %s", h.Version, name, wrong)
				break
			}
		}
	}
}

type rawRun struct {
	history.Header
	events []history.Event
}

func (r rawRun) event(seq int) *history.Event {
	i, _ := slices.BinarySearchFunc(r.events, seq, func(e history.Event, seq int) int { return cmp.Compare(e.Seq, seq) })
	return &r.events[i]
}

// sameToken wants two tries that have sent one value. It cannot tell if no try shows its token, as when a script draws it.
func (r rawRun) sameToken(v check.Violation) string {
	i := slices.IndexFunc(v.Causes, func(why check.Attribution) bool { return why.Name == "shared-token" || why.Name == "reused-token" })
	if i < 0 {
		return ""
	}
	why, first := v.Causes[i], map[int]history.Event{} // by token
	for _, e := range r.events {
		if e.Kind != history.Command || e.Call != history.InAcquire || e.Token == 0 {
			continue
		}
		earlier, seen := first[e.Token]
		inTwoAcquires := earlier.Of != e.Of && (why.Name == "reused-token" || earlier.Client != e.Client)
		if seen && (inTwoAcquires || why.RuleName == "earlier-try") {
			return ""
		}
		if !seen {
			first[e.Token] = e
		}
	}
	if len(first) == 0 {
		return ""
	}
	return fmt.Sprintf("%s/%s says %q, but each acquire has sent a token of its own", why.Name, why.RuleName, why.Evidence)
}

// failedRequest wants a send of the acquire that has ended at its client with an error, before the entry.
func (r rawRun) failedRequest(v check.Violation) string {
	for _, why := range v.Causes {
		thread, says := strings.CutSuffix(why.Evidence, " entered after its request had failed")
		if says && !slices.ContainsFunc(v.Events, func(seq int) bool { return r.followsFailure(r.event(seq), thread) }) {
			return fmt.Sprintf("%q, but no error has reached the lock", why.Evidence)
		}
	}
	return ""
}

// followsFailure reports whether an event belongs to a section of the thread whose acquire has had an error.
func (r rawRun) followsFailure(step *history.Event, thread string) bool {
	var asked, acquired history.Event
	for _, e := range r.events {
		if e.Seq <= step.Seq && e.Client == thread && e.Kind == history.Waiting {
			asked = e
		} else if e.Seq <= step.Seq && e.Client == thread && e.Kind == history.Acquired {
			acquired = e
		}
	}
	return step.Client == thread && slices.ContainsFunc(r.events, func(e history.Event) bool {
		failedAt := e.Ended
		if e.Reply == history.Error {
			failedAt = e.Answered
		}
		return e.Of == asked.Seq && failedAt > 0 && failedAt <= acquired.At+r.Slack()
	})
}

// endedFaults returns the start and the end of each fault of a proof that has both.
func (r rawRun) endedFaults(v check.Violation) (all [][2]history.Event) {
	if len(v.Outline) == 0 {
		return nil
	}
	for _, seq := range v.Proof() {
		fired := *r.event(seq)
		if fired.Kind != history.Fired || fired.Dur == 0 || fired.At > v.At {
			continue
		}
		if i := slices.IndexFunc(r.events, func(e history.Event) bool {
			return e.Kind == history.Over && e.Seq > seq && e.Fault == fired.Fault && e.Firing == fired.Firing && e.Client == fired.Client && e.Server == fired.Server
		}); i >= 0 {
			all = append(all, [2]history.Event{fired, r.events[i]})
		}
	}
	return all
}

func (r rawRun) faultLength(v check.Violation) string {
	for _, f := range r.endedFaults(v) {
		lasted := time.Duration(f[1].At - f[0].At)
		lengths := []string{text.Measured(lasted)}
		if planned := time.Duration(f[0].Dur); (planned - lasted).Abs() < 10*time.Millisecond {
			lengths = append(lengths, text.Duration(planned))
		}
		if !slices.ContainsFunc(v.Outline, func(s check.Step) bool {
			return slices.ContainsFunc(lengths, func(length string) bool { return strings.Contains(s.Text, " for "+length) })
		}) {
			return fmt.Sprintf("%s lasted for %s, but the steps are %v", f[0].Fault, lengths[0], v.Outline)
		}
	}
	return ""
}

var saysEnd = regexp.MustCompile(` ends\b| is back\b`)

func (r rawRun) faultEnd(v check.Violation) string {
	const joined = int64(100 * time.Millisecond) // a step has the time of its first event
	for _, f := range r.endedFaults(v) {
		isEnd := func(s check.Step) bool {
			return s.At <= f[1].At && f[1].At-s.At < joined && saysEnd.MatchString(s.Text)
		}
		if f[1].At < v.At && !slices.ContainsFunc(v.Outline, isEnd) {
			return fmt.Sprintf("%s ended before the harm, but the steps are %v", f[0].Fault, v.Outline)
		}
	}
	return ""
}

// withoutChecking wants a removal whose request did not carry the token of the key that it removed.
func (r rawRun) withoutChecking(v check.Violation) string {
	for _, why := range v.Causes {
		for _, seq := range why.Events {
			removal := r.event(seq)
			if why.Name != "unchecked-release" || removal.Kind != history.Unlocked || removal.Of == 0 {
				continue
			}
			var grant history.Event
			for _, e := range r.events {
				if e.Seq < seq && e.Kind == history.Locked && e.Of > 0 {
					grant = *r.event(e.Of)
				}
			}
			if sent := r.event(removal.Of); strings.HasPrefix(sent.Detail, "eval") && sent.Token > 0 && sent.Token == grant.Token {
				return fmt.Sprintf("%q, but its script had the key's token", why.Evidence)
			}
		}
	}
	return ""
}

var saysLease = regexp.MustCompile(`more than 90 % of its lease of ([\d.]+) s`)

// statedLease wants the longest TTL of the run, and not the rest of one.
func (r rawRun) statedLease(v check.Violation) string {
	for _, why := range v.Causes {
		said := saysLease.FindStringSubmatch(why.Evidence)
		if said == nil {
			continue
		}
		stated, _ := time.ParseDuration(said[1] + "s")
		if slices.ContainsFunc(r.events, func(e history.Event) bool { return e.Kind == history.Locked && e.Dur > 2*int64(stated) }) {
			return fmt.Sprintf("%q, but its keys live longer", why.Evidence)
		}
	}
	return ""
}

// needsNoFault wants steps without a fault.
func (r rawRun) needsNoFault(v check.Violation) string {
	says := slices.ContainsFunc(v.Causes, func(why check.Attribution) bool { return strings.HasSuffix(why.Evidence, "it needs no fault") })
	if says && slices.ContainsFunc(v.Proof(), func(seq int) bool { return r.event(seq).Kind == history.Fired }) {
		return fmt.Sprintf("%s has a fault in its proof: %v", v.Property, v.Outline)
	}
	return ""
}

// noDamage wants a violation that is itself no harm to the data or to a waiter.
func (r rawRun) noDamage(v check.Violation) string {
	saysNone := len(v.Outline) > 0 && strings.HasPrefix(v.Outline[len(v.Outline)-1].Text, "damage: none")
	if saysNone && check.HarmOf(v.Property) != check.OtherFlaw && !v.NobodyWaited {
		return fmt.Sprintf("%s has the steps %v", v.Property, v.Outline)
	}
	return ""
}
