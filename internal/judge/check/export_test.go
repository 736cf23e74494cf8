package check

import (
	"github.com/lockchaos/simrun/internal/dev/historytest"
	"github.com/lockchaos/simrun/internal/history"
)

// All judges a whole history that is in memory.
func All(h history.Header, events []history.Event) Report {
	j := NewJudge(h)
	historytest.Record(h, events, j.Event)
	return j.Report()
}

// JudgeOf makes a judge of some properties.
var JudgeOf = newJudge
