package live

import (
	"errors"
	"fmt"
	"time"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/sim/internal/world/engine"
)

// NeedsVirtualTime returns why live mode cannot run a job, or "". It tries each fault on a world that
// lacks the same features as live mode.
func NeedsVirtualTime(j engine.Job) string {
	if why := j.NeedsVirtualTime(); why != "" {
		return why
	}
	for _, f := range j.Scenario.Faults {
		if _, err := f.Fault.Inject(dryWorld{}, "", func(string) {}); errors.Is(err, chaos.ErrUnsupported) {
			return "the fault " + f.Spec.Name + " needs virtual time"
		}
	}
	return ""
}

// lacking has the methods of [chaos.World] that only virtual time can implement.
type lacking struct{}

func (lacking) Block(string, chaos.Block) (func(), string, error) {
	return nil, "", chaos.ErrUnsupported
}
func (lacking) CancelCall(string, func(string)) error             { return chaos.ErrUnsupported }
func (lacking) Demote(bool, func(string)) (string, error)         { return "", chaos.ErrUnsupported }
func (lacking) Split(time.Duration, func(string)) (string, error) { return "", chaos.ErrUnsupported }
func (lacking) EnsureReplica() error                              { return chaos.ErrUnsupported }
func (lacking) StallReplica() (func(), string, error)             { return nil, "", chaos.ErrUnsupported }
func (lacking) StepClientClock(string, time.Duration) (string, error) {
	return "", chaos.ErrUnsupported
}

func canTamper(m chaos.Message) error {
	if m.Do == chaos.HalfOpen || m.Call > 0 {
		return fmt.Errorf("a half-open connection, or an error inside a script: %w", chaos.ErrUnsupported)
	}
	return nil
}

// dryWorld is a [view] whose methods do nothing.
type dryWorld struct{ lacking }

var _ chaos.World = dryWorld{}

func (dryWorld) Tamper(_ string, m chaos.Message, _ func(string)) error { return canTamper(m) }

func (dryWorld) AddToxic(string, chaos.Toxic) (func(), string, error) { return nil, "", nil }
func (dryWorld) Crash(string) (string, error)                         { return "", nil }
func (dryWorld) DelayWrite(string, time.Duration, func(string)) error { return nil }
func (dryWorld) DeleteKeys(bool) (string, error)                      { return "", nil }
func (dryWorld) FlushScripts() (string, error)                        { return "", nil }
func (dryWorld) Hang(string) (func(), string, error)                  { return nil, "", nil }
func (dryWorld) HoldCommands() (func(), string, error)                { return nil, "", nil }
func (dryWorld) JumpClock(time.Duration) (string, error)              { return "", nil }
func (dryWorld) KillConnections(string) (string, error)               { return "", nil }
func (dryWorld) OverwriteKey(bool) (string, error)                    { return "", nil }
func (dryWorld) Pause(string) (func(), string, error)                 { return nil, "", nil }
func (dryWorld) PrepareRefusal(chaos.Refusal) error                   { return nil }
func (dryWorld) Promote() (string, error)                             { return "", nil }
func (dryWorld) Refuse(chaos.Refusal, func(string)) (func(), error)   { return nil, nil }
func (dryWorld) Replicate(time.Duration) error                        { return nil }
func (dryWorld) Reset(string) (string, error)                         { return "", nil }
func (dryWorld) Restart(bool) (func(), string, error)                 { return nil, "", nil }
func (dryWorld) SetClockRate(float64) (func(), string, error)         { return nil, "", nil }
