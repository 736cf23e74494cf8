// Package egress shows what this process's Go code is about to send to a server, and holds it back meanwhile.
//
// It watches writes instead of dials, because a connection may be older than the watch, and because only its
// bytes tell Redis from another service. It guards against accidents, not against hostile code.
package egress

import (
	"regexp"
	"slices"
	"syscall"

	"github.com/lockchaos/simrun/internal/base/stack"
	"github.com/lockchaos/simrun/internal/base/topology"
)

// Write is a write to a stream socket that has not happened yet.
type Write struct {
	Address     string // HOST:PORT, or the path of a Unix socket
	IsOwnServer bool   // this process listens at the address

	port int
	head []byte // the first bytes
}

// HasRedisPort reports whether the address has the usual port of Redis or of Sentinel.
func (w Write) HasRedisPort() bool {
	return w.port == 6379 || topology.At(w.port, nil).Kind == topology.Sentinel
}

var (
	command   = regexp.MustCompile(`^\*\d+\r\n(\$|$)`) // a client may write each line on its own
	tlsRecord = regexp.MustCompile(`^[\x16\x17]\x03`)
)

// IsForRedis reports whether the write goes to a Redis. Call it while the write is held back.
func (w Write) IsForRedis() bool {
	if w.HasRedisPort() || command.Match(w.head) {
		return true
	}
	inRedisClient := func(g stack.Goroutine) bool { return slices.ContainsFunc(g.Frames, stack.Frame.InRedisClient) }
	return tlsRecord.Match(w.head) && slices.ContainsFunc(Writers(), inRedisClient)
}

// Writers returns the goroutines that are in a write.
func Writers() []stack.Goroutine {
	return slices.DeleteFunc(stack.Parse(stack.All()), func(g stack.Goroutine) bool { return !g.Calls(syscall.Write) })
}
