// Package tcp has the times at which Linux sends lost data again, on a network with a short round trip.
package tcp

import "time"

const (
	// FirstTimeout is TCP_RTO_MIN. A probe comes after it, and the first retransmission after another.
	FirstTimeout = 200 * time.Millisecond
	// longestTimeout is TCP_RTO_MAX. Up to it, each timeout is twice the one before (RFC 6298, 5.5).
	longestTimeout = 2 * time.Minute
)

// Next returns the earliest time of the retransmission that follows another, or the first transmission at 0.
func Next(sent time.Duration) time.Duration {
	return sent + min(max(sent, FirstTimeout), longestTimeout)
}

// Latest returns the latest time of a retransmission. The kernel's timers fire up to an eighth late.
func Latest(sent time.Duration) time.Duration { return sent + min(sent, longestTimeout)/8 }

// Arrival returns by when data gets through that was sent at the start of an outage.
func Arrival(outage time.Duration) (sent time.Duration) {
	for sent < outage {
		sent = Next(sent)
	}
	return Latest(sent)
}
