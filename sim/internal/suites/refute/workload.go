package main

import (
	"cmp"
	"fmt"
	"hash/fnv"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/lockchaos/simrun/internal/guarantee"
	"github.com/lockchaos/simrun/reports/results"
)

// dice draws from one stream, so that a draw depends on no earlier one.
type dice struct{ *rand.Rand }

func newDice(seed uint64, lock, purpose string, number int) dice {
	stream := fnv.New64a()
	fmt.Fprintln(stream, lock, purpose, number)
	return dice{rand.New(rand.NewPCG(seed, stream.Sum64()))}
}

func pick[T any](d dice, all ...T) T { return all[d.IntN(len(all))] }

func (d dice) oneIn(n int) bool { return d.IntN(n) == 0 }

// share returns a part of a time, but at least a microsecond.
func share(whole time.Duration, part float64) time.Duration {
	return max(time.Duration(float64(whole)*part).Truncate(time.Microsecond), time.Microsecond)
}

func (d dice) uniform(most time.Duration) time.Duration { return share(most, d.Float64()) }

// short is as likely to be near a thousandth of most as near a tenth.
func (d dice) short(most time.Duration) time.Duration {
	return share(most, math.Pow(1e-4, d.Float64()))
}

// towards favours the limit.
func (d dice) towards(limit time.Duration) time.Duration {
	return pick(d, limit, limit, share(limit, 1-d.Float64()/10), d.uniform(limit), d.uniform(limit), d.short(limit))
}

func promisesExclusion(row results.GuaranteeRow) bool {
	return row.TwoHolders == results.Beyond || row.TwoHolders == results.NotSeen
}

func promisesWait(row results.GuaranteeRow) bool {
	return len(row.Longer) == 0 && (row.OthersWait == results.FromStart || row.OthersWait == results.FromEnd)
}

// rowsInTurn lists the rows that promise something. Outages have the most forms, and so get more turns.
func (s subject) rowsInTurn() (rows []results.GuaranteeRow) {
	for _, row := range s.guarantee.Rows {
		if promisesExclusion(row) || promisesWait(row) {
			rows = append(rows, row)
		}
	}
	if i := slices.IndexFunc(rows, func(row results.GuaranteeRow) bool { return row.Fault == results.Outage }); i >= 0 {
		rows = append(rows, rows[i], rows[i], rows[i])
	}
	return rows
}

// workload is a scenario that one row covers, without its fault.
type workload struct {
	subject
	row  results.GuaranteeRow
	seed uint64

	sections, servers      int
	work, think            time.Duration
	rollback, replyTimeout time.Duration // 0: the default
	arrivals               []string      // the faults that delay the start of each client but A
	room                   time.Duration // what the work and the rollback leave of the row's limit
}

// usualLeases bounds most times, because waiters poll through them.
const usualLeases = 4

func (s subject) drawWorkload(d dice, row results.GuaranteeRow) workload {
	w := workload{subject: s, row: row, seed: 1 + d.Uint64N(1e6), sections: pick(d, 1, 1, 1, 1, 2, 2), servers: 1}
	if s.lock.Quorum {
		w.servers = 3
	}
	w.think = pick(d, 0, d.short(s.lease()))
	if w.sections > 1 && d.oneIn(2) { // the next hold may begin at any point of an earlier lease
		w.think = d.uniform(s.lease())
	}
	w.replyTimeout = pick(d, 0, 0, 5*time.Second+d.uniform(2*s.lease()), 5*time.Second+usualLeases*s.lease())
	w.divideLimit(d)
	for i := range s.permits() + pick(d, 0, 0, 0, 0, 0, 1) {
		w.arrivals = append(w.arrivals, fmt.Sprintf("hang: {client: %c, at: 0s, %s}", 'B'+i, w.drawArrival(d, i+1 < s.permits())))
	}
	return w
}

