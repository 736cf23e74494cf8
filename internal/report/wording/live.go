package wording

import (
	"fmt"
	"slices"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/reports/results"
)

// This file words the set-up of live runs, and their agreement with virtual ones.

// SetupFacts describe what live runs used.
func SetupFacts(s *results.Setup) []string {
	if s == nil {
		return nil
	}
	scale := fmt.Sprintf("%g", s.Scale)
	if judged := s.JudgedScales; len(judged) == 1 {
		scale = fmt.Sprintf("%.4g", judged[0])
	} else if len(judged) > 1 {
		scale = fmt.Sprintf("%.4g to %.4g", judged[0], judged[len(judged)-1])
	}
	facts := []string{s.Redis, "Toxiproxy " + s.Toxiproxy, scale + " times faster than the scenario"}
	if s.Worker != "" {
		facts = append(facts, "workers: "+text.OneLine(s.Worker))
	}
	return facts
}

// WorkerNote says what a user's worker is compared with.
const WorkerNote = "virtual runs: simrun's own locks of the same names"

// Compared keeps the cells and verdicts that have evidence in both modes. Missing
// evidence is not a disagreement.
func Compared(a results.Agreement) results.Agreement {
	a.Cells = slices.DeleteFunc(slices.Clone(a.Cells), func(c results.AgreementCell) bool { return c.LiveRuns == 0 || c.VirtualRuns == 0 })
	a.Verdicts = slices.DeleteFunc(slices.Clone(a.Verdicts), func(v results.Verdicts) bool {
		return v.Live == results.Unknown || v.Virtual == results.Unknown
	})
	return a
}

// AgreementHeadline says whether the two modes agree.
func AgreementHeadline(a results.Agreement) (results.Verdict, string) {
	switch c := Compared(a); {
	case len(c.Verdicts) > 0 || len(c.Cells) > 0 && c.Share() < 1:
		return results.Fail, "Virtual and live runs do not fully agree"
	case len(a.Cells) > 0 && !slices.ContainsFunc(a.Cells, func(c results.AgreementCell) bool { return c.LiveRuns > 0 }):
		return results.Unknown, "No live run could be used"
	case len(c.Cells) == 0:
		return results.Unknown, "There is nothing to compare"
	case len(c.Cells) < len(a.Cells) || len(a.Verdicts) > 0 || a.Interrupted:
		return results.Unknown, "Virtual and live runs agree where both have evidence"
	}
	return results.Pass, "Virtual and live runs agree"
}

// ShareText says how many of the comparable cells agree.
func ShareText(a results.Agreement) string {
	c := Compared(a)
	if len(c.Cells) == 0 {
		return "nothing was compared; the report of each mode says why"
	}
	s := fmt.Sprintf("%.1f %% of %s agree", 100*c.Share(), text.Count(len(c.Cells), "cell"))
	if n := c.Varying(); n > 0 {
		s += fmt.Sprintf(" (in %d of them, runs differ)", n)
	}
	if n := len(a.Cells) - len(c.Cells); n > 0 {
		s += fmt.Sprintf("; %d more had no usable run", n)
	}
	return s
}

// VerdictsDiffer names the verdict of each mode.
func VerdictsDiffer(v results.Verdicts) string {
	return fmt.Sprintf("the verdict is %s in virtual time and %s live: see both reports", v.Virtual, v.Live)
}
