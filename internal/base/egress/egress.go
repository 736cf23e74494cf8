// Package egress shows what this process's Go code is about to send to a server, and holds it back meanwhile.
//
// It watches writes instead of dials, because a connection may be older than the watch, and because only its
// bytes tell Redis from another service. It guards against accidents, not against hostile code.
package egress

import (
	"regexp"
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/base/dialect"
	"github.com/lockchaos/simrun/internal/base/stack"
	"github.com/lockchaos/simrun/internal/base/topology"
)

// Write is a write to a stream socket that has not happened yet.
type Write struct {
	Address     string // HOST:PORT, or the path of a Unix socket
	IsOwnServer bool   // this process listens at the address

	// Writer is set only if the write may be for a Redis, because it takes a dump of all goroutines.
	Writer stack.Goroutine

	port    int
	head    []byte // the first bytes
	isWhole bool   // head has all bytes
}

// HasRedisPort reports whether the address has the usual port of Redis or of Sentinel.
func (w Write) HasRedisPort() bool {
	return w.port == 6379 || topology.At(w.port, nil).Kind == topology.Sentinel
}

var (
	command     = regexp.MustCompile(`^\*\d+\r\n(\$|$)`) // a client may write each line on its own
	commandName = regexp.MustCompile(`(?m)^\*\d+\r\n(?:\$\d+\r\n(\w+)\r\n)?`)
	tlsRecord   = regexp.MustCompile(`^[\x16\x17]\x03`)
)

// IsForRedis reports whether the write goes to a Redis.
func (w Write) IsForRedis() bool {
	if w.HasRedisPort() || command.Match(w.head) {
		return true
	}
	return tlsRecord.Match(w.head) && slices.ContainsFunc(w.Writer.Frames, stack.Frame.InRedisClient)
}

// IsOfBackgroundClient reports whether a goroutine outside of any run, as one of TestMain, writes to another
// process's Redis.
func (w Write) IsOfBackgroundClient() bool {
	isOutsideRun := len(w.Writer.Frames) > 0 && w.Writer.Bubble == ""
	return isOutsideRun && !w.IsOwnServer && w.IsForRedis()
}

// keylessReads are the commands by which a client connects, listens and looks around.
var keylessReads = strings.Fields("auth client cluster command dbsize echo hello info keys ping psubscribe readonly role scan select sentinel subscribe time")

// OnlyReads reports whether the write is known to change no data of a Redis.
func (w Write) OnlyReads() bool {
	for _, match := range commandName.FindAllStringSubmatch(strings.ToLower(string(w.head)), -1) {
		c := dialect.Default.Lookup(match[1], nil)
		mayChange := c == nil || c.Has(dialect.Write|dialect.NoScript) || c.Name == "spublish" // EVAL has only the second flag
		readsKey := !mayChange && c.Has(dialect.Keyed)
		if !readsKey && !slices.Contains(keylessReads, match[1]) {
			return false
		}
	}
	return w.isWhole && command.Match(w.head)
}
