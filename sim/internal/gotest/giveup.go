package gotest

import (
	"errors"
	"slices"

	"github.com/lockchaos/simrun/internal/judge/cause"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/reports/results"
)

// giveUpIfHopeless skips the remaining scenarios if they would only use up the timeout of go test.
func (s *session) giveUpIfHopeless() {
	if alwaysStalls(s.judged) && !slices.ContainsFunc(s.judged, holdsMutex) { // such a stall is found at once
		s.giveUp(errors.New("the lock stops virtual time in every scenario; gave up"))
	}
	if churns(s.judged) {
		s.giveUp(errors.New("the lock floods Redis or livelocks; gave up"))
	}
	if s.strategy.Processes && isAbandoned(s.judged) {
		s.giveUp(errors.New("the lock does what its processes cannot simulate; gave up"))
	}
}

// alwaysStalls reports whether further scenarios would only cost time: each stall takes seconds.
func alwaysStalls(judged []results.Scenario) bool {
	const enough = 3
	ran := func(sc results.Scenario) bool { return !verdict.Stalls(sc.Strategies[0]) }
	return len(judged) >= enough && !slices.ContainsFunc(judged, ran)
}

// churns reports whether so many scenarios have ended in a flood or a livelock that the others would
// use up the timeout.
func churns(judged []results.Scenario) bool {
	const enough = 3
	n := 0
	for _, sc := range judged {
		cell := sc.Strategies[0]
		floods := slices.ContainsFunc(cell.Findings, func(f results.Finding) bool { return f.Class == check.Flood })
		if (floods && cell.Verdict != results.Pass) || slices.Contains(verdict.FailingCauses(cell), cause.Livelock) {
			n++
		}
	}
	return n >= enough
}

// isAbandoned reports whether the shim has given up in so many scenarios that the others would only cost time.
// It takes seconds to end a busy loop.
func isAbandoned(judged []results.Scenario) bool {
	const enough = 3
	n := 0
	for i := range judged {
		if beyondBubble(judged[i:i+1]) != "" {
			n++
		}
	}
	return n >= enough
}
