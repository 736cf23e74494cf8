package engine

// Reason says why simrun makes a run beyond the first of each planned seed, whose Reason is empty.
type Reason string

// All reasons, by the layer that decides on the run.
const (
	// Package virtual compares the run with another.
	ForNeighbours  Reason = "neighbours"   // a short run shows whether locks with other keys are independent of this one
	ForRightClocks Reason = "right-clocks" // the run failed with wrong clocks, which may not be the cause

	// A child replaces a run that did not test the lock fairly; see the table in pool/repeats.go.
	ForStartUp      Reason = "start-up"      // a fault ended a client that was still connecting
	ForLockOut      Reason = "lock-out"      // polls were skipped in a lock-out that they might have ended sooner
	ForEarlierFault Reason = "earlier-fault" // a fault waited for a later grant or write, which never came
	ForFreePool     Reason = "free-pool"     // each acquire gave up before a connection was free

	// A child learns more about a run; see pool/play.go.
	ForRenewals    Reason = "renewals"     // a fault is to come just before a renewal, whose time only a run shows
	ForMoments     Reason = "moments"      // a run without the fault shows the points at which it can begin
	ForRival       Reason = "rival"        // a holder was without its key, and a rival asks just then
	ForShorterWork Reason = "shorter-work" // two holders lost no update, but may if one of them writes sooner
	ForLeak        Reason = "leak"         // a goroutine stayed, but the lock may start it only once in each process
	ForDeterminism Reason = "determinism"  // a sample of the seeds must give the same history twice
	ForMessages    Reason = "messages"     // a sweep numbers the messages, including the polls that were skipped

	// Package pool prepares runs, and confirms their failures.
	ForProbe       Reason = "probe"        // short runs find the lock's traits
	ForFullPolling Reason = "full-polling" // the run failed, and skipped polls may be the cause
	ForFreshChild  Reason = "fresh-child"  // the run failed, and earlier runs in its process may be the cause
	ForKilledChild Reason = "killed-child" // another program killed the child

	// Package runner completes the results.
	ForPreview         Reason = "preview"           // a defect is confirmed with full polling early, to name it during the test
	ForStartingOver    Reason = "starting-over"     // full polling refuted some failures, so the other seeds are in doubt
	ForMoreSeeds       Reason = "more-seeds"        // the only planned seed lacked an event that the scenario requires
	ForHistory         Reason = "history"           // the report needs a history that was not kept
	ForReplayCheck     Reason = "replay-check"      // the printed replay command must give the same failure
	ForFaultFreeSeed   Reason = "fault-free-seed"   // a seed that failed may also fail without the faults
	ForFaultFreeCounts Reason = "fault-free-counts" // a comparison of locks shows its counts without the faults too

	// Package gotest starts the test again. All planned seeds then have this reason.
	ForProcesses Reason = "processes" // the clients of a Go lock cannot be judged in one process
)
