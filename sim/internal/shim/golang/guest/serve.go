//go:build wasip1

package guest

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"runtime"
	"runtime/debug"
	"strings"
	"unsafe"

	"github.com/lockchaos/simrun/internal/base/stack"
	"github.com/lockchaos/simrun/sim/adapter"
	"github.com/lockchaos/simrun/sim/internal/shim/wire"
)

var (
	served     adapter.Strategy
	callsSoFar map[string]int // of Serve, by test
	running    map[int]*call  // by number
)

// call is one call of the host.
type call struct {
	wire.Input
	cancel   context.CancelFunc
	returned bool
}

// Serve makes this process a client of the strategy, and never returns. It does nothing if the process was
// started for another call in a test.
func Serve(test string, s adapter.Strategy) {
	if callsSoFar == nil {
		callsSoFar = map[string]int{}
	}
	if callsSoFar[test]++; os.Getenv(wire.CallVariable) != fmt.Sprint(test, " ", callsSoFar[test]) {
		return
	}
	served, running = s, map[int]*call{}
	byLabel, ancestors = map[unsafe.Pointer]*call{}, stack.Ancestors{}
	prepareLocks()
	// Each copy of this process gets the caches of package json.
	_, _ = json.Marshal(wire.Output{})
	_ = json.Unmarshal([]byte(`{"env":{"go":{}}}`), new(wire.Input))
	offerSnapshot()
}

// read performs the next call on the goroutine that has read it, so that it overtakes the timers that are due.
func read(control *bufio.Reader) {
	for {
		var in wire.Input
		line, _ := control.ReadBytes('\n') // a part of a line is no JSON
		if err := json.Unmarshal(line, &in); err != nil {
			abandon("the Go process cannot read its input: " + err.Error())
		}
		switch c := running[in.Call]; {
		case in.Do == wire.InCall:
			go read(control)
			(&call{Input: in}).run()
			return
		case in.Do == wire.InCancel && c != nil:
			c.cancel()
		case in.Do == wire.InLocate && in.ID == 0:
			emit(wire.Output{Do: wire.OutLocated, Stack: leftovers()})
		case in.Do == wire.InLocate && c != nil:
			emit(wire.Output{Do: wire.OutLocated, Stack: c.stack()})
		case in.Do == wire.InCollect:
			runtime.GC()
			reseed()
		}
	}
}

func (c *call) run() {
	var ctx context.Context
	if c.Timeout > 0 {
		ctx, c.cancel = context.WithTimeout(context.Background(), c.Timeout)
		defer c.cancel()
	} else { // the host's context outlives the call
		ctx, c.cancel = context.WithCancel(context.Background())
	}
	if c.Ended {
		c.cancel()
		ctx = endedContext{ctx}
	}
	running[c.Call] = c
	c.labelGoroutine()
	defer c.reportPanic()
	out := c.perform(ctx)
	c.returned = true
	delete(running, c.Call)
	out.Do, out.Call = wire.OutReturn, c.Call
	emit(out)
}

// reportPanic ends the process if the call has not returned.
func (c *call) reportPanic() {
	if c.returned {
		return
	}
	name := strings.ToUpper(c.Method[:1]) + c.Method[1:]
	if c.acquires() {
		name = "Acquire"
	} else if c.Method == wire.Fail {
		name = "Release"
	}
	what := "runtime.Goexit in " + name + " ended its goroutine"
	if recovered := recover(); recovered != nil {
		what = fmt.Sprintf("panic in %s: %v", name, recovered)
	}
	emit(wire.Output{Do: wire.OutDied, Call: c.Call, Error: what, Stack: stack.Scrub(string(debug.Stack()))})
}

//go:wasmimport simrun emit
//go:noescape
func emitJSON(line string)

func emit(out wire.Output) {
	line, _ := json.Marshal(out) // it has only plain fields
	emitJSON(string(line))
}

// abandon makes the run unknown, and never returns.
func abandon(reason string) {
	report(wire.OutUnknown, reason)
	select {}
}
