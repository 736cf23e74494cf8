//go:build ci

package bruteforce

import (
	"math/rand/v2"
	"slices"
	"time"

	"github.com/lockchaos/simrun/internal/history"
)

// point is where a fault begins.
type point struct {
	setting
	at, granted, left time.Duration // in the fault-free run

	step                            history.Kind // if set, it is the trigger, because several steps share an instant
	nthOfA, nthOfAll                int
	precedesRequest, followsRequest bool
	isEarlier                       bool // it is at the release of the hold before
}

// settings returns the holds of a grid. There are n rests, n waits, and n shorter works in first and in later holds.
func (d design) settings(n int) (all []setting) {
	r := rand.New(rand.NewPCG(d.seed, uint64(n)))
	first := setting{lease: d.lease, work: d.work, numbers: d.numbers}
	patient := first
	patient.isPatient = true
	all = []setting{first, patient}
	if d.change.age > 0 { // its runs are long, and the other locks cover the other holds
		return all
	}
	if d.change.holds > 0 {
		changed := first
		changed.earlier, changed.rest = d.change.holds+1, part(r, d.lease, 0.01, 1)
		all = []setting{changed, first}
		n /= 2
	}
	period, longestWait := d.interval, d.lease
	if d.interval == 0 {
		period, longestWait = d.lease, d.leastTTL*9/10
	}
	for i := range time.Duration(n) {
		// Each seed shifts the grid, so that the draws together leave no gaps.
		share := func(of time.Duration) time.Duration {
			return (of * (10*i + 1 + time.Duration(d.seed%10)) / time.Duration(10*n)).Round(time.Millisecond)
		}
		rested, waited, short := first, first, first
		rested.rest, waited.wait, short.work = share(period)+i%3*period, share(longestWait), share(d.work)
		rested.earlier = 1
		later := pick(r, rested, waited)
		later.work = part(r, d.work, 0.05, 1)
		all = append(all, rested, waited, short, later)
	}
	return all
}

var steps = []history.Kind{history.Acquired, history.Entered, history.Read, history.Checked, history.Wrote, history.Releasing}

// points returns those of A's last hold in a fault-free run: each step, each request and reply, and evenly spaced times.
// It adds the release before that hold.
func (s setting) points(events []history.Event, spacing time.Duration) (all []point) {
	const instant = 5 * time.Microsecond
	var granted, left time.Duration
	for _, e := range events {
		switch {
		case e.Client != "A":
		case e.Kind == history.Locked:
			granted = time.Duration(e.At)
		case e.Kind == history.Left:
			left = time.Duration(e.At)
		}
	}
	ofA, ofAll := map[history.Kind]int{}, map[history.Kind]int{}
	for _, e := range events {
		if ofAll[e.Kind]++; e.Client == "A" {
			ofA[e.Kind]++
		}
		switch at := time.Duration(e.At); {
		case e.Client != "A":
		case at < granted && e.Kind == history.Releasing && ofA[e.Kind] == s.earlier:
			all = append(all, point{at: at, step: e.Kind, nthOfA: s.earlier, nthOfAll: s.earlier, precedesRequest: true, isEarlier: true})
		case at < granted:
		case slices.Contains(steps, e.Kind):
			all = append(all, point{at: at, step: e.Kind, nthOfA: ofA[e.Kind], nthOfAll: ofAll[e.Kind], precedesRequest: e.Kind == history.Releasing})
		case e.Kind == history.Command:
			all = append(all, point{at: max(time.Duration(e.Sent)-instant, 0), precedesRequest: true}, point{at: at + instant, followsRequest: true})
		}
	}
	for at := granted + spacing; at < left; at += spacing {
		all = append(all, point{at: at})
	}
	for i := range all {
		all[i].setting, all[i].granted, all[i].left = s, granted, left
	}
	return all
}

// endingInHold returns the lengths between two bounds with which a fault ends just before the write. One that keeps the
// rival out too does no harm if it lasts longer.
func (p point) endingInHold(f fault, above, upTo time.Duration) []time.Duration {
	lengths := []time.Duration{p.left - p.at - p.lease/400, p.left - p.at - p.lease/50}
	return slices.DeleteFunc(lengths, func(length time.Duration) bool { return !f.hitsAll || length <= above || length > upTo })
}
