package chaos

import "slices"

// Effect is what a fault does to a lock. The judge excuses a violation only by a matching effect,
// on the fault's victim and for the fault's time.
type Effect string

// The effects.
const (
	Stops         Effect = "stops"          // the client's process stands still
	Hangs         Effect = "hangs"          // the client's work stands still, and its lock runs
	Blocks        Effect = "blocks"         // commands or replies are lost, late or refused
	LosesKey      Effect = "loses-key"      // Redis may lose the lock's key
	LosesData     Effect = "loses-data"     // Redis may lose any write
	SkewsClock    Effect = "skews-clock"    // keys expire early or late
	DelaysWrite   Effect = "delays-write"   // a write to the store is late
	SkewsClient   Effect = "skews-client"   // the client's wall clock is wrong; this excuses nothing
	StallsReplica Effect = "stalls-replica" // WAIT blocks and fails; other commands work. Once a client sends WAIT, it counts as Blocks
	Repeats       Effect = "repeats"        // Redis applies a command twice; this can prove a defect, but excuses nothing
)

// Class groups the faults as the rows of a guarantee do.
type Class string

// The classes.
const (
	ClassPause     Class = "pause"
	ClassOutage    Class = "outage" // requests get no answer, or fail
	ClassClockJump Class = "clock-jump"
	ClassCrash     Class = "crash"
	ClassLostKey   Class = "lost-key"
	ClassOther     Class = "other" // no row covers it
)

// Has reports whether the fault, with its parameters, has an effect.
func (p *Plan) Has(e Effect) bool { return slices.Contains(p.Effects(), e) }

// DelaysMessages reports whether a client may wait for a reply during the fault, and get it at last.
func (p *Plan) DelaysMessages() bool {
	f, mayFail := p.Fault.(interface{ failsRequests() bool })
	return p.HasLength() && p.Has(Blocks) && (!mayFail || !f.failsRequests())
}

// Effects returns the effects of the fault with its parameters.
func (p *Plan) Effects() []Effect {
	if f, ok := p.Fault.(interface{ effects() []Effect }); ok {
		return f.effects()
	}
	return p.Spec.Effects
}

// Brief returns [Spec].Brief for the fault with its parameters.
func (p *Plan) Brief() string {
	if f, ok := p.Fault.(interface{ brief() string }); ok {
		return f.brief()
	}
	return p.Spec.Brief
}
