package results

import "slices"

// Margin is what margin.json holds: how far one or two parameters of a scenario can
// go before each lock breaks.
type Margin struct {
	Version     int               `json:"version"` // SchemaVersion
	Made        *Made             `json:"made,omitempty"`
	Interrupted bool              `json:"interrupted,omitempty"` // the search ended early, so the boundaries are less exact
	Scenario    string            `json:"scenario"`
	File        string            `json:"file,omitempty"` // of a scenario that is not built in
	Summary     string            `json:"summary"`
	Runs        int               `json:"runs"` // of each lock at each value
	Parameters  []MarginParameter `json:"parameters"`
	Locks       []MarginLock      `json:"locks"`

	Moments   []string `json:"moments,omitempty"`    // when each fault comes, unless that is varied; absent before version 11
	AnyMoment bool     `json:"any_moment,omitempty"` // the scenario has faults, and all have `after: any`

	Numbers []LockNumbers `json:"numbers,omitempty"` // absent before version 12
}

// MarginParameter is a parameter that was varied, and its range.
type MarginParameter struct {
	Name  string  `json:"name"`            // such as pause.for
	Means string  `json:"means,omitempty"` // in words
	Unit  string  `json:"unit"`            // "ms", or "" for a number
	From  float64 `json:"from"`
	To    float64 `json:"to"`
}

// MarginLock holds the measurements of one lock.
type MarginLock struct {
	Name string `json:"name"`
	// Boundaries has one entry, or one for each value of the second parameter.
	Boundaries []Boundary    `json:"boundaries"`
	Points     []MarginPoint `json:"points"` // in the order of their values
}

// Boundary is where a lock begins to break as the first parameter moves.
type Boundary struct {
	Second *float64 `json:"second,omitempty"` // the value of the second parameter, if there is one
	// Holds is the last value at which the lock holds, and Breaks the next measured value.
	// Breaks is nil if the lock never broke; Holds is nil if it broke from the start.
	Holds  *float64 `json:"holds,omitempty"`
	Breaks *float64 `json:"breaks,omitempty"`
	Below  bool     `json:"below,omitempty"`  // small values break the lock, as with a lease
	Harm   string   `json:"harm,omitempty"`   // the worst harm at Breaks
	Replay string   `json:"replay,omitempty"` // the command that shows it
	Dip    *Dip     `json:"dip,omitempty"`
	// Safe is a round value that held in SafeRuns runs and keeps a distance from Breaks. Holds has too
	// few runs to rely on. Safe is nil in a map, and if no such value was found in the range.
	Safe     *float64 `json:"safe,omitempty"`
	SafeRuns int      `json:"safe_runs,omitempty"`
	Unknown  string   `json:"unknown,omitempty"` // why the search for the limit did not end
}

// Dip is a point beyond the boundary where fewer runs broke than at a milder value.
type Dip struct {
	Peak MarginPoint `json:"peak"`
	Low  MarginPoint `json:"low"`
}

// MarginPoint counts the runs of one lock at one value, or pair of values.
type MarginPoint struct {
	Values      []float64 `json:"values"` // in the order of the parameters
	Runs        int       `json:"runs"`
	BrokenRuns  int       `json:"broken_runs"`            // by the rule of results.json, or else by an expectation "none"
	AbortedRuns int       `json:"aborted_runs,omitempty"` // in which work was rolled back; absent in older files
	UnknownRuns int       `json:"unknown_runs,omitempty"`
	Harm        string    `json:"harm,omitempty"` // the worst of the broken runs
	Seed        uint64    `json:"seed,omitempty"` // a run that broke
	// WorstMoment is the moment of Seed if no counted run broke; see [WorstMoment].
	WorstMoment string `json:"worst_moment,omitempty"`
	// LeavesKey means that a fault at any moment left a key behind. That alone breaks no run.
	LeavesKey bool `json:"leaves_key,omitempty"`
}

// IsBroken reports whether any run broke.
func (p MarginPoint) IsBroken() bool { return p.BrokenRuns > 0 || p.WorstMoment != "" }

// Guarantee judges the point, given the planned number of runs.
func (p MarginPoint) Guarantee(planned int) Guarantee {
	switch {
	case p.IsBroken():
		return Broken
	case p.UnknownRuns > 0 || p.Runs < planned:
		return Unclear
	default:
		return Holds
	}
}

// Share returns the fraction of the runs that broke.
func (p MarginPoint) Share() float64 { return float64(p.BrokenRuns) / float64(max(p.Runs, 1)) }

// FindBoundary finds the boundary among points that are sorted by their first value and share
// their second. planned is the number of runs that each point should have.
func FindBoundary(points []MarginPoint, planned int) (b Boundary) {
	sure := slices.DeleteFunc(slices.Clone(points), func(p MarginPoint) bool { return p.Guarantee(planned) == Unclear })
	if len(sure) == 0 {
		return b
	}
	points = slices.Clone(points)
	if b.Below = sure[0].IsBroken() && !sure[len(sure)-1].IsBroken(); b.Below {
		slices.Reverse(points)
	}
	for i, p := range points {
		switch p.Guarantee(planned) {
		case Broken:
			b.Breaks, b.Harm, b.Dip = &p.Values[0], p.Harm, findDip(points[i:], planned)
			return b
		case Holds:
			b.Holds = &p.Values[0]
		case Unclear:
			if !slices.ContainsFunc(points[i:], MarginPoint.IsBroken) {
				return b // it holds up to here, and nothing is known beyond
			}
		}
	}
	return b
}

// findDip returns the largest fall in the share of broken runs, or nil. A fall counts if it is
// significant or reaches zero.
func findDip(points []MarginPoint, planned int) *Dip {
	var best *Dip
	peak := points[0]
	for _, p := range points[1:] {
		if p.Share() >= peak.Share() {
			peak = p
			continue
		}
		isDip := p.Guarantee(planned) == Holds ||
			p.BrokenRuns > 0 && fisher(peak.BrokenRuns, peak.Runs, p.BrokenRuns, p.Runs) < significant
		if isDip && (best == nil || peak.Share()-p.Share() > best.Peak.Share()-best.Low.Share()) {
			best = &Dip{Peak: peak, Low: p}
		}
	}
	return best
}
