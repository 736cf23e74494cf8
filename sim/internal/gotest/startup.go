package gotest

import (
	"fmt"
	"sync"

	"github.com/lockchaos/simrun/internal/base/stack"
)

// noteStartUpGoroutine names a goroutine that the user's init or TestMain has started. If that uses what New sets, it
// ends the test with a panic that nobody can recover, so the note must come first.
var noteStartUpGoroutine = sync.OnceFunc(func() {
	const mainGoroutine = "1"
	for _, g := range stack.Parse(stack.All()) {
		if g.ParentID() == mainGoroutine && g.Creator().IsUsers() {
			fmt.Printf("simrun: note: %s: init or TestMain starts a goroutine, which also runs in the native test process, where New never runs; "+
				"if it uses what New sets, let it check for nil\n", stack.Goroutine{Frames: []stack.Frame{g.Creator()}}.Site(nil).OwnLine())
			return
		}
	}
})
