package runner

import (
	"fmt"

	"github.com/lockchaos/simrun/internal/base/limits"
	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/scenarios"
)

// Warnings returns what the author of a valid scenario should know before it runs.
func (in Input) Warnings() (all []string) {
	s := in.Scenario
	for _, w := range scenarios.Warnings(s.File, in.Source) {
		all = append(all, w.Error())
	}
	sections := len(s.ThreadNames()) * s.Sections
	if need := int64(sections) * limits.Section; need > limits.Process() {
		all = append(all, fmt.Sprintf(
			"a run of %s has %s; it needs about %d MiB of memory, and its report twice that, but a run may use %d MiB; "+
				"use fewer sections and more seeds, or set GOMEMLIMIT=%[3]dMiB",
			s.Name, text.Count(sections, "section"), need>>20, limits.Process()>>20))
	}
	return all
}
