package chaos

import "time"

// holdLatency is as long as a history can be, so it outlasts any partition. Live mode divides both by the
// same scale, and it fits Toxiproxy's nanoseconds. Data sent during the partition arrives in order when the
// toxic is removed, as on a link that recovers.
const holdLatency = 100 * 365 * 24 * time.Hour

// partitionSpec is sugar over Toxiproxy's latency and timeout toxics.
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
		{Name: "mode", Kind: KindWord, OneOf: []string{"hold", "drop"},
			Doc: "hold (if absent): bytes arrive when it heals; drop: they are lost, and the connection closes when it heals"},
	},
	New: func(a Args) (Fault, error) {
		var p toxics
		for _, s := range []string{upstream, downstream} {
			if d := a.Words["direction"]; d == s || d == "" || d == "both" {
				p = append(p, partitionToxic(s, a.Words["mode"]))
			}
		}
		return p, nil
	},
	Text: partitionText,
}

func partitionToxic(stream, mode string) Toxic {
	t := Toxic{Type: "latency", Stream: stream, Toxicity: 1,
		Attributes: map[string]int64{"latency": holdLatency.Milliseconds()}}
	if mode == "drop" {
		t.Type, t.Attributes = "timeout", map[string]int64{"timeout": 0}
	}
	return t
}

func partitionText(a Args) string {
	text := "cuts {client} off from {server}"
	switch a.Words["direction"] {
	case upstream:
		text = "cuts the way from {client} to {server}"
	case downstream:
		text = "cuts the way from {server} to {client}"
	}
	if a.Words["mode"] == "drop" {
		text += ", losing what was sent,"
	}
	return text
}
