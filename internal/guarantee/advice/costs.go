package advice

import (
	"math"
	"sort"
	"time"

	"github.com/lockchaos/simrun/internal/guarantee"
	"github.com/lockchaos/simrun/reports/results"
)

// Costs returns what each kind of fault does to the lock at one of its [Reference.Leases]. It solves the formulas for
// the length of the fault.
func (l Reference) Costs(lease float64) []results.GuaranteeRow {
	oneHolder := func(class results.FaultClass, required time.Duration, leaseFor func(float64) float64) results.GuaranteeRow {
		if leaseFor(ms(guarantee.LongestTime)) == 0 {
			return results.GuaranteeRow{Fault: class, TwoHolders: results.NotSeen}
		}
		limit := max(threeDigits(longestWith(lease, leaseFor), math.Floor), ms(required))
		return results.GuaranteeRow{Fault: class, TwoHolders: results.Beyond, LimitMS: limit}
	}
	wait := func(required time.Duration, leaseFor func(float64) float64) float64 {
		longest := threeDigits(longestWith(lease, leaseFor), math.Ceil)
		if required > 0 {
			return min(longest, ms(required))
		}
		return longest
	}
	crash := results.GuaranteeRow{Fault: results.Crash, TwoHolders: results.NotSeen, OthersWait: results.FromStart, WaitMS: wait(l.Wait, l.leaseForWait)}
	hang := oneHolder(results.LongWork, 0, l.leaseForHang)
	if hang.OthersWait, hang.WaitMS = results.FromEnd, crash.WaitMS; hang.TwoHolders == results.Beyond {
		hang.LimitMS += ms(l.LongestWork) // that row counts both
		hang.OthersWait, hang.WaitMS = results.FromStart, wait(l.Hang, l.leaseForHungWait)
	}
	return []results.GuaranteeRow{
		crash, hang, oneHolder(results.Pause, l.Pause, l.leaseForPause), oneHolder(results.Outage, l.Outage, l.leaseForOutage),
		oneHolder(results.ClockJump, l.ClockJump, l.leaseForJump),
	}
}

// longestWith returns the longest time, in whole milliseconds, for which a formula asks for at most some lease.
func longestWith(lease float64, leaseFor func(float64) float64) float64 {
	return float64(sort.Search(int(min(ms(guarantee.LongestTime), math.MaxInt32)), func(t int) bool { return leaseFor(float64(t+1)) > lease }))
}
