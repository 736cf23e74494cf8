package verdict

import (
	"slices"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/cause"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/judge/required"
	"github.com/lockchaos/simrun/internal/lockinfo"
	"github.com/lockchaos/simrun/reports/results"
)

// Obstacle is what must change before any scenario can judge the user's lock.
type Obstacle struct {
	Kind    ObstacleKind
	Cell    results.Strategy // that shows it
	Finding results.Finding  // of the first three kinds
}

// ObstacleKind says what is in the way.
type ObstacleKind int

// The kinds of obstacle.
const (
	NoObstacle     ObstacleKind = iota
	Unfit                       // the adapter uses the lock in a way that simrun cannot simulate
	NotMade                     // its constructor fails
	PanicsAtOnce                // in its constructor or its first acquire
	KeysUnwatched               // see [MayWithhold]
	AdmitsNobody                // even alone and without a fault
	ExcludesNobody              // and no key shows its holder
	NeedsContext                // its renewals end with the context of the acquire
)

// Obstacle returns the first obstacle that a scenario shows.
func (v Review) Obstacle() Obstacle {
	if lockinfo.IsBuiltin(v.Lock) {
		return Obstacle{}
	}
	for _, item := range v.Items {
		if kind, finding := v.obstacleIn(item.Cell); kind != NoObstacle {
			return Obstacle{kind, item.Cell, finding}
		}
	}
	return Obstacle{}
}

func (v Review) obstacleIn(cell results.Strategy) (_ ObstacleKind, none results.Finding) {
	if cell.Verdict == results.Pass {
		return NoObstacle, none
	}
	probed := cell.Probed
	neverEntered := probed == nil && cell.Sections == 0
	for _, f := range cell.Findings {
		switch {
		case f.Class == check.Unfit && (probed == nil || probed.SharedClient || f.Code == check.OutsideBubble), f.Class == check.PassedKey:
			return Unfit, f
		case f.Class == "broken" && neverEntered:
			return NotMade, f
		case panicsAtOnce(f) && neverEntered:
			return PanicsAtOnce, f
		}
	}
	isGoStrategy := !v.Worker && !lockinfo.IsPath(v.Lock)
	switch {
	case cell.Withheld && cell.Verdict == results.Unknown:
		return KeysUnwatched, none
	case cell.Withheld, probed == nil:
	case isBarred(cell) && !BarredByDefect(cell):
		return AdmitsNobody, none
	case probed.AdmitsAll && !probed.Keyed && slices.ContainsFunc(FailingCauses(cell), cause.IsObservation):
		return ExcludesNobody, none
	case isGoStrategy && probed.NeedsContext && cell.Missed() == required.NoWork:
		return NeedsContext, none
	}
	return NoObstacle, none
}

// panicsAtOnce reports whether a finding is a panic in one of the adapter's first calls.
func panicsAtOnce(f results.Finding) bool {
	return f.Class == "panic" && !f.Code.IsExit() && (f.Call == history.InNew || f.Call == history.InAcquire)
}

// BarredByDefect reports whether a known defect keeps even a lone client out, so that further scenarios
// could show nothing else.
func BarredByDefect(cell results.Strategy) bool {
	known := func(name string) bool { return cause.KindOf(name) == cause.Defect }
	breaksRule := cell.Violates(check.BrokenRule) // the application itself says what is wrong
	return isBarred(cell) && (cell.Probed.Rejected != "" || breaksRule) && slices.ContainsFunc(FailingCauses(cell), known)
}

func isBarred(cell results.Strategy) bool {
	return cell.Probed != nil && cell.Probed.Barred != "" && cell.Sections == 0
}