// divideLimit draws the work and the rollback, and leaves the rest of the limit to the fault.
func (w *workload) divideLimit(d dice) {
	w.room = guarantee.FromMS(w.row.LimitMS)
	if w.row.TwoHolders != results.Beyond && !d.oneIn(20) {
		w.room = min(w.room, usualLeases*w.lease())
	}
	stop, _ := w.guarantee.Limit("stop")
	mayStopSlowly := slices.Contains([]results.FaultClass{results.LongWork, results.Outage, results.LateReply}, w.row.Fault)
	if mayStopSlowly && stop.SafeMS > 0 && d.oneIn(2) {
		w.rollback = d.towards(guarantee.FromMS(stop.SafeMS))
		if w.row.TwoHolders == results.Beyond {
			w.rollback = min(w.rollback, w.room/2)
			w.room -= w.rollback
		}
	}
	longest := guarantee.FromMS(w.guarantee.WorkMS)
	switch {
	case w.room > 0 && w.row.Fault == results.LongWork:
		w.work = d.towards(w.room)
		w.room -= w.work
	case w.room > 0 && w.row.WithWork:
		most := w.room
		if row, _ := w.guarantee.Row(results.LongWork); row.LimitMS > 0 {
			most = min(most, guarantee.FromMS(row.LimitMS))
		}
		w.work = pick(d, d.uniform(most), d.uniform(most), d.short(most))
		w.room -= w.work
	default:
		w.work = pick(d, longest, d.towards(longest))
	}
}

// drawArrival says for how long a client stays away. One that comes as the key goes finds the shortest overlaps.
func (w workload) drawArrival(d dice, hasPermit bool) string {
	const soon = 5 * time.Millisecond
	switch {
	case hasPermit:
		return fmt.Sprint("for: ", pick(d, d.uniform(soon), d.short(w.work)))
	case w.lock.Keyed() && w.row.Fault != results.Crash && d.IntN(5) < 2:
		return fmt.Sprintf("for: %v, until: %s", w.work+w.room+w.lease(), pick(d, "expired", "expired", "expired", "unlocked"))
	}
	late := pick(d, d.uniform(w.lease()), w.lease()+d.uniform(soon))
	return fmt.Sprint("for: ", pick(d, d.uniform(soon), d.uniform(w.work), d.uniform(min(w.work, w.lease())), late))
}

// yaml returns the scenario. The zero fault stands for none.
func (w workload) yaml(f fault) []byte {
	clients := len(w.arrivals) + 1
	turns := time.Duration(clients*w.sections + 2)
	// No wait that exceeds the stated one may be cut short.
	limit := turns*(w.work+w.think+w.rollback+w.lease()) + w.room + f.length + 2*guarantee.FromMS(w.row.WaitMS) + time.Minute
	lines := []string{
		"name: refute", "summary: One fault tries to refute a guarantee.", "network: 20us..100us", "require: {sections: 1}",
		fmt.Sprintf("clients: %d\nservers: %d\nsections: %d", clients, w.servers, w.sections),
		fmt.Sprintf("lease: %v\nwork: %v\nthink: %v", w.lease(), w.work, w.think),
		fmt.Sprintf("wait: %v\nlimit: %[1]v\nbounds: {starved: %[1]v}", limit),
	}
	if w.rollback > 0 {
		lines = append(lines, fmt.Sprint("rollback: ", w.rollback))
	}
	if w.replyTimeout > 0 {
		lines = append(lines, fmt.Sprintf("client: {reply-timeout: %v}", w.replyTimeout))
	}
	faults := append([]string{"faults:", cmp.Or(f.yaml, "noop: {client: A, at: 0s}")}, w.arrivals...)
	return []byte(strings.Join(lines, "\n") + "\n" + strings.Join(faults, "\n  - ") + "\n")
}

func (w workload) String() string {
	said := fmt.Sprint("work ", w.work)
	if w.rollback > 0 {
		said += fmt.Sprint(", rollback ", w.rollback)
	}
	if w.replyTimeout > 0 {
		said += fmt.Sprint(", reply-timeout ", w.replyTimeout)
	}
	return said
}
