package explain

import (
	"fmt"
	"strings"
	"time"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/judge/state"
)

// weight ranks steps. A long explanation drops its lightest steps.
type weight uint8

const (
	trivial weight = iota // shown only as a proof
	routine
	minor
	major
	cause // says why the lock failed
	proven
)

// plain has the sentences that do not depend on the state. Each follows the client's name.
var plain = map[history.Kind]struct {
	text   string
	weight weight
}{
	history.Waiting:    {"asks for the lock", routine},
	history.Unanswered: {"gives up waiting for the store's answer", minor},
	history.SoldOut:    {"finds nothing left to sell", minor},
	history.Aborted:    {"has rolled its section back", minor},
	history.Left:       {"leaves", major},
	history.Releasing:  {"releases the lock", routine},
	history.Crashed:    {"dies", major},
	history.Done:       {"is done", routine},
	history.GaveUp:     {"goes on without the lock", routine},
}

// sentence describes one event, and weighs it. The state is as the event left it.
func (st *scene) sentence(e *history.Event) (string, weight) {
	who := st.client(e.Client)
	if e.Kind == history.Closed && e.IsShutdown() {
		return who + " begins to shut down, while its work goes on", major
	}
	if e.Kind == history.Closed {
		return who + " closes its lock and its connections to " + st.Header.ServerName(), major
	}
	if p, ok := plain[e.Kind]; ok {
		return who + " " + p.text, p.weight
	}
	if e.Kind.Note() {
		return st.noteSentence(who, e)
	}
	target := st.targetOf(e)
	if e.Server > 0 {
		target += fmt.Sprintf(" at server %d", e.Server)
	}
	switch e.Kind {
	case history.Fired:
		return st.firing(e, optional(" (%s)", e.Detail)), major
	case history.Over:
		return "fault " + e.Fault + target + " is over", major
	case history.Unfired:
		return "fault " + e.Fault + " cannot take effect" + target + optional(" (%s)", e.Detail), major
	case history.End:
		return fmt.Sprintf("the run ends with a stock of %d", e.Value), minor
	case history.Residue:
		description, _ := e.Leftover()
		return "left behind: " + description, major
	case history.Finding:
		return "finding: " + e.Detail, major
	case history.Restarted:
		if e.Detail != "" {
			return who + " starts again, under the new name " + e.Detail, major
		}
		return who + " starts again, under its old name", major
	case history.Unsupported:
		return who + " cannot " + e.Detail + optional(": %q", e.Text), minor
	case history.Accessed:
		return fmt.Sprintf("%s uses %q", who, e.Text), major
	case history.Violated:
		return fmt.Sprintf("%s breaks the rule %q", who, e.Detail), major
	case history.Unkept:
		return st.Header.ServerName() + " never held the key, which clients tried to make", major
	case history.Locked, history.Renewed, history.Joined, history.Unlocked, history.Expired:
		return st.keySentence(who, e)
	case history.Voted:
		if e.Client == "" {
			return fmt.Sprintf("server %d no longer holds the key for %s", e.Server, st.client(e.Owner)), trivial
		}
		return fmt.Sprintf("server %d holds the key for %s", e.Server, who), routine
	case history.Read, history.Checked, history.Wrote, history.Rejected:
		return st.resourceSentence(who, e)
	}
	return st.lockSentence(who, e)
}

// targetOf names the client and the server that a fault has hit.
func (st *scene) targetOf(e *history.Event) string {
	target := ""
	if e.Client != "" {
		target = " on " + st.client(e.Client)
	}
	return target
}

// firing describes a fault that takes effect. trace ends the sentence, unless there are plainer words.
func (st *scene) firing(e *history.Event, trace string) string {
	if cut := st.partitionText(e); cut != "" && st.Header.Servers <= 1 {
		return "fault " + e.Fault + " fires: " + cut + st.faultLength(e)
	}
	return "fault " + e.Fault + " fires" + st.targetOf(e) + st.faultLength(e) + trace
}

