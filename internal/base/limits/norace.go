//go:build !race

package limits

// Race is set if the race detector is on.
const Race = false
