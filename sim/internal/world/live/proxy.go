package live

import (
	"errors"
	"fmt"
	"net/http"
	"sync/atomic"
	"time"

	"github.com/Shopify/toxiproxy/v2"
	toxiclient "github.com/Shopify/toxiproxy/v2/client"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/sim/internal/world/retransmit"
)

// toxiProxy is one proxy in a Toxiproxy: a client's, or a replica's [redisserver.Link].
type toxiProxy struct {
	p      *toxiclient.Proxy
	host   *toxiproxy.ApiServer // nil if that Toxiproxy is external
	serial atomic.Int64

	lostToxic atomic.Pointer[error] // says which toxic was gone before its end
}

func (p *toxiProxy) Addr() string { return p.p.Listen }

func (p *toxiProxy) Close() error {
	if err := p.p.Delete(); err != nil {
		return fmt.Errorf("delete proxy %s: %w", p.p.Name, err)
	}
	return nil
}

// add puts a toxic on the client's connections. The proof is what Toxiproxy's API then reports. Times in its attributes
// are the scenario's. Once over is closed, the removal waits for no retransmission.
func (p *toxiProxy) add(t chaos.Toxic, scale float64, over <-chan struct{}) (remove func(), proof string, err error) {
	if t.Type == chaos.Retransmit && p.host == nil {
		return nil, "", errors.New("only the embedded Toxiproxy has the mode retransmit; leave out -toxiproxy, or give the partition `mode: hold`")
	}
	// A change interrupts the toxic before it, which then gives up the data that it holds. So an idle one follows each
	// toxic, and the toxic works only once that is in place.
	name := fmt.Sprintf("%s-%d", t.Type, p.serial.Add(1))
	idle, attributes := "after-"+name, scaled(t.Attributes, scale)
	var seen *toxiclient.Toxic
	if _, err = p.p.AddToxic(name, t.Type, t.Stream, 0, attributes); err == nil {
		_, err = p.p.AddToxic(idle, "latency", t.Stream, 0, nil)
	}
	if err == nil {
		seen, err = p.p.UpdateToxic(name, float32(t.Toxicity), attributes)
	}
	if err != nil {
		return nil, "", fmt.Errorf("toxic %s: %w", t.Type, err)
	}
	return func() {
		if outage := p.outage(name); outage != nil {
			outage.Heal(over)
		}
		p.remove(name)
		_ = p.p.RemoveToxic(idle) // it has no effect
	}, fmt.Sprintf("toxic %s %s seen at Toxiproxy's API, proxy %s: %v", seen.Type, seen.Stream, p.p.Name, seen.Attributes), nil
}

// outage returns a toxic of the type [chaos.Retransmit], or else nil.
func (p *toxiProxy) outage(name string) (outage *retransmit.Toxic) {
	if p.host == nil {
		return nil
	}
	if own, err := p.host.Collection.Get(p.p.Name); err == nil {
		if found := own.Toxics.GetToxic(name); found != nil {
			outage, _ = found.Toxic.(*retransmit.Toxic)
		}
	}
	return outage
}

// remove takes a toxic off. Only its absence matters, because the proxy ends with the run anyway.
func (p *toxiProxy) remove(name string) {
	if refusal, ok := errors.AsType[*toxiclient.ApiError](p.p.RemoveToxic(name)); ok && refusal.Status == http.StatusNotFound {
		p.lostToxic.Store(new(fmt.Errorf("the toxic %s of the proxy %s was gone before its end; use a Toxiproxy that nobody else resets", name, p.p.Name)))
	}
}

// Delay slows what comes from upstream.
func (p *toxiProxy) Delay(lag time.Duration) (proof string, err error) {
	_, proof, err = p.add(chaos.Toxic{
		Type: "latency", Stream: "downstream", Toxicity: 1, Attributes: map[string]int64{"latency": max(1, lag.Milliseconds())},
	}, 1, nil)
	return proof, err
}

// scaled converts a toxic's times and rates to real time. No time becomes 0, because a timeout of 0
// never ends.
func scaled(attributes map[string]int64, scale float64) toxiclient.Attributes {
	out := toxiclient.Attributes{}
	for name, v := range attributes {
		switch name {
		case "latency", "jitter", "timeout", "delay":
			if v > 0 {
				v = max(1, int64(float64(v)/scale))
			}
		case "rate": // kilobytes per second
			v = int64(float64(v) * scale)
		}
		out[name] = v
	}
	return out
}
