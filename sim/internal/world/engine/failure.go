package engine

import (
	"context"
	"errors"
	"strings"

	"github.com/lockchaos/simrun/internal/base/stack"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/strategy/lockers"
)

// This file lets the work fail. [strategy.Lacks] has made sure that the leases are [lockers.Fallible].

// plannedFailure reports whether the work of the current section fails, and how.
func (a *Actor) plannedFailure() (how string, fails bool) {
	switch c, n := a.scenario.Client, a.Section(); {
	case c.FailingWork == scenarios.Panic && n == 2:
		return history.WorkPanics, true
	case c.FailingWork == scenarios.Errors && n == 3 && a.driver.(inProcess).CancelsWork():
		return history.WorkCancelled, true
	case c.FailingWork == scenarios.Errors && n == 2, c.WorkFails && n == a.last:
		return history.WorkErrs, true
	}
	return "", false
}

// fail records the failure. A panic that no server would recover ends the process.
func (a *Actor) fail() {
	a.Emit(history.Event{Kind: history.WorkFailed, Detail: a.failure})
	if a.failure == history.WorkPanics && !a.driver.(inProcess).SurvivesPanic() {
		a.exit()
	}
}

// AbortWork lets work that was rolled back return the error of its context, if it has one.
func (h *Holder) AbortWork() (fails bool) {
	work, ok := h.Lease().(interface{ Abort() bool })
	return ok && work.Abort()
}

// CancelsWork reports whether the caller can cancel the call that wraps the work.
func (h *Holder) CancelsWork() bool { return h.cancels("Acquire") }

// SurvivesPanic is [lockers.Fallible.Survives] for the latest lease.
func (h *Holder) SurvivesPanic() bool { return h.Lease().(lockers.Fallible).Survives() }

// FailWork replaces Release for work that fails, and returns the event of its end.
func (h *Holder) FailWork(how string) history.Event {
	work := h.Lease().(lockers.Fallible)
	h.leases = h.leases[:h.Depth()-1]
	ctx, cancel := h.begin("Release", h.Timeout)
	defer cancel()
	released := history.Event{Kind: history.Released}
	if how == history.WorkCancelled && h.cancels("Release") {
		cancel()
		released.Value = history.ContextEnded
	}
	frames, err := work.Fail(ctx, how)
	isOfWork := err != nil && strings.Contains(err.Error(), lockers.ErrWorkFailed.Error()) // it may be wrapped in any way
	if isOfWork || how == history.WorkCancelled && errors.Is(err, context.Canceled) {
		err = nil
	}
	released.Detail, released.Site = h.end(err), stack.ParseSender(frames)
	return released
}
