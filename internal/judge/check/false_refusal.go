package check

import (
	"cmp"
	"time"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/state"
)

// false-refusal: the acquires of a healthy client failed three times or more in a row, for longer than
// the bound, without a reason. The size is the time from the first to the last.
//
// An acquire has a reason to fail if a fault is near, if its context leaves no time to ask Redis, or if
// the lock is taken. A taken lock is no reason for a network error, nor for a lock that usually waits
// to fail at once.
var falseRefusalProperty = Property{
	Name: "false-refusal", Unit: Nanoseconds, Severity: Delay, Needs: Refusals,
	Broken:    "a healthy client's acquires kept failing without a reason",
	DependsOn: "how often the client asks, and for how long",
	Bound:     5 * time.Second,
	commands:  true,
	watch:     func(b breaches) checker { return &falseRefusal{breaches: b, calls: map[*state.Client]*calls{}} },
}

type falseRefusal struct {
	breaches
	calls map[*state.Client]*calls
	taken state.Ref // when the lock was last seen taken
}

// calls describes a client's present acquire, and the failed ones before it.
type calls struct {
	began, sent state.Ref // of the present acquire: its call, and its first command
	failed      int
	first, last state.Ref
}

func (f *falseRefusal) event(e *attempt.Event) {
	st, c := f.st, f.st.Who
	if st.KeyExists || st.Lost != nil || len(st.Inside) > 0 {
		f.taken = st.Now
	}
	switch k := f.calls[c]; {
	case e.Kind == history.Waiting && c != nil:
		k = cmp.Or(k, &calls{})
		k.began, k.sent = st.Now, state.Ref{}
		f.calls[c] = k
	case k == nil:
	case e.Kind == history.Command && !history.Housekeeping(e.Detail):
		k.sent = cmp.Or(k.sent, st.Now)
	case e.Kind == history.Refused && f.groundless(e, k):
		k.failed++
		k.first, k.last = cmp.Or(k.first, st.Now), st.Now
	case e.Kind == history.Refused, e.Kind == history.Acquired, e.Kind == history.Crashed:
		f.close(c)
	}
}

// groundless reports whether a refusal has no reason.
func (f *falseRefusal) groundless(e *attempt.Event, k *calls) bool {
	st, c := f.st, f.st.Who
	if c.Hit > 0 || c.HitAt.Seq > k.began.Seq {
		return false
	}
	moment := int64(200*time.Millisecond) + st.Header.Exchange() // enough to connect and try
	free := st.SeesAll() && f.taken.Seq < k.began.Seq
	switch {
	case e.HasEndedContext():
		return free && k.sent.Known() && min(e.At, e.Attempt.Deadline())-k.sent.At > moment
	case e.HasNetworkError():
		return true
	}
	waits := st.Header.Traits != nil && st.Header.Traits.Waits && !e.IsNonBlocking() && history.Process(c.Name) == c.Name
	return free || (waits && c.HitAt.Known() && e.Detail == history.OtherError && e.At-k.began.At < min(moment, st.Header.Lease/100))
}

func (f *falseRefusal) close(c *state.Client) {
	const least = 3
	k := f.calls[c]
	delete(f.calls, c)
	if k == nil || k.failed < least {
		return
	}
	if size := k.last.At - k.first.At; size > f.bound {
		f.add(size, named(c), proof(k.first, k.last), "%d acquires of %s failed in %s, with no fault in their way", k.failed, c.Name, span(size))
		f.found[len(f.found)-1].At = k.last.At
	}
}

func (f *falseRefusal) end() []Violation {
	for _, c := range f.st.Clients {
		f.close(c)
	}
	return f.found
}
