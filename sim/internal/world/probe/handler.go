package probe

import (
	"slices"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
)

// This file probes the code around the work.

func (f *findings) isGoHandler() bool {
	return f.calm.run.Survey.WrapsWork && history.LanguageOf(f.strategy.Name) == "" && f.releaseHasResult() && !f.MuteRelease
}

// readReleaseError takes a holder's key away. An error in Go has no stack, so only its text can show
// later that a release has caused it.
func (f *findings) readReleaseError() {
	for _, e := range f.run("clients: 1\nsections: 1\nwork: 10ms\nlimit: 5s\nfaults: [{overwrite: {on: read}}]").Events {
		if e.Kind == history.Released {
			f.ReleaseError = e.Text
		}
	}
}

// goesOn reports whether a client sends a request more than a lease after its release. alone is a short run of one client.
func goesOn(alone engine.Outcome) bool {
	i := slices.IndexFunc(alone.Events, func(e history.Event) bool { return e.Kind == history.Released })
	return i >= 0 && slices.ContainsFunc(alone.Events[i:], func(e history.Event) bool {
		isRequest := e.Kind == history.Command && !history.Housekeeping(e.Detail) && e.Call != history.InClose
		return isRequest && e.At > alone.Events[i].At+alone.Header.Lease
	})
}