func (st *scene) lockSentence(who string, e *history.Event) (string, weight) {
	c := st.Who
	switch e.Kind {
	case history.Command:
		return who + " sends " + e.RequestText() + e.ReplyText(), routine
	case history.Acquired:
		s := who + " is told that it has the lock"
		if e.Fence != 0 {
			s += fmt.Sprintf(", with fencing token %d", e.Fence)
		}
		if c == nil || !c.Locked.Known() || c.Lost.Known() || e.At-c.Locked.At > check.Bound(st.Header, "orphan") {
			return s, minor
		}
		return s, trivial
	case history.Reentered:
		return fmt.Sprintf("%s enters the lock once more, now %d deep", who, e.Value), minor
	case history.InnerReleased:
		return fmt.Sprintf("%s releases one of its entries, %d left", who, e.Value) + failure(e), major
	case history.Extended:
		if !e.Succeeded() {
			return who + " cannot extend its lease" + failure(e), major
		}
		return who + " has extended its lease", routine
	case history.Refused:
		if e.Text != "" {
			return who + " does not get the lock" + failure(e), cause
		}
		return who + " does not get the lock" + failure(e), routine
	case history.Entered:
		if c != nil && c.Reads {
			who += ", a reader,"
		}
		for _, other := range st.Inside {
			if other != c && !other.SharesWith(c) {
				return who + " enters before " + st.client(other.Name) + " has left", major
			}
		}
		return who + " enters", major
	case history.Noticed:
		s := who + " notices that its lease is lost" + failure(e)
		if c != nil && c.Lost.Known() {
			s += ", " + span(e.At-c.Lost.At) + " after the loss"
		}
		return s, major
	case history.Released:
		return st.releaseSentence(who, e)
	}
	return unknownSentence(e)
}

// unknownSentence claims nothing about a kind of event that has no sentence.
func unknownSentence(e *history.Event) (string, weight) { return "event " + string(e.Kind), trivial }

func (st *scene) releaseSentence(who string, e *history.Event) (string, weight) {
	if st.latest != nil && st.latest.Attempt.Failed != nil {
		return who + " returns from its handler", minor
	}
	if !e.Succeeded() {
		return who + " fails to release the lock" + failure(e), minor
	}
	if st.brief && st.Who != nil && st.Owner == st.Who { // no step has shown the end of its key
		return who + " returns from its release", trivial
	}
	return who + " has released the lock", trivial
}

func (st *scene) keySentence(who string, e *history.Event) (string, weight) {
	persists := e.Kind == history.Renewed && e.Dur == 0 && st.sent(e) != ""
	kept := optional("; it still has %s", e.Detail)
	switch {
	case e.Kind == history.Locked && e.Client == history.Outsider:
		return "a third party, " + who + ", sets the key" + st.keyLife(e.Dur), major
	case e.Kind == history.Locked && st.Lost != nil:
		return who + " takes the key of " + st.client(st.Lost.Name) + " over", major
	case e.Kind == history.Locked && st.Who != nil && st.Who.Inside:
		return who + " sets the key again" + st.sent(e) + " while it is still working", cause
	case e.Kind == history.Locked:
		return who + " acquires the lock" + st.keyLife(e.Dur) + optional(" by %s", e.Detail), major
	case e.Kind == history.Joined:
		return who + " counts itself in the key of " + st.client(e.Owner) + ", as if it were " + e.Owner, major
	case persists:
		return who + " removes the expiry of " + st.whoseKey(e) + st.sent(e), cause
	case e.Kind == history.Renewed && state.Foreign(e):
		return who + " renews the key of " + st.client(e.Owner), major
	case e.Kind == history.Renewed && st.Who != nil && st.Who.IsDone():
		return who + " renews the key after its release", major
	case e.Kind == history.Renewed && st.overlong(e.Dur):
		return who + " renews its lease" + st.keyLife(e.Dur), major
	case e.Kind == history.Renewed:
		return who + " renews its lease", routine
	case e.Kind == history.Expired && e.Dur > 0:
		return "the key of " + st.client(e.Owner) + " is gone, " + span(e.Dur) + " before its time" + kept, major
	case e.Kind == history.Expired && st.Lost != nil && st.Lost.ForgotRenewal():
		return "the key of " + st.client(e.Owner) + " expires: unlike an earlier lease, this one was never renewed" + kept, cause
	case e.Kind == history.Expired:
		return "the key of " + st.client(e.Owner) + " expires" + st.missedRenewal() + kept, major
	case e.Client == "":
		return "a third party removes the key of " + st.client(e.Owner), major
	case state.Foreign(e) && e.IsOverwrite():
		return who + " overwrites the key of " + st.client(e.Owner), major
	case state.Foreign(e):
		return who + " removes the key of " + st.client(e.Owner) + kept, major
	case st.Who.Inside:
		return who + " removes its key" + st.sent(e) + " while it is still working", cause
	}
	return who + " removes its key", major
}

