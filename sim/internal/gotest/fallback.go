package gotest

import (
	"context"
	"fmt"
	"slices"
	"testing"

	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/lockinfo"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/reports/results"
	"github.com/lockchaos/simrun/sim/internal/pipeline"
	"github.com/lockchaos/simrun/sim/internal/runner/pool"
	"github.com/lockchaos/simrun/sim/internal/strategy"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
)

// This file moves a lock that cannot run in the bubble to processes.

// beyondBubble returns what keeps the bubble from judging the lock in one of the scenarios, or "".
func beyondBubble(judged []results.Scenario) string {
	for _, sc := range judged {
		cell := sc.Strategies[0]
		for _, f := range cell.Findings {
			switch {
			case cell.Verdict == results.Pass, f.Code == check.StartsEarly, f.Code == check.Yields:
			case f.Class == check.Unfit && f.Code == check.OutsideBubble: // a real server or file, which processes refuse and live mode reaches
			case f.Code == check.OwnConnections, f.Code == check.OutsideBubble:
				return "makes its own connections"
			case f.Class == check.Unfit:
				return "keeps state in package variables"
			case f.Code == check.MutexHeld:
				return "or its Redis client holds a mutex during I/O"
			case f.Class == check.StuckTime:
				return "waits for something outside of its run"
			}
		}
	}
	return ""
}

// usesSentinel is a reason for processes, because go-redis holds a mutex while it dials a Sentinel. That would stop
// the bubble only in the sweep, when it is too late to switch.
func usesSentinel(sc results.Scenario) bool {
	probed := sc.Strategies[0].Probed
	return probed != nil && probed.Sentinel
}

func mayFallBack(s strategy.Strategy) bool {
	return !s.Processes && !isGiven(processesFlag[1:]) && suitsProcesses(s)
}

func announceFallback(t *testing.T, why string) {
	fmt.Printf("%s: the lock %s, so the test starts over with a process for each client; to begin so, set Processes: true\n", t.Name(), why)
}

// fallBack reports whether it has switched to processes because of a subtest's results. It has then judged all
// earlier scenarios again. They count for t, because a subtest cannot run twice under its name.
func (s *session) fallBack(t *testing.T, step pipeline.Step, r results.Results) bool {
	t.Helper()
	ctx := s.ctx
	if s.noProcesses != nil || !mayFallBack(s.strategy) || ctx.Err() != nil {
		return false
	}
	why := beyondBubble(r.Scenarios)
	if why == "" && slices.ContainsFunc(r.Scenarios, usesSentinel) {
		why = "has a client for Sentinel"
	}
	if why == "" && s.blamesTokenOfProcess(ctx, t, r) {
		why = "takes its token from the host or the process"
	}
	if why == "" {
		return false
	}
	announceFallback(s.t, why)
	s.test.StopJobs()
	s.test.Options.Pool.Close()
	s.at, s.noProcesses = s.at.withProcesses(ctx, s.t, s.strategy)
	o := s.at.poolOptions()
	o.Reason = engine.ForProcesses
	s.test.Options.Pool = pool.New(o)
	if s.noProcesses != nil {
		return false
	}
	s.strategy.Processes = true
	s.test.Plan.Own = []lockinfo.Lock{s.strategy.Info()}
	s.shown, s.judged, s.reported = 0, nil, nil
	s.test.StartOver(ctx, step, func(r results.Results, err error) {
		if sc := s.judge(t, r, err); sc.Strategies[0].Verdict != results.Pass {
			t.Errorf("%s: %s", sc.Name, reason(sc.Strategies[0]))
		}
	})
	return true
}

// blamesTokenOfProcess reports whether the lock fails for a token that real processes would not share.
func (s *session) blamesTokenOfProcess(ctx context.Context, t *testing.T, r results.Results) bool {
	t.Helper()
	const defect = "shared-token"
	isBlamed := func(sc results.Scenario) bool {
		return slices.Contains(verdict.FailingCauses(sc.Strategies[0]), defect)
	}
	if slices.Contains(s.reported, defect) || !slices.ContainsFunc(r.Scenarios, isBlamed) {
		return false
	}
	isOfProcess, err := s.test.Options.Pool.HasTokenOfProcess(ctx, s.strategy.Name)
	s.at.fatalIf(t, err)
	return isOfProcess
}

const useLiveMode = "To test this lock live, with a real address in e.Redis.Options().Addr,\n" +
	"    replace simtest.Test( with livetest.Test( and import \"github.com/lockchaos/simrun/sim/livetest\""

func whyNoProcesses(err error) string {
	return "The lock cannot run in simulated processes: " + err.Error() + "\n" + useLiveMode
}

// wayIn says how to test a lock for which virtual time is not enough, or returns "".
func (s *session) wayIn() string {
	switch {
	case s.noProcesses != nil:
		return whyNoProcesses(s.noProcesses)
	case s.strategy.Serve == nil && beyondBubble(s.judged) != "":
		return useLiveMode
	}
	return ""
}
