package chaos_test

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/lockchaos/simrun/chaos"
)

// fakeWorld writes down what is asked of it. It refuses the calls that begin
// with refuse.
type fakeWorld struct {
	calls  []string
	refuse string
}

func (w *fakeWorld) call(format string, args ...any) (proof string, err error) {
	c := fmt.Sprintf(format, args...)
	if w.refuse != "" && strings.HasPrefix(c, w.refuse) {
		return "", chaos.ErrUnsupported
	}
	w.calls = append(w.calls, c)
	return "did " + c, nil
}

// undo is what takes a call back; it is nil if the call was refused.
func (w *fakeWorld) undo(c string, err error) func() {
	if err != nil {
		return nil
	}
	return func() { w.calls = append(w.calls, "undo "+c) }
}

func (w *fakeWorld) Pause(client string) (func(), string, error) {
	proof, err := w.call("pause %s", client)
	return w.undo("pause", err), proof, err
}

func (w *fakeWorld) Block(client string, _ chaos.Block) (func(), string, error) {
	proof, err := w.call("block %s", client)
	return w.undo("block", err), proof, err
}

func (w *fakeWorld) Hang(client string) (func(), string, error) {
	proof, err := w.call("hang %s", client)
	return w.undo("hang", err), proof, err
}

func (w *fakeWorld) Crash(client string) (string, error) { return w.call("crash %s", client) }

func (w *fakeWorld) CancelCall(client string, fired func(string)) error {
	proof, err := w.call("cancel %s", client)
	if err == nil {
		fired(proof)
	}
	return err
}

func (w *fakeWorld) AddToxic(client string, t chaos.Toxic) (func(), string, error) {
	var attributes []string
	for _, name := range slices.Sorted(maps.Keys(t.Attributes)) {
		attributes = append(attributes, fmt.Sprintf("%s=%d", name, t.Attributes[name]))
	}
	proof, err := w.call("%s %s %s %v [%s]", t.Stream, t.Type, client, t.Toxicity, strings.Join(attributes, " "))
	return w.undo(t.Stream+" "+t.Type, err), proof, err
}

func (w *fakeWorld) Reset(client string) (string, error) { return w.call("reset %s", client) }

func (w *fakeWorld) Tamper(client string, m chaos.Message, fired func(string)) error {
	part := "command"
	if m.Reply {
		part = "reply"
	}
	proof, err := w.call("%s a %s of %s by %s", m.Do, part, client, m.By)
	if err == nil {
		fired(proof)
	}
	return err
}

func (w *fakeWorld) Refuse(r chaos.Refusal, fired func(string)) (func(), error) {
	proof, err := w.call("refuse %s with %s", r.Commands, r.Error)
	if err == nil {
		fired(proof)
	}
	return w.undo("refuse", err), err
}

func (w *fakeWorld) FlushScripts() (string, error) { return w.call("flush scripts") }

func (w *fakeWorld) KillConnections(client string) (string, error) {
	return w.call("close connections of %s", client)
}

func (w *fakeWorld) HoldCommands() (func(), string, error) {
	proof, err := w.call("hold commands")
	return w.undo("hold commands", err), proof, err
}

func (w *fakeWorld) DelayWrite(client string, d time.Duration, fired func(string)) error {
	proof, err := w.call("delay write %s %s", client, d)
	if err == nil {
		fired(proof)
	}
	return err
}

func (w *fakeWorld) JumpClock(d time.Duration) (string, error) { return w.call("jump clock %s", d) }

func (w *fakeWorld) SetClockRate(rate float64) (func(), string, error) {
	proof, err := w.call("set clock rate %v", rate)
	return w.undo("clock rate", err), proof, err
}

func (w *fakeWorld) DeleteKeys(all bool) (string, error) { return w.call("delete keys, all %t", all) }

func (w *fakeWorld) Restart(keepData bool) (func(), string, error) {
	proof, err := w.call("restart, data kept %t", keepData)
	return w.undo("restart", err), proof, err
}

func (w *fakeWorld) Replicate(lag time.Duration) error {
	_, err := w.call("replicate %s", lag)
	return err
}

func (w *fakeWorld) Promote() (string, error) { return w.call("promote") }

func (w *fakeWorld) OverwriteKey(expires bool) (string, error) {
	return w.call("overwrite, expires %t", expires)
}

func (w *fakeWorld) PrepareRefusal(chaos.Refusal) error { return nil }

var _ chaos.World = (*fakeWorld)(nil)

func (w *fakeWorld) Demote(hangs bool, _ func(string)) (string, error) {
	return w.call("demote, hangs %t", hangs)
}

func (w *fakeWorld) Split(d time.Duration, _ func(string)) (string, error) {
	return w.call("split for %v", d)
}

func (w *fakeWorld) EnsureReplica() error { return nil }

func (w *fakeWorld) StallReplica() (func(), string, error) {
	proof, err := w.call("stall replica")
	return w.undo("stall replica", err), proof, err
}

func (w *fakeWorld) StepClientClock(client string, d time.Duration) (string, error) {
	return w.call("step clock of %s by %s", client, d)
}
