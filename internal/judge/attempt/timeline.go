package attempt

import (
	"iter"
	"sort"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/history"
)

// timeline finds the faults of an interval without reading the others.
type timeline struct {
	faults Faults
	outer  []int // for each fault, the place of the nearest earlier one that ends later; -1 if none
}

// timelineOf returns the faults with one of the effects that lie on a client or on Redis. Whoever
// changes a fault must clear r.timelines.
func (r *Run) timelineOf(client string, effects []chaos.Effect) *timeline {
	process := history.Process(client)
	key := keyOf(process, effects)
	t := r.timelines[key]
	if t == nil {
		t = &timeline{}
		for _, f := range r.AllFaults {
			if f.aimsAt(process) && f.Has(effects...) {
				t.add(f)
			}
		}
		r.timelines[key] = t
	}
	return t
}

func (t *timeline) add(f *Fault) {
	outer := len(t.faults) - 1
	for outer >= 0 && t.faults[outer].Until <= f.Until {
		outer = t.outer[outer]
	}
	t.faults, t.outer = append(t.faults, f), append(t.outer, outer)
}

// backward yields the faults that were active at some time between from and until, the last first.
func (t *timeline) backward(from, until int64) iter.Seq[*Fault] {
	return func(yield func(*Fault) bool) {
		i := sort.Search(len(t.faults), func(i int) bool { return t.faults[i].Fired.At > until }) - 1
		for i >= 0 {
			switch f := t.faults[i]; {
			case f.Until < from:
				i = t.outer[i]
			case yield(f):
				i--
			default:
				return
			}
		}
	}
}
