package engine

import (
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/sim/internal/strategy/lockers"
)

// interruptible is a [Driver] whose calls a fault can cancel.
type interruptible interface {
	// Interrupt cancels the context of the running call, if wanted agrees. It does not wait for that.
	Interrupt(wanted func(call string) bool)
}

// CancelCall implements [chaos.World] for both worlds.
func (s *Stage[P]) CancelCall(client string, fired func(string)) error {
	p, err := s.Living(client)
	if err != nil {
		return err
	}
	var once sync.Once
	err = fmt.Errorf("client %s: no acquire or release is running", client)
	for _, a := range p.life().Actors {
		d, ok := a.driver.(interruptible)
		if !ok {
			return chaos.ErrUnsupported
		}
		if !a.calling.Load() {
			continue
		}
		err = nil
		d.Interrupt(func(call string) bool {
			if !a.calling.Load() || !a.life.Alive() {
				return false
			}
			a.cancelled.Store(true)
			once.Do(func() { fired(s.Terms().ContextOf(call) + " is cancelled") })
			return true
		})
	}
	return err
}

// beginCall lets a fault cancel the thread's next acquire or release.
func (a *Actor) beginCall() {
	a.cancelled.Store(false)
	a.calling.Store(true)
}

// endCall reports whether a fault has cancelled the call.
func (a *Actor) endCall() (cancelled bool) {
	a.calling.Store(false)
	return a.cancelled.Load()
}

// Interrupt waits for an instant of the thread's own. Otherwise the lock would race with the event
// that set the fault off.
func (h *Holder) Interrupt(wanted func(call string) bool) {
	time.AfterFunc(h.stretch(1), func() {
		if cancel := h.cancel.Load(); cancel != nil && h.cancels(h.Calling()) && wanted(h.Calling()) {
			(*cancel)()
		}
	})
}

// cancels reports whether the end of the context reaches a method of the lock.
func (h *Holder) cancels(method string) bool {
	return !slices.Contains(lockers.Uncancelled(h.Lock), history.CallOf(method))
}
