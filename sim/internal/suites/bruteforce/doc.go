// Package bruteforce checks the limits of a guarantee against scripted faults. It draws locks, and runs each kind of
// fault on a grid of fixed times and triggers. No run may do harm at a limit, and some run must do harm within a tenth
// of the lease above it. If no run of the grid does, the printed replay must. No crash may keep a waiter out for
// longer than stated. Half of the locks change their TTL or their renewals late in a hold, or after many holds.
//
// It also draws requirements and lock specs, and checks what simrun choose says of them: its gate, its replays, each
// cost that it states, and the ranges of its formulas.
//
// It writes its own scenarios and has its own rival, so that it shares no blind spot with the search for limits.
//
//	SIMRUN_NIGHTLY=full go test -tags ci ./sim/internal/suites/bruteforce -v -timeout 1h -run 'Limits/drawn-17$'
package bruteforce
