// Package verdicttest judges facts for tests that run a part of the pipeline.
package verdicttest

import (
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/reports/results"
)

// Decide turns what a runner or a search returns into results.
func Decide(f verdict.Facts, err error) (results.Results, error) { return verdict.Decide(f, nil), err }
