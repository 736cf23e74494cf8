package check

import (
	"testing"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/required"
)

func TestStoredFindingsGetTheirCodeAndCall(t *testing.T) {
	for _, want := range []Finding{
		{Class: Internal, Detail: "simrun itself stalled while it worked, which is not the lock's fault", Code: OwnSpin},
		{Class: Internal, Detail: "simrun itself stalled while it waited, which is not the lock's fault", Code: OwnWait},
		{Class: Internal, Detail: "simrun itself crashed, which is not the lock's fault"},
		{Class: StuckTime, Detail: "virtual time is stuck: a mutex is held across I/O; try this lock in live mode", Code: MutexHeld},
		{Class: StuckTime, Detail: "virtual time is stuck, and no goroutine shows why"},
		{Class: "blocked", Detail: "Acquire of client A did not return", Call: history.InAcquire},
		{Class: "blocked", Detail: "New did not return within 10m", Call: history.InNew},
		{Class: "blocked", Detail: "start of client A: worker did not answer", Call: history.InNew},
		{Class: "panic", Detail: "panic in Release: close of closed channel", Call: history.InRelease},
		{Class: "panic", Detail: "panic: in Acquire"},
	} {
		if code, call := OldFinding(want.Class, want.Detail, ""); code != want.Code || call != want.Call {
			t.Errorf("%q has code %q and call %q, want %q and %q", want.Detail, code, call, want.Code, want.Call)
		}
	}
	if _, call := OldFinding("blocked", "no acquire failed when its time was up", history.InAcquire); call != history.InAcquire {
		t.Errorf("a stored call became %q", call)
	}
}

func TestStoredReasonsGetTheirKind(t *testing.T) {
	const idle = "no work was done: the lock aborted every section, even without a fault"
	for reason, want := range map[string]required.Kind{
		"the lock chooses a lease of 60 s, and the scenario is timed for 30 s": required.LongLease,
		idle: required.NoWork,
		idle + "; its renewals never extended the key, so Redis may have rejected them": required.Other,
		"the lock never renews": required.Other,
	} {
		if got := OldReason(reason); got != want {
			t.Errorf("%q has kind %q, want %q", reason, got, want)
		}
	}
}
