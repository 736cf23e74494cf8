package shim

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/lockchaos/simrun/internal/base/topology"
	"github.com/lockchaos/simrun/sim/internal/shim/wire"
	"github.com/lockchaos/simrun/sim/internal/strategy"
)

const (
	firstPID = 7
	// threadPrefix and a number name each thread on which simrun calls a lock.
	threadPrefix = "caller-"

	// The origins of the monotonic clocks stay within a month, so that a float of seconds keeps the nanoseconds.
	origins, originGap = 16, 36 * time.Hour
)

// machineOf returns the machine of the client that gets the settings.
func machineOf(e strategy.Env) wire.Machine {
	number := 0
	for _, letter := range e.Owner {
		number = number*26 + int(letter)
	}
	_, suffix, _ := strings.Cut(e.Host.ID(), strategy.RestartMark)
	starts, _ := strconv.Atoi(suffix) // the first process has no suffix
	name, pid, parent := strings.ToLower(e.Owner), firstPID+starts, 0
	if e.Host.SharesHost() {
		name, pid, parent = "shared", pid+number, firstPID
		number = 0
	}
	return wire.Machine{
		Client: e.Host.ID(), Restarted: e.Host.Restarted(),
		Host:    "host-" + name,
		Address: fmt.Sprintf("192.0.2.%d", 1+number%251), // a range that is reserved for documentation
		PID:     pid,
		Parent:  parent,
		Uptime:  time.Hour + time.Duration(number%origins)*originGap,
	}
}

// serverName returns one name for all spellings of a host that are sure to be the same.
func serverName(dialed string) string {
	switch name := strings.ToLower(strings.Trim(dialed, "[].")); name {
	case "", "127.0.0.1", "::1", "0:0:0:0:0:0:0:1":
		return "localhost"
	case topology.Host:
		return "env.host"
	default:
		return name
	}
}
