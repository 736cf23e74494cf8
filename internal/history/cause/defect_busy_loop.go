package cause

import "github.com/lockchaos/simrun/internal/history/check"

var busyLoop = Entry{
	Name:     "busy-loop",
	Kind:     Defect,
	Harm:     "a goroutine burns a core",
	Evidence: "a goroutine of the lock runs on and never waits",
	Repair:   "sleep between tries, and leave a loop when its channel is closed",
	Wrong:    "for { select { case <-messages: … } }",
	Right:    "for { select { case _, open := <-messages: if !open { return } … } }",
	rules: []rule{
		on(func(f *check.Finding) *clue {
			return when(f.Class == "spin", "%s", f.Detail)
		}),
	},
}
