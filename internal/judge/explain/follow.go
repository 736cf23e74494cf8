package explain

import (
	"iter"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/state"
)

// scene is the state of a history, which this package puts into words.
type scene struct {
	*state.State
	tracker attempt.Tracker
	latest  *attempt.Event
	brief   bool          // it is for an outline
	lasted  map[int]int64 // see [faultLengths]
}

// follow applies the next event, and returns it with its attempt.
func (st *scene) follow(e *history.Event) *attempt.Event {
	linked := st.tracker.Follow(e)
	st.Update(linked)
	st.latest = linked
	return linked
}

// newScene needs no time of notice, because no sentence depends on it.
func newScene(h history.Header) *scene { return &scene{State: state.New(h, 0)} }

// sceneOf is [newScene] for sentences, which must know how the faults among the events will end.
func sceneOf(h history.Header, events []history.Event) *scene {
	st := newScene(h)
	st.lasted = faultLengths(events)
	return st
}

// client names a client in a sentence.
func (st *scene) client(name string) string {
	if st.brief {
		return name
	}
	return "client " + name
}

// Follower follows a history event by event, for renderers.
type Follower struct{ st *scene }

// Follow makes a follower for the events of a history.
func Follow(h history.Header, events []history.Event) Follower { return Follower{sceneOf(h, events)} }

// Event takes the next event, and describes it in one sentence.
func (f Follower) Event(e *history.Event) string {
	f.st.follow(e)
	text, _ := f.st.sentence(e)
	return text
}

// Activity is what a client is doing; it is empty for an idle client.
type Activity string

// The activities.
const (
	Waiting   Activity = "waiting"   // Acquire was called and has not returned
	Inside    Activity = "inside"    // in its section, and Redis holds the key for it
	Lost      Activity = "lost"      // in its section without the key, and unaware of it
	Rollback  Activity = "rollback"  // still in its section, but it knows of the loss and is leaving
	Releasing Activity = "releasing" // Release was called and has not returned
	Dead      Activity = "dead"      // crashed
)

// Activities yields each client and its activity, in the order of the header, then of appearance.
func (f Follower) Activities() iter.Seq2[string, Activity] {
	return func(yield func(string, Activity) bool) {
		for _, c := range f.st.Clients {
			if !yield(c.Name, f.st.activity(c)) {
				return
			}
		}
	}
}

func (st *scene) activity(c *state.Client) Activity {
	switch {
	case c.Crashed:
		return Dead
	case c.Inside && c.Noticed.Known():
		return Rollback
	case c.Inside && (st.Owner == c || st.Header.BySections):
		return Inside
	case c.Inside:
		return Lost
	case c.Releases():
		return Releasing
	case c.Acquires():
		return Waiting
	}
	return ""
}
