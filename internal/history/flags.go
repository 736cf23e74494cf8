package history

// Value and Detail mean something else in each kind of event. The methods in this file name those meanings.
// Each is only for the kinds that its comment names.

// Succeeded reports whether the call behind a [Released], [InnerReleased] or [Extended] returned no error.
func (e *Event) Succeeded() bool { return e.Detail == "" }

// HasNetworkError reports whether the call behind a [Refused] or [Released] failed with a [NetworkError].
func (e *Event) HasNetworkError() bool { return e.Detail == NetworkError }

// IsNonBlocking reports whether the caller of a [Refused] acquire had asked the lock not to wait.
func (e *Event) IsNonBlocking() bool { return e.Value == NoWaiting }

// TriedToListen reports whether a [Waiting] has the Detail [Listening].
func (e *Event) TriedToListen() bool { return e.Detail == Listening }

// AskedLock reports whether the client of a [Checked] asked its lock whether it still held.
func (e *Event) AskedLock() bool { return e.Detail == Asked }

// IsShutdown reports whether a [Closed] is a [Shutdown].
func (e *Event) IsShutdown() bool { return e.Detail == Shutdown }

// ClosesNothing reports whether a [Closed] is the [Shutdown] of a lock that has no Close.
func (e *Event) ClosesNothing() bool { return e.IsShutdown() && e.Call != InClose }

// HasEndedContext reports whether an event of an acquire, a release, a rollback or a [Shutdown] has the flag [ContextEnded].
func (e *Event) HasEndedContext() bool { return e.Value == ContextEnded }

// ReportsCap reports whether the lock has given its cap as the reason for a loss.
func (e *Event) ReportsCap() bool { return e.Kind == Noticed && e.Detail == RenewalCapped }

// IsOverwrite reports whether a client has replaced the key with its own.
func (e *Event) IsOverwrite() bool { return e.Kind == Unlocked && e.Value == Overwritten }

// IsRemoval reports whether the key was removed, and not replaced.
func (e *Event) IsRemoval() bool { return e.Kind == Unlocked && e.Value != Overwritten }

// SetsZeroTTL reports whether the client of an [Unlocked] set the key's time to live to 0 or less.
func (e *Event) SetsZeroTTL() bool { return e.Value == ZeroTTL }

// IsResent reports whether a [Command] repeats one that had no reply yet.
func (e *Event) IsResent() bool { return e.Value == Resent }

// IsAskedAgain reports whether a [Command] repeats one by which its acquire has the key already.
func (e *Event) IsAskedAgain() bool { return e.Value == AskedAgain }

// IsAbandoned reports whether a [Command] has the token of a try that its acquire has replaced.
func (e *Event) IsAbandoned() bool { return e.Value == Abandoned }

// IsUncaught reports whether the exception of a [Raised] is [Uncaught].
func (e *Event) IsUncaught() bool { return e.Value == Uncaught }

// MayEndEarly reports whether the Dur of a [Fired] is only an [UpperBound].
func (e *Event) MayEndEarly() bool { return e.Value == UpperBound }

// IsHarmless reports whether a [Misread] is [Harmless].
func (e *Event) IsHarmless() bool { return e.Value == Harmless }

// IsLeak reports whether the event is a [Residue] that grows with the use of the lock.
func (e *Event) IsLeak() bool { return e.Kind == Residue && e.Value != OneOff }

// HowWorkFails completes "the work" for a [WorkFailed].
func (e *Event) HowWorkFails() string {
	switch e.Detail {
	case WorkCancelled:
		return "is cancelled"
	case WorkPanics:
		return "panics"
	}
	return "fails"
}

// IsAnyCommand reports whether the event is a [Command] or an [OtherCommand].
func (e *Event) IsAnyCommand() bool { return e.Kind == Command || e.Kind == OtherCommand }

// IsOfService reports whether an [Undelivered] send has the flag [OfService].
func (e *Event) IsOfService() bool { return e.Value == OfService }
