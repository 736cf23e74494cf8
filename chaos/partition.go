package chaos

import (
	"sync"
	"time"

	"github.com/lockchaos/simrun/internal/base/tcp"
)

// Retransmit is a mode of a partition, and the type of simrun's own [Toxic] behind it. Its attribute "delay" is TCP's
// first timeout, in microseconds. Its removal returns once the held data has arrived.
const Retransmit = "retransmit"

// holdLatency is as long as a history can be, so it outlasts any partition. Live mode divides both by the
// same scale, and it fits Toxiproxy's nanoseconds. Data sent during the partition arrives in order when the
// toxic is removed, as on a link that recovers.
const holdLatency = 100 * 365 * 24 * time.Hour

// partitionSpec is sugar over toxics.
var partitionSpec = Spec{
	Name:        "partition",
	Doc:         "cuts a client off from Redis, and from nothing else",
	Brief:       "{client} is cut off from {server}",
	Class:       ClassOutage,
	Effects:     []Effect{Blocks},
	Target:      true,
	Lasts:       true,
	NeedsToxics: true,
	Network:     true,
	Params: []Param{
		{Name: "direction", Kind: KindWord, OneOf: []string{"both", upstream, downstream},
			Doc: "which bytes are held up: both (if absent), upstream (towards Redis) or downstream"},
		{Name: "mode", Kind: KindWord, OneOf: []string{"hold", Retransmit, "drop"},
			Doc: "hold (if absent): bytes arrive when it heals; retransmit (if absent with `after: any`): when TCP next resends them; " +
				"drop: they are lost, and the connection closes when it heals"},
	},
	New: func(a Args) (Fault, error) {
		var p toxics
		for _, s := range []string{upstream, downstream} {
			if d := a.Words["direction"]; d == s || d == "" || d == "both" {
				p = append(p, partitionToxic(s, a.Words["mode"]))
			}
		}
		if a.Words["mode"] == Retransmit {
			return lostPackets(p), nil
		}
		return p, nil
	},
	Text: partitionText,
}

func partitionToxic(stream, mode string) Toxic {
	t := Toxic{Type: "latency", Stream: stream, Toxicity: 1,
		Attributes: map[string]int64{"latency": holdLatency.Milliseconds()}}
	switch mode {
	case "drop":
		t.Type, t.Attributes = "timeout", map[string]int64{"timeout": 0}
	case Retransmit:
		t.Type, t.Attributes = Retransmit, map[string]int64{"delay": tcp.FirstTimeout.Microseconds()}
	}
	return t
}

// lostPackets is a partition whose directions each take their time to deliver what they hold.
type lostPackets toxics

func (f lostPackets) Inject(w World, client string, fired func(string)) (func(), error) {
	removes, err := toxics(f).add(w, client, fired)
	if err != nil {
		return nil, err
	}
	delivered := make(chan struct{})
	heal := sync.OnceFunc(func() {
		var directions sync.WaitGroup
		for _, remove := range removes {
			directions.Go(remove)
		}
		go func() {
			directions.Wait()
			close(delivered)
		}()
	})
	return func() {
		heal()
		<-delivered
	}, nil
}

// EndsLate reports whether the fault's effect outlasts its length. Its end then returns when that effect is over, and
// may be called more than once.
func (p *Plan) EndsLate() bool {
	_, isLate := p.Fault.(lostPackets)
	return isLate
}

func partitionText(a Args) string {
	text := "cuts {client} off from {server}"
	switch a.Words["direction"] {
	case upstream:
		text = "cuts the way from {client} to {server}"
	case downstream:
		text = "cuts the way from {server} to {client}"
	}
	switch a.Words["mode"] {
	case "drop":
		text += ", losing what was sent,"
	case Retransmit:
		text += ", with TCP's back-off,"
	}
	return text
}
