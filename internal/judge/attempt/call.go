package attempt

import (
	"cmp"
	"slices"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/history"
)

// This file says which faults hit an acquire or a release. The event that begins a call sums up those of its sends.

// callFaults returns the faults that hit the requests, replies and dials of a call. If the history does not
// name them, they are those that lay on the client until a time.
func (t *Attempt) callFaults(began *Event, until int64) Faults {
	switch {
	case began == nil:
		return nil
	case t.recordsCall(began):
		return t.firings(began.Faults).Where(func(f *Fault) bool { return f.Fired.At <= until })
	}
	return t.FaultsBetween(began.At, until, chaos.Blocks, chaos.Stops)
}

// AcquireFaults returns the faults that hit the acquire.
func (t *Attempt) AcquireFaults() Faults {
	return t.callFaults(t.Asked, At(cmp.Or(t.Acquired, t.Refused)))
}

// ReleaseFaults returns the faults that hit the release by a time, in the background too.
func (t *Attempt) ReleaseFaults(until int64) Faults {
	if t.Releasing == nil {
		return nil
	}
	if !t.recordsCall(t.Releasing) { // only an estimate needs the release's end, after which its last request can still be hit
		until = min(max(At(t.Released), t.Releasing.Sent), until)
	}
	return t.callFaults(t.Releasing, until)
}

// LastTryFaults returns the faults that made the last request of a successful acquire fail.
func (t *Attempt) LastTryFaults() Faults {
	var found Faults
	switch last := t.LastAcquireSend(); {
	case !t.recordsCall(t.Asked), Is(history.Undelivered).Match(last) && last.Faults == "":
		found = t.estimateLastTryFaults()
	case last != nil && !last.succeededBy(t.Acquired.At):
		found = last.Hits()
	}
	return found.With(chaos.Blocks).Where(func(f *Fault) bool { return f.Fired.Seq <= t.Acquired.Seq })
}

// LastTryFailed reports whether an error had ended the last send of a successful acquire, at its client, when that
// returned. known is false if the history does not show what became of that send.
func (t *Attempt) LastTryFailed() (failed, known bool) {
	last := t.LastAcquireSend()
	if last == nil || last.Call == "" {
		return false, false
	}
	isBefore := func(at int64) bool { return at > 0 && at <= t.Acquired.At+t.Slack } // a shim relays a close a moment later
	failed = last.Reply == history.Error && isBefore(last.Answered) || isBefore(last.Ended)
	return failed, failed || t.Header.Records(history.EverySend)
}

// LostConnection reports whether a refused acquire ended because its connection broke.
func (t *Attempt) LostConnection() bool {
	if !t.recordsCall(t.Asked) {
		return t.estimateLostConnection()
	}
	last := t.LastAcquireSend()
	return last == nil || last.Answered == 0 || last.At > At(t.Refused)
}

// FaultsOnRequests returns the faults that blocked the requests or calls of a client's process between two
// times.
func (r *Run) FaultsOnRequests(client string, from, until int64) Faults {
	found := r.FaultsOn(client, from, until, chaos.Blocks)
	if !r.namesFirings() {
		return found
	}
	hit, named := r.LogOfProcess(client).All(isHit), map[int]bool{}
	runningCall := hit.Until(from).Last(Is(history.Waiting, history.Releasing))
	for _, e := range append(slices.Clip(hit.During(from, until).Events), runningCall) {
		for _, firing := range e.firings().Numbers() {
			named[firing] = true
		}
	}
	return found.Where(func(f *Fault) bool { return named[f.Fired.Firing] })
}

var isHit = Where("hit by a fault", func(e *Event) bool { return e.firings() != "" })

// WriteDelays returns the faults that held up the attempt's write to the store, by a time. Such a fault
// fires as the write leaves.
func (t *Attempt) WriteDelays(until int64) Faults {
	return t.FaultsBetween(At(t.Checked), min(At(t.Write), until), chaos.DelaysWrite)
}
