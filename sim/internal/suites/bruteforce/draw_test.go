//go:build ci

package bruteforce

import (
	"fmt"
	"math/rand/v2"
	"time"
)

// design is a drawn lock with its work.
type design struct {
	seed        uint64
	lease, work time.Duration
	poll        time.Duration // between the tries of a waiter

	laterTTL time.Duration // of each hold but a client's first
	leastTTL time.Duration // below the lease, the key ends at a deadline from before the wait, but lasts at least this long

	interval   time.Duration // between renewals; 0 if there are none
	renewalTTL time.Duration
	renewals   int // the most in one hold; 0 for any number
	schedule   schedule
	onError    onError

	stop       stop
	fences     bool
	keepsToken bool // for all holds of a client, so a late release can free the next one

	change change

	// These are set for a reference lock, of which the other fields only shape the grid.
	reference string
	numbers   string // the keys of a scenario that give it its renewals
}

// change is what a lock does differently from some age of a hold on, or after some holds. The zero value is none.
type change struct {
	age         time.Duration
	holds       int
	ttl, period float64 // factors for each TTL, and for the time between renewals
	isSilent    bool    // the lock declares no work, so its guarantee covers the longest that has one holder
}

// applies reports whether the change has come, at an age of a hold and after some holds.
func (c change) applies(age time.Duration, holds int) bool {
	return c.age > 0 && age >= c.age || c.holds > 0 && holds >= c.holds
}

// withChange gives half of the locks a change that comes late.
func (d design) withChange() design {
	r, c := rand.New(rand.NewPCG(d.seed, 2)), change{ttl: 1, period: 1}
	switch byAge := d.seed%4 == 2 && d.interval > 0; {
	case byAge:
		c.age, c.isSilent = part(r, d.lease, 4.2, 5), r.IntN(2) == 0
		d.work, d.renewals = c.age+part(r, d.lease, 1.5, 2), 0
	case d.seed%4 >= 2:
		c.holds = 3 + r.IntN(20)
	default:
		return d
	}
	factor := 0.75
	if d.interval == 0 || d.schedule == skipsYoung { // it has less to spare
		factor = 0.9
	}
	switch choice := r.IntN(4); {
	case choice == 0:
		c.ttl = 1.4
	case choice == 1 && d.interval > 0:
		c.period = 1 / factor
	default:
		c.ttl = factor
	}
	d.change = c
	return d
}

// schedule says when a hold is renewed.
type schedule string

const (
	ownTicker    schedule = "own ticker"
	sharedTicker schedule = "shared ticker" // it runs on between holds
	skipsYoung   schedule = "shared ticker that skips a new hold"
)

// onError says what follows a renewal that got no answer.
type onError string

const (
	retries  onError = "retries"
	nextTick onError = "waits for the next tick"
	givesUp  onError = "gives up"
)

// stop says when the lock stops its holder.
type stop string

const (
	never     stop = "never"
	onRefusal stop = "when a renewal is refused"
	onTimer   stop = "before the key can expire"
)

func pick[T any](r *rand.Rand, all ...T) T { return all[r.IntN(len(all))] }

// part draws a time between two shares of a whole.
func part(r *rand.Rand, whole time.Duration, least, most float64) time.Duration {
	return time.Duration(float64(whole) * (least + r.Float64()*(most-least))).Round(time.Millisecond)
}

// draw returns a lock that has one holder as long as there is no fault.
func draw(seed uint64) design {
	r := rand.New(rand.NewPCG(seed, 0))
	lease := pick(r, 3*time.Second, 5*time.Second, 10*time.Second, 30*time.Second)
	d := design{
		seed: seed, lease: lease, poll: pick(r, lease/30, lease/10, lease/3).Round(time.Millisecond),
		laterTTL: pick(r, lease, lease, part(r, lease, 0.6, 0.9)), leastTTL: pick(r, lease, lease, part(r, lease, 0.6, 0.8)),
		stop: pick(r, never, onRefusal, onTimer), fences: r.IntN(6) == 0,
	}
	d.keepsToken = seed%8 == 0
	shortest := min(d.laterTTL, d.leastTTL)
	if r.IntN(5) == 0 {
		d.work = part(r, shortest, 0.1, 0.8)
		return d.withChange()
	}
	d.work, d.renewalTTL = part(r, lease, 0.3, 1.6), pick(r, lease, lease, part(r, lease, 0.6, 0.9), part(r, lease, 1.1, 1.5))
	d.schedule, d.onError = pick(r, ownTicker, ownTicker, sharedTicker, skipsYoung), pick(r, retries, nextTick, givesUp)
	longest := 0.6
	if d.schedule == skipsYoung { // its first gap is up to twice as long
		longest = 0.4
	}
	d.interval = part(r, min(shortest, d.renewalTTL), 0.25, longest)
	if r.IntN(5) == 0 {
		d.renewals = int(d.work/d.interval) + 2
	}
	return d.withChange()
}

func (d design) String() string {
	said := fmt.Sprintf("lease %v, work %v, polls every %v, later TTL %v, TTL after a wait %v, stops %s, fences %v, keeps its token %v",
		d.lease, d.work, d.poll, d.laterTTL, d.leastTTL, d.stop, d.fences, d.keepsToken)
	if d.change != (change{}) {
		said += fmt.Sprintf(", changes %+v", d.change)
	}
	if d.interval == 0 {
		return said
	}
	return fmt.Sprintf("%s; renews every %v to %v, cap %d, %s, after an error %s", said, d.interval, d.renewalTTL, d.renewals, d.schedule, d.onError)
}
