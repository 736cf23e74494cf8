package chaos

import (
	"time"

	"github.com/lockchaos/simrun/internal/base/text"
)

// clientClockSpec steps a client's wall clock, which a lock reads through Env.Now. Timers and
// time.Since do not change, as with a monotonic clock.
var clientClockSpec = Spec{
	Name:    "client-clock",
	Doc:     "steps a client's wall clock forward or back",
	Brief:   "{client}'s clock jumps",
	Class:   ClassOther,
	Rare:    true,
	Effects: []Effect{SkewsClient},
	Target:  true,
	Params: []Param{
		{Name: "by", Kind: KindDuration, Required: true, Signed: true, Label: "how far the clock steps",
			Doc: "how far the clock steps, such as +45s or -45s"},
	},
	New: func(a Args) (Fault, error) {
		by := a.Durations["by"]
		if by == 0 {
			return nil, &ParamError{Param: "by", Msg: "must not be 0s: the clock would not move"}
		}
		return clientClock{by}, nil
	},
	Text: func(a Args) string {
		if by := a.Durations["by"]; by < 0 {
			return "sets the clock of {client} back by " + text.Duration(-by)
		}
		return "sets the clock of {client} forward by " + text.Duration(a.Durations["by"])
	},
}

type clientClock struct{ by time.Duration }

func (f clientClock) Inject(w World, client string, fired func(string)) (func(), error) {
	return once(fired)(w.StepClientClock(client, f.by))
}
