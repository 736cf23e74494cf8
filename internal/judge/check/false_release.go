package check

import (
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/state"
)

// false-release: a release succeeded, although the client had lost its key before the call and had not
// noticed. A key that the client removed itself, or lost during the call, does not count. The size is
// the time from the loss until the release returned.
//
// The reverse counts too, if no fault has fired: a release removed its own key, and reported a failure.
var falseReleaseProperty = Property{
	Name: "false-release", Unit: Nanoseconds, Severity: Misinformation, Needs: KeyOwner | ReleaseResult | Releases,
	Broken:    "a release reported success for a lock that was lost, or a failure for one that it removed",
	DependsOn: "whether a holder loses its lease before it releases",
	watch: func(b breaches) checker {
		return &falseRelease{breaches: b, own: map[*state.Client]state.Ref{}, late: map[*state.Client]state.Ref{}}
	},
}

type falseRelease struct {
	breaches
	own  map[*state.Client]state.Ref // when the client last removed its own key
	late map[*state.Client]state.Ref // the loss that preceded the client's release
}

func (f *falseRelease) event(e *attempt.Event) {
	switch c := f.st.Who; {
	case c == nil:
	case e.Kind == history.Unlocked && f.st.Lost == c:
		f.own[c] = c.Lost
	case e.Kind == history.Releasing && c.Lost == f.own[c]:
		delete(f.late, c)
	case e.Kind == history.Releasing:
		f.late[c] = c.Lost
	case e.Kind == history.Released && e.Succeeded():
		if lost := f.late[c]; lost.Known() && c.Noticed.Seq <= lost.Seq {
			size := e.At - lost.At
			f.add(size, named(c), proof(c.Locked, lost, f.st.Now),
				"the release of %s reported success, although the lock was lost %s before", c.Name, span(size))
		}
	case e.Kind == history.Released && !e.Attempt.HasMetFault():
		if removal := e.Attempt.DeniesRemoval(); removal != nil {
			f.add(e.At-removal.At, named(c), []int{removal.Seq, e.Seq}, "the release of %s removed its key, and reported a failure", c.Name)
		}
	}
}
