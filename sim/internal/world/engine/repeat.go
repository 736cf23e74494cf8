package engine

import (
	"slices"

	"github.com/lockchaos/simrun/internal/base/stack"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/sim/internal/strategy/lockers"
)

// CalledAgain is [lockers.CalledAgain] for the lease of the last Release.
func (h *Holder) CalledAgain() (caller string, again bool) {
	return lockers.CalledAgain(h.released.Lease)
}

// reportRepeatedWork records once that the code around the work has called it again. Work that failed, was rolled
// back or had its write rejected has had no effect, so its caller may try again.
func (a *Actor) reportRepeatedWork() {
	d, ok := a.driver.(inProcess)
	if !ok || a.written.Load() != a.section.Load() || a.reported[check.CalledAgain] {
		return
	}
	if caller, again := d.CalledAgain(); again {
		a.reported[check.CalledAgain] = true
		said := a.Name + "'s work had completed and written, and was then called again"
		a.Emit(history.Event{Kind: history.Finding, Detail: check.CalledAgain, Text: said + "\n\n" + fromOwnFrame(caller)})
	}
}

// fromOwnFrame cuts a stack so that it begins in the user's code, because a library may make the call for it.
func fromOwnFrame(text string) (cut string) {
	frames := stack.Frames(text)
	own := slices.IndexFunc(frames, func(f stack.Frame) bool { return !stack.IsInstalled(f.Place) })
	for _, f := range frames[max(own, 0):] {
		cut += f.Short()
	}
	return cut
}
