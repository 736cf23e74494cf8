package cause_test

import (
	"time"

	"github.com/lockchaos/simrun/internal/history"
)

// This file has the edits of edited_test.go. Each changes one fact of a recorded run.

type editedRun struct {
	history.Header
	events []history.Event
}

// each returns the events of a kind, for a change in place.
func (r *editedRun) each(kind history.Kind) (all []*history.Event) {
	for i := range r.events {
		if r.events[i].Kind == kind {
			all = append(all, &r.events[i])
		}
	}
	return all
}

// replace puts the events that with returns in the place of each event of a kind. A new event gets the old one's time.
func (r *editedRun) replace(kind history.Kind, with func(history.Event) []history.Event) {
	var all []history.Event
	newSeq := map[int]int{}
	for _, old := range r.events {
		some := []history.Event{old}
		if old.Kind == kind {
			some = with(old)
		}
		for _, e := range some {
			if e.Seq != 0 {
				newSeq[e.Seq] = len(all) + 1
			}
			e.Seq, e.At, e.Of = len(all)+1, old.At, newSeq[e.Of]
			all = append(all, e)
		}
	}
	r.events = all
}

// addAfterFirst adds an event of the same client after the first one of a kind.
func (r *editedRun) addAfterFirst(kind history.Kind, added history.Event) {
	first := r.each(kind)[0].Seq
	r.replace(kind, func(e history.Event) []history.Event {
		if e.Seq != first {
			return []history.Event{e}
		}
		added.Client = e.Client
		return []history.Event{e, added}
	})
}

// addToRefusedTries gives further effects to each request of an acquire that was no grant.
func (r *editedRun) addToRefusedTries(effects ...history.Event) {
	r.replace(history.Command, func(try history.Event) []history.Event {
		all := []history.Event{try}
		if try.Call != history.InAcquire || try.Reply == history.Held {
			return all
		}
		for _, e := range effects {
			e.Client, e.Owner, e.Of, e.Sent = try.Client, try.Client, try.Seq, try.Sent
			all = append(all, e)
		}
		return all
	})
}

func storeFencesReads(r *editedRun) { r.UnfencedReads = false }

func needsContext(r *editedRun) { r.Traits.NeedsContext = true }

func takesOver(r *editedRun) { r.Traits.TakesOver = true }

func hasTimer(r *editedRun) { r.Traits.Times = true }

func roundsLeaseDown(r *editedRun) {
	r.Traits.RoundsDown = true
	r.Lease += int64(900 * time.Millisecond)
}

func firstGrantLacksFence(r *editedRun) { r.each(history.Acquired)[0].Fence = 0 }

func taskDies(r *editedRun) {
	r.addAfterFirst(history.Refused, history.Event{Kind: history.Raised, Text: "ConnectionError", Value: history.Uncaught})
}

func taskLogsError(r *editedRun) {
	r.addAfterFirst(history.Refused, history.Event{Kind: history.Raised, Text: "ConnectionError"})
}

func aclDeniesTries(r *editedRun) {
	r.addToRefusedTries(history.Event{Kind: history.Errored, Text: "ERR ACL failure in script: User default has no permissions to run the 'pttl' command"})
}

// triesTakeGuard lets the watched key be a mutex that only guards the lock's state during a try.
func triesTakeGuard(r *editedRun) {
	r.Told = true
	r.addToRefusedTries(history.Event{Kind: history.Locked, Dur: r.Lease}, history.Event{Kind: history.Unlocked})
}

func neighbourReleases(r *editedRun) {
	r.replace(history.Acquired, func(e history.Event) []history.Event {
		return []history.Event{{Kind: history.Neighbour, Client: e.Client, Detail: string(history.Releasing), Text: "database 1"}, e}
	})
}

func holderWritesData(r *editedRun) {
	r.Traits.WritesData = true
	r.addAfterFirst(history.Entered, history.Event{Kind: history.Rewritten})
}

func releaseContextEnds(r *editedRun) {
	for _, e := range append(r.each(history.Releasing), r.each(history.Released)...) {
		e.Value = history.ContextEnded
	}
}

func triesAreGranted(r *editedRun) {
	for _, e := range r.each(history.Command) {
		if e.Call == history.InAcquire {
			e.Reply, e.Result = history.Held, history.StatusResult
		}
	}
}

func readsNoTTL(r *editedRun) {
	for _, e := range r.each(history.Command) {
		if e.Detail == "pttl" {
			e.Detail = "exists"
		}
	}
}

// timesOutByItself lets each acquire fail by a deadline of the lock, and not of its caller.
func timesOutByItself(r *editedRun) {
	r.BySections = true // otherwise a win ends the wait, which then spans no refusals
	for _, e := range r.each(history.Refused) {
		e.Value = 0
	}
}

func triesAreOrdinary(r *editedRun) {
	for _, e := range r.each(history.Command) {
		e.Try = ""
	}
}

func popsDoNotBlock(r *editedRun) {
	for _, e := range r.each(history.Command) {
		if history.Blocks(e.Detail) {
			e.Detail = "lpop"
		}
	}
}

func replicaKeepsUp(r *editedRun) {
	for _, e := range r.each(history.AtReplica) {
		e.Dur = 1000
	}
}

func errorsNameNoSlot(r *editedRun) {
	errorsHaveOtherReason(r)
	for _, e := range r.each(history.Released) {
		e.Text = ""
	}
}

func dialsMeetNoFault(r *editedRun) {
	for _, e := range r.each(history.Undelivered) {
		e.Faults = ""
	}
}

func errorsHaveOtherReason(r *editedRun) {
	for _, e := range r.each(history.Errored) {
		e.Text = "ERR syntax error"
	}
}

// grantsAreUnread turns a removal after a grant into the clean-up of a try whose outcome is unknown.
func grantsAreUnread(r *editedRun) {
	for _, e := range r.each(history.Command) {
		if e.Reply == history.Held {
			e.Answered = 0
		}
	}
}

// fallsBackToTwoSteps lets a release whose script has got no answer go on with a GET and a DEL.
func fallsBackToTwoSteps(r *editedRun) {
	for _, e := range r.each(history.Command) {
		switch {
		case e.Call == history.InRelease && e.Detail == "hello":
			e.Detail, e.Reply, e.Keys = "get", history.Held, "1"
		case e.Call == history.InRelease && e.IsResent():
			e.Detail, e.Value = "del", 0
		}
	}
}

func workDoesNotFail(r *editedRun) {
	r.replace(history.WorkFailed, func(history.Event) []history.Event { return nil })
}

func releaseHasNoResult(r *editedRun) { r.SilentRelease = true }

func holdersDoNotAsk(r *editedRun) {
	for _, e := range r.each(history.Checked) {
		e.Detail, e.Dur = "", 0
	}
}

func leavesSomethingUnknown(r *editedRun) {
	for _, e := range r.each(history.Residue) {
		e.Detail = "connection"
	}
}

func renewsForeignKey(r *editedRun) {
	for _, e := range r.each(history.Renewed) {
		e.Owner = history.Outsider
	}
}

// followsFault lets a fault fire before each acquire.
func followsFault(r *editedRun) {
	r.replace(history.Waiting, func(e history.Event) []history.Event {
		return []history.Event{{Kind: history.Fired, Fault: "1:flush-scripts"}, e}
	})
}

// scriptsDrawTokens lets each acquire get its token from a script, so that no request shows one.
func scriptsDrawTokens(r *editedRun) {
	for _, e := range r.each(history.Command) {
		e.Detail, e.Token = "eval", 0
	}
	r.replace(history.SameToken, func(history.Event) []history.Event { return nil })
}
