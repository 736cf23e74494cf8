package check

import "github.com/lockchaos/simrun/internal/history"

// All judges a whole history that is in memory.
func All(h history.Header, events []history.Event) Report {
	j := NewJudge(h)
	for i := range events {
		j.Event(&events[i])
	}
	return j.Report()
}

// JudgeOf makes a judge of some properties.
var JudgeOf = newJudge
