//go:build js

// Playground is the simulator that the playground's page runs in a Web Worker.
// simrun play builds it.
package main

import (
	"os"
	"runtime/debug"
	"syscall/js"
	"time"

	"github.com/lockchaos/simrun/sim/internal/playground"
	"github.com/lockchaos/simrun/sim/internal/world/bubble"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
)

func main() {
	debug.SetGCPercent(800) // a run leaves much garbage and keeps little
	debug.SetMemoryLimit(128 << 20)
	if onadvance := js.Global().Get("onadvance"); onadvance.Truthy() {
		go reportAdvances(onadvance)
	}
	bubble.Main(func(h bubble.Host) int {
		// In WebAssembly a write from virtual time panics, and go-redis logs failed connections.
		_, _ = os.Stdout.Close(), os.Stderr.Close()
		requests := make(chan string, 1)
		js.Global().Set("onmessage", js.FuncOf(func(_ js.Value, args []js.Value) any {
			requests <- args[0].Get("data").String()
			return nil
		}))
		send := func(reply []byte) { js.Global().Call("postMessage", string(reply)) }
		send([]byte("{}")) // ready
		for {
			playground.Answer(h, []byte(<-requests), send)
		}
	})
}

// reportAdvances calls the worker's handler after each second in which a run has had events.
// The page can then tell a slow machine from an endless script.
func reportAdvances(handler js.Value) {
	var last uint64
	for range time.Tick(time.Second) {
		if progress := engine.Progress(); progress != last {
			last = progress
			handler.Invoke()
		}
	}
}