// keyLife says how long a key lives, and adds the lease if the two differ greatly.
func (st *scene) keyLife(dur int64) string {
	if st.overlong(dur) || dur > 0 && dur < st.Header.Lease/10 {
		return fmt.Sprintf(" (its key lives for %s, the lease is %s)", length(dur), length(st.Header.Lease))
	}
	return optional(" (lease %s)", length(dur))
}

func (st *scene) overlong(life int64) bool { return st.Header.Lease > 0 && life/10 > st.Header.Lease }

// failure quotes the error of a call into the lock, or else names its class.
func failure(e *history.Event) string {
	if e.Text != "" {
		return fmt.Sprintf(" (%q)", e.Text)
	}
	return optional(" (%s)", e.Detail)
}

func (st *scene) resourceSentence(who string, e *history.Event) (string, weight) {
	c, v := st.Who, st.Answer
	lost := c != nil && c.Lost.Known()
	switch {
	case e.Kind == history.Read:
		return fmt.Sprintf("%s reads stock %d, version %d", who, e.Value, e.Version), minor
	case e.Kind == history.Checked && lost && e.AskedLock():
		return who + " asks whether it still holds the lock, and is told yes", minor
	case e.Kind == history.Checked && lost:
		return who + " checks its lease, but does not see that it has been lost", minor
	case e.Kind == history.Checked:
		return who + " checks its lease one last time", routine
	case e.Kind == history.Rejected:
		return fmt.Sprintf("the store refuses a write of %s: fencing token %d is old", who, e.Fence), major
	case v != nil && (c.Current != v || !c.Inside):
		s := fmt.Sprintf("a write that %s sent in its section %d arrives, stock %d", who, v.Entered.Section, e.Value)
		if v.Lost.Known() {
			s += ", " + span(e.At-v.Lost.At) + " after its lease ended"
		}
		return s, major
	case v != nil && lost:
		return fmt.Sprintf("%s writes stock %d with a lease it lost %s ago", who, e.Value, span(e.At-c.Lost.At)), major
	}
	return fmt.Sprintf("%s writes stock %d", who, e.Value), major
}

// optional formats s, or returns "" if s is empty.
func optional(format, s string) string {
	if s == "" {
		return ""
	}
	return fmt.Sprintf(format, s)
}

// length formats a planned time in nanoseconds, or returns "" if there is none.
func length(ns int64) string {
	if ns <= 0 {
		return ""
	}
	return text.Duration(time.Duration(ns))
}

// partitionText says what a partition does to its client, or returns "" for another fault.
// The event's detail names the toxics, which mean little to a reader.
func (st *scene) partitionText(e *history.Event) string {
	up, down := strings.Contains(e.Detail, "upstream"), strings.Contains(e.Detail, "downstream")
	server := st.Header.ServerName()
	switch {
	case history.FaultName(e.Fault) != "partition" || e.Client == "":
	case up && down:
		return st.client(e.Client) + " is cut off from " + server
	case up:
		return "nothing from " + st.client(e.Client) + " reaches " + server
	case down:
		return "nothing from " + server + " reaches " + st.client(e.Client)
	}
	return ""
}

func span(ns int64) string { return text.Measured(time.Duration(ns)) }
