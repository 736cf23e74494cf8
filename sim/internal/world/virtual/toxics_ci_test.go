//go:build ci

package virtual

import "testing"

// Toxiproxy may go on holding what was in flight where partitions overlapped: no fault of the lock.
func TestPartitionsThatOverlapAreNoLeak(t *testing.T) {
	noFindings(t, 3, "partition: {client: all, for: 5s, on: command, every: 3}", "watchdog")
}
