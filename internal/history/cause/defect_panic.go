package cause

import "github.com/lockchaos/simrun/internal/history/check"

var panics = Entry{
	Name:     "panic",
	Kind:     Defect,
	Harm:     "the service crashes",
	Evidence: "the lock's code panics",
	Repair:   "see the stack; a second close of a channel and a nil result after an error are common",
	Wrong:    "on loss: close(done)\nUnlock:  close(done)",
	Right:    "stop = sync.OnceFunc(func() { close(done) })",
	rules: []rule{
		on(func(f *check.Finding) *clue {
			return when(f.Class == "panic", "%s", f.Detail)
		}),
	},
}
