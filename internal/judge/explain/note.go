package explain

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/state"
)

// noteSentence describes a note; see [history.Kind.Note].
func (st *scene) noteSentence(who string, e *history.Event) (string, weight) {
	server, where := st.Header.ServerName(), ""
	if e.Server > 0 {
		server = fmt.Sprintf("server %d", e.Server)
		where = "on " + server + ", "
	}
	switch {
	case e.Kind == history.OtherCommand:
		return who + " sends " + e.RequestText() + e.ReplyText(), trivial
	case e.Kind == history.Signalled:
		return "the lock of " + who + " reports a loss", trivial
	case e.Kind == history.WorkFailed:
		return "the work of " + who + " " + e.HowWorkFails(), cause
	case e.Kind == history.Raised:
		return fmt.Sprintf("the lock of %s fails with %q", who, e.Text), cause
	case e.Kind == history.Retrying:
		return who + " fails to release the lock (" + cmp.Or(e.Text, e.Detail) + "), and will try again", major
	case e.Kind == history.AtReplica:
		return who + " sends " + strings.ToUpper(e.Detail) + " to the replica, which is " + length(e.Dur) + " behind", minor
	case e.Kind == history.AtOldPrimary:
		return "the old primary answers " + strings.ToUpper(e.Detail) + " of " + who, cause
	case e.Kind == history.Errored:
		return fmt.Sprintf("%s answers %s of %s with %q", server, strings.ToUpper(e.Detail), who, e.Text), cause
	case e.Kind == history.Undelivered && e.Detail == history.Dialing:
		return who + " cannot connect to " + server, trivial
	case e.Kind == history.Undelivered:
		return e.RequestText() + " of " + who + " never reaches " + server, trivial
	case e.Kind == history.Denied:
		return fmt.Sprintf("%s answers %s of %s with %s", server, strings.ToUpper(e.Detail), who, e.Text), trivial
	case e.Kind == history.SameToken:
		return who + " uses the same token as " + st.client(e.Owner), trivial
	case e.Kind == history.Published:
		return server + " sends a published message to " + who, trivial
	case e.Kind == history.Scripted:
		return "the script of " + who + " calls " + strings.ToUpper(e.Detail), trivial
	case e.Kind == history.Misread:
		return who + " reads its clock (" + length(e.Dur) + " " + e.Detail + ")", trivial
	case e.Kind == history.Logged:
		return who + " has written to standard error", trivial
	case e.Kind == history.Queued:
		return who + " adds an entry to " + e.Text, trivial
	case e.Kind == history.Dequeued:
		return "the entry of " + who + " in " + e.Text + " is gone", trivial
	case e.Kind == history.Neighbour && e.Detail == string(history.Releasing):
		return who + " releases another lock, at " + e.Text, trivial
	case e.Kind == history.Neighbour:
		return who + " enters another lock, at " + e.Text, trivial
	case e.Kind == history.Occupied:
		return "other requests take all connections of " + who + " for " + span(e.Dur), trivial
	case e.Kind == history.Rewritten:
		return who + " replaces the value of its key", minor
	case e.Kind == history.Rested:
		return who + " has skipped its polls for " + span(e.Dur), trivial
	case e.Kind == history.Changed:
		s, w := st.changeSentence(who, e)
		return where + s, w
	case e.Kind == history.Shortened:
		return st.shortening(who, st.whoseKey(e), e)
	}
	return unknownSentence(e)
}

func (st *scene) whoseKey(e *history.Event) string {
	if state.Foreign(e) {
		return "the key of " + st.client(e.Owner)
	}
	return "its key"
}

// shortening describes a cut in the key's life. That counts as a cause, unless about a whole lease
// remains, as after SETNX and EXPIRE.
func (st *scene) shortening(who, key string, e *history.Event) (string, weight) {
	life := fmt.Sprintf("the life of %s to %s%s", key, span(e.Dur), st.sent(e))
	if e.Dur >= st.Header.Lease/10*9 {
		return who + " sets " + life, routine
	}
	return who + " shortens " + life + " (the lease is " + length(st.Header.Lease) + ")", cause
}

// sent names the command by which the event's client changed the key.
func (st *scene) sent(e *history.Event) string {
	if st.Who == nil {
		return ""
	}
	if e.Of > 0 && e.Of < st.Who.CommandSeq {
		return " with a delayed command"
	}
	return optional(" with %s", strings.ToUpper(st.Who.Command))
}

// changeSentence describes a change of a key that has no single owner.
func (st *scene) changeSentence(who string, e *history.Event) (string, weight) {
	if e.Client == "" {
		who = st.Header.ServerName() + " or a third party"
	}
	switch e.Detail {
	case history.KeyCreated:
		return who + " creates the key" + cmp.Or(st.keyLife(e.Dur), " without an expiry"), major
	case history.KeyRemoved:
		return who + " removes the key", major
	case history.KeyExpired:
		if e.Dur > 0 {
			return "the key is gone, " + span(e.Dur) + " before its time", cause
		}
		return "the key expires", cause
	case history.KeyRenewed:
		if e.Dur == 0 {
			return who + " removes the expiry of the key" + st.sent(e), cause
		}
		return who + " renews the key", routine
	case history.KeyShortened:
		return st.shortening(who, "the key", e)
	case history.KeyCounted:
		return fmt.Sprintf("%s sets the key's count to %d", who, e.Value), major
	case history.EntryAdded:
		return fmt.Sprintf("%s adds an entry to the key, which now has %d", who, e.Value), major
	case history.EntryDropped:
		if state.Foreign(e) {
			return fmt.Sprintf("%s removes the entry of %s from the key, which now has %d", who, st.client(e.Owner), e.Value), cause
		}
		return fmt.Sprintf("%s removes an entry from the key, which now has %d", who, e.Value), major
	}
	return who + " changes the key's value" + st.sent(e), major
}
