package virtual

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/Shopify/toxiproxy/v2/toxics"
	"github.com/google/go-cmp/cmp"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/sim/internal/world/bubble"
)

// A toxic's time is so short that it passes within a step, or so long that it outlasts the script.
// So no outcome depends on the speed of the machine.
const shortMS, longMS = 5, 3_600_000

// toxicSamples has the attributes with which each type of toxic is compared.
var toxicSamples = map[string][]map[string]int64{
	"bandwidth":  {{"rate": 1}},
	"latency":    {{"latency": shortMS, "jitter": 2}, {"latency": longMS}},
	"limit_data": {{"bytes": 0}, {"bytes": 4}, {"bytes": 1000}},
	"reset_peer": {{"timeout": 0}, {"timeout": shortMS}, {"timeout": longMS}},
	"slicer":     {{"average_size": 2, "size_variation": 1, "delay": 100}},
	"slow_close": {{"delay": shortMS}, {"delay": longMS}},
	"timeout":    {{"timeout": 0}, {"timeout": shortMS}, {"timeout": longMS}},
}

// networkScripts are the steps that both networks take; see [exchange.do].
var networkScripts = map[string]string{
	"idle":                      "dial begin end >request <reply",
	"request first":             "dial begin >request <reply >again end >later <answer",
	"reply first":               "dial begin <reply >request <again end <later >answer",
	"begins within a request":   "dial >req begin >uest <reply end",
	"begins within a reply":     "dial >request <re begin <ply end",
	"ends within a request":     "dial begin >req end >uest <reply",
	"ends within a reply":       "dial >request begin <re end <ply",
	"opens during":              "begin dial >request <reply end >later <answer",
	"opens during, used after":  "begin dial end >request <reply server-closes",
	"opens after":               "dial begin >request <reply end dial >later <answer client-closes",
	"client closes":             "dial begin >request client-closes end",
	"server closes":             "dial begin <reply server-closes end",
	"closes without data":       "dial begin client-closes dial server-closes end",
	"never ends":                "dial begin >request <reply >again dial <message >request",
	"within a partition":        "dial cut >request <reply begin end heal",
	"outlasts a partition":      "dial cut begin >request <reply heal end",
	"partition begins and ends": "dial begin cut >request <reply heal >later <answer end",
}

// networkFault is a fault with its parameters.
type networkFault struct {
	name string
	args chaos.Args
}

func (f networkFault) String() string {
	return strings.ReplaceAll(fmt.Sprint(f.name, f.args.Words, f.args.Attributes, f.args.Numbers), "map", "")
}

// blocksRemoval reports whether Toxiproxy may wait for an hour before it changes the toxics; see docs/limits.md.
func (f networkFault) blocksRemoval() bool {
	return f.args.Words["type"] == "reset_peer" && f.args.Attributes["timeout"] == longMS
}

// networkFaults returns each fault that puts toxics, with each combination of its words.
func networkFaults(t *testing.T) (all []networkFault) {
	for _, spec := range chaos.Specs() {
		if !spec.NeedsToxics {
			continue
		}
		for _, words := range combinations(spec.Params) {
			if words["type"] == "" {
				all = append(all, networkFault{spec.Name, chaos.Args{Words: words}})
				continue
			}
			samples := toxicSamples[words["type"]]
			if len(samples) == 0 {
				t.Fatalf("add the toxic %s to toxicSamples", words["type"])
			}
			for _, attributes := range samples {
				all = append(all, networkFault{spec.Name, chaos.Args{Words: words, Attributes: attributes}})
			}
			spares := map[string]float64{"toxicity": 1e-12}
			all = append(all, networkFault{spec.Name, chaos.Args{Words: words, Attributes: samples[0], Numbers: spares}})
		}
	}
	return all
}

func combinations(params []chaos.Param) []map[string]string {
	all := []map[string]string{{}}
	for _, p := range params {
		if p.Kind != chaos.KindWord {
			continue
		}
		var longer []map[string]string
		for _, words := range all {
			for _, word := range p.OneOf {
				with := maps.Clone(words)
				with[p.Name] = word
				longer = append(longer, with)
			}
		}
		all = longer
	}
	return all
}

func TestEachToxicOfToxiproxyIsCompared(t *testing.T) {
	// packet_loss cuts bytes out of a stream, which TCP never does, so it could make a sound lock fail.
	// The toxic retransmit is simrun's own, and only its times differ from those of a held partition.
	noFaults := []string{"noop", "packet_loss", chaos.Retransmit}
	for name := range toxics.ToxicRegistry {
		if !slices.Contains(noFaults, name) && len(toxicSamples[name]) == 0 {
			t.Errorf("add the toxic %s to package chaos, and to toxicSamples", name)
		}
	}
}

// After each step, the same bytes have arrived in the virtual network and behind a real Toxiproxy, and the same
// connections have ended in the same way.
func TestNetworkIsLikeToxiproxy(t *testing.T) {
	var wg sync.WaitGroup
	slots := make(chan struct{}, 32) // the cases mostly wait, but each has a dozen sockets
	for _, fault := range networkFaults(t) {
		for _, name := range slices.Sorted(maps.Keys(networkScripts)) {
			steps := strings.Fields(networkScripts[name])
			if fault.args.Words["mode"] == chaos.Retransmit || fault.blocksRemoval() && slices.Contains(steps, "end") {
				continue
			}
			virtual, err := inVirtualNetwork(bubble.In(t), &exchange{fault: fault}, steps)
			if err != nil {
				t.Errorf("%v, %s: %v", fault, name, err)
				continue
			}
			wg.Go(func() {
				slots <- struct{}{}
				defer func() { <-slots }()
				if diff := differenceFromToxiproxy(fault, steps, virtual); diff != "" {
					t.Errorf("%v, %s (-Toxiproxy +virtual):\n%s", fault, name, diff)
				}
			})
		}
	}
	wg.Wait()
}

// differenceFromToxiproxy counts a difference only if it stays with longer pauses. No event shows that Toxiproxy
// has taken data that it drops or holds, so on a slow machine the next step can overtake it.
func differenceFromToxiproxy(fault networkFault, steps, virtual []string) (diff string) {
	for _, pause := range []time.Duration{10 * time.Millisecond, 100 * time.Millisecond, time.Second} {
		seen, err := behindToxiproxy(fault, steps, virtual, pause)
		if err != nil {
			diff = err.Error()
		} else if diff = cmp.Diff(seen, virtual[:len(seen)]); diff == "" {
			break
		}
	}
	return diff
}
