package explore

import (
	"cmp"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/lockinfo"
	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/runner/pool"
)

type draft = scenarios.Draft

// quorumServers is how many servers a Quorum lock gets.
const quorumServers = 3

// drawer draws scenarios. They depend only on its generator and its fields.
type drawer struct {
	*rand.Rand
	faults   []*chaos.Spec // the faults to choose from
	lock     lockinfo.Lock
	servers  int
	commands []string        // that the lock has sent, in order of appearance
	happened map[string]int  // how often each fault took effect at each event
	similar  *pool.Behaviour // an earlier run's behaviour, used to aim faults; nil at first
	lease    time.Duration   // of the scenario being drawn
}

func (d *drawer) chance(percent int) bool { return d.IntN(100) < percent }

func pick[T any](d *drawer, from ...T) T { return from[d.IntN(len(from))] }

// scenario draws a small scenario, which is cheap to run and easy to read.
func (d *drawer) scenario() draft {
	d.lease = d.newLease()
	s := draft{}.With("name", "explored").With("summary", `"Found by exploration."`).With("clients", pick(d, 2, 2, 2, 3, 3, 4))
	if d.servers > 1 {
		s = s.With("servers", d.servers)
	}
	s = s.With("sections", pick(d, 1, 1, 2, 2, 3, 4)).With("lease", d.lease)
	s = s.With("work", d.work()).With("think", span(0, d.part(0, 0.5)))
	if d.chance(25) {
		s = s.With("network", pick(d, "1ms..20ms", "10us..50us", "20ms..60ms"))
	}
	if d.chance(10) {
		s = s.With("wait", d.part(0.1, 2))
	}
	client := d.client()
	if count(client, "threads") > 1 && d.chance(50) { // a thread that gives up may disturb the one that holds
		s = s.With("wait", d.part(0.1, 1))
	}
	s = s.With("client", client)
	for range pick(d, 0, 1, 1, 1, 1, 1, 1, 2, 2, 2, 3) {
		s = s.With("faults", append(s.Faults(), d.fault()))
	}
	return s
}

// newLease draws a short lease, which needs few polls. If the work is declared, the lease leaves it ample room, or
// else is the lock's own. Any other could blame the lock for work that fits its true lease.
func (d *drawer) newLease() time.Duration {
	const room = 10
	lease := time.Duration(pick(d, 900, 1500, 2000, 2000, 3000, 5000)) * time.Millisecond
	if d.lock.MaxWork == 0 {
		return lease
	}
	return min(max(lease, room*d.lock.MaxWork), cmp.Or(d.lock.Lease, history.UsualLease))
}

// vary changes a scenario in one to three places. It may copy a fault from other.
func (d *drawer) vary(s, other draft) draft {
	d.lease = leaseOf(s)
	for range 1 + d.IntN(3) {
		faults := s.Faults()
		switch n := len(faults); {
		case d.chance(15):
			s = d.reshape(s)
		case n == 0, n < 4 && d.chance(20):
			faults = append(faults, d.fault())
		case n > 1 && d.chance(25):
			i := d.IntN(n)
			faults = slices.Delete(faults, i, i+1)
		case n < 4 && len(other.Faults()) > 0 && d.chance(15):
			faults = append(faults, pick(d, other.Faults()...))
		default:
			i := d.IntN(n)
			faults[i].Params = d.adjust(faults[i])
		}
		s = s.With("faults", faults)
	}
	return s
}

// reshape draws one top-level key again. The lease stays, because all times are based on it.
func (d *drawer) reshape(s draft) draft {
	fresh := d.scenario()
	d.lease = leaseOf(s)
	key := pick(d, "clients", "sections", "network", "wait", "client", "work", "think")
	if key == "work" || key == "think" { // fresh may have another lease
		return s.With(key, d.work())
	}
	return s.With(key, fresh.Get(key))
}

// work is mostly shorter than the lease, sometimes about as long, and seldom longer.
func (d *drawer) work() string {
	switch longest := d.part(0.05, 0.8); {
	case d.chance(60):
		return span(longest/10, longest)
	case d.chance(60):
		return span(d.lease*9/10, d.lease*11/10)
	}
	return span(d.lease/2, d.part(1, 3))
}

// part draws a fraction of the lease, to the millisecond.
func (d *drawer) part(from, to float64) time.Duration {
	return time.Duration(float64(d.lease) * (from + d.Float64()*(to-from))).Round(time.Millisecond)
}

func span(from, to time.Duration) string {
	return fmt.Sprintf("%v..%v", from.Round(time.Millisecond), max(from, to, time.Millisecond).Round(time.Millisecond))
}

// length draws a duration: a moment, part of a lease, about a lease, several leases, or about a
// Redis client's read timeout.
func (d *drawer) length() time.Duration {
	switch d.IntN(8) {
	case 0:
		return time.Duration(1+d.IntN(200)) * time.Millisecond
	case 1:
		return d.part(0.1, 0.9)
	case 2:
		return d.part(0.9, 1.1)
	case 3:
		return d.part(2.5, 6)
	case 4:
		return (2500*time.Millisecond + time.Duration(d.Int64N(int64(4*time.Second)))).Round(time.Millisecond)
	}
	return d.part(1.05, 2.5)
}

// client draws how the clients use the lock. It mostly keeps the defaults, and otherwise sets one or
// two keys of `client:`.
func (d *drawer) client() (c draft) {
	if d.chance(10) {
		c = c.With("threads", 2) // exposes state that a process shares
	}
	if d.chance(70) {
		return c
	}
	for range 1 + d.IntN(2) {
		key := pick(d, sortedKeys(clientKeys())...)
		c = c.With(key, d.value(clientKeys()[key]))
		if key == "acquire-context" { // otherwise go-redis ignores the context once a command is sent
			c = c.With("context-timeout", "enabled")
		}
	}
	return c
}

// schema is the part of a JSON Schema that is needed to draw a value.
type schema struct {
	Enum             []any
	Minimum, Maximum int
	Pattern          string
	Properties       map[string]schema
}

// clientKeys reads the keys of `client:` from the schema, so that a new key is drawn too.
var clientKeys = sync.OnceValue(func() map[string]schema {
	var file schema
	if err := json.Unmarshal(scenarios.Schema, &file); err != nil {
		panic(fmt.Sprintf("explore: the schema of scenarios: %v", err)) // embedded
	}
	keys := file.Properties["client"].Properties
	for _, name := range []string{
		// These need matching bounds: a lock is not stuck while its client has no connection.
		"pool", "pool-busy", "request-deadline",
		// A lock may rightly rule these out: it may demand unique owner names, or a single Release.
		"ask-every", "late-commit", "release-retry", "restart", "restart-name", "restart-from",
		// These have scenarios and workloads of their own, and do not apply to many locks.
		"neighbours", "readers", "shutdown",
	} {
		delete(keys, name)
	}
	return keys
})

func (d *drawer) value(s schema) any {
	switch {
	case len(s.Enum) > 0:
		return pick(d, s.Enum...)
	case len(s.Properties) > 0:
		name := pick(d, sortedKeys(s.Properties)...)
		return draft{}.With(name, d.value(s.Properties[name]))
	case strings.Contains(s.Pattern, `\.\.`):
		return span(0, pick(d, 15*time.Millisecond, 50*time.Millisecond, d.part(0.1, 1)))
	case s.Pattern != "":
		return d.length()
	}
	return s.Minimum + d.IntN(min(max(s.Maximum-s.Minimum, 1), 3))
}

// fault draws a few pairs of a fault and an event, and takes the pair that has happened least.
func (d *drawer) fault() scenarios.DraftFault {
	spec, on := pick(d, d.faults...), d.event()
	for range 5 {
		s, e := pick(d, d.faults...), d.event()
		if d.happened[s.Name+" "+e] < d.happened[spec.Name+" "+on] {
			spec, on = s, e
		}
	}
	return scenarios.DraftFault{Name: spec.Name, Params: d.params(spec, on)}
}

// observe records the commands of a run and the faults that took effect in it.
func (d *drawer) observe(commands []string, fired []scenarios.DraftFault) {
	for _, f := range fired {
		event := strings.TrimSpace(f.Params.Text("on") + " " + f.Params.Text("command"))
		d.happened[f.Name+" "+event]++
	}
	for _, c := range commands {
		if !chaos.Greets(c) && !slices.Contains(d.commands, c) {
			d.commands = append(d.commands, c)
		}
	}
}

func (d *drawer) params(spec *chaos.Spec, on string) (p draft) {
	if spec.Lasts {
		p = p.With("for", d.length())
	}
	for _, param := range spec.Params {
		fits := param.With == nil || slices.Contains(param.With, p.Text(spec.Params[0].Name))
		if param.Required || fits && d.chance(50) {
			p = p.With(param.Name, d.argument(param, p.Text("type")))
		}
	}
	if spec.Target && d.chance(20) {
		p = p.With("client", pick(d, "all", "A", "B"))
	}
	if spec.Aims() && d.servers > 1 {
		p = p.With("server", pick(d, chaos.ServerWords()...))
	}
	return append(p, d.moment(on)...)
}

// argument draws the value of a fault's own parameter; nil leaves it out.
func (d *drawer) argument(p chaos.Param, toxic string) any {
	switch p.Kind {
	case chaos.KindDuration:
		if p.Signed && d.chance(30) {
			return -d.length()
		}
		return d.length()
	case chaos.KindNumber:
		return pick(d, 0.1, 0.5, 0.9, 1.1, 2, 10)
	case chaos.KindCount:
		return pick(d, 1, 2, 2, 3, 4)
	case chaos.KindWord:
		return pick(d, p.OneOf...)
	case chaos.KindAttributes:
		var attributes draft
		for _, name := range chaos.ToxicAttributes(toxic) {
			attributes = attributes.With(name, pick(d, 1, 2, 10, 100, 1000, 3000))
		}
		return attributes.String()
	case chaos.KindCommands:
		if len(d.commands) > 0 {
			return "[" + pick(d, d.commands...) + "]"
		}
	}
	return nil
}

// adjust shifts one time of a fault a little, or draws its moment or its other parameters again.
func (d *drawer) adjust(f scenarios.DraftFault) draft {
	p := f.Params
	if d.chance(50) {
		key := pick(d, p.Keys()...)
		if length, err := time.ParseDuration(p.Text(key)); err == nil && length > 0 {
			shift := time.Duration(d.Int64N(int64(length)/2+int64(2*time.Millisecond))) - length/4
			return p.With(key, max(length+shift, time.Microsecond).Round(time.Microsecond))
		}
	}
	spec, _ := chaos.Lookup(f.Name) // only valid scenarios are varied
	fresh, keys := d.params(spec, d.event()), []string{"for", "client"}
	for _, param := range spec.Params {
		keys = append(keys, param.Name)
	}
	if d.chance(50) {
		keys = []string{"at", "on", "command", "script", "after", "nth", "every"}
	}
	for _, key := range keys {
		p = p.With(key, fresh.Get(key))
	}
	return p
}

// event draws the trigger of a fault. It prefers the lock's own commands and the moments at which
// the lock changes hands, if they occurred in the similar run.
func (d *drawer) event() string {
	for range 10 {
		on := pick(d, "locked", "locked", "acquired", "waiting", "releasing", "entered", "checked", "renewed", "unlocked")
		switch {
		case len(d.commands) > 0 && d.chance(30):
			on = "command " + pick(d, d.commands...)
		case d.chance(20):
			on = pick(d, chaos.Triggers()...)
		}
		if d.similar == nil || len(d.similar.Moments[on]) > 0 || d.chance(3) {
			return on
		}
	}
	return "locked"
}

// moment draws the keys that say when a fault happens: at a time, or at the event.
func (d *drawer) moment(on string) (p draft) {
	similar := cmp.Or(d.similar, &pool.Behaviour{})
	if d.chance(25) {
		at := d.part(0, 5)
		if similar.End > 0 {
			at = time.Duration(d.IntN(similar.End)) * time.Millisecond
		}
		return p.With("at", at)
	}
	word, command, _ := strings.Cut(on, " ")
	p = p.With("on", word).With("command", command)
	times, nth := similar.Moments[on], 1
	switch n := len(times); {
	case d.chance(8): // at least 2: a fault at every command stops all progress
		p = p.With("every", 2+d.IntN(min(max(n-1, 1), 3)))
	case n > 1 && d.chance(40):
		nth = 1 + d.IntN(n)
	case n == 0 && d.chance(35):
		nth = pick(d, 2, 2, 2, 3, 3, 4, 6)
	}
	if nth > 1 {
		p = p.With("nth", nth)
	}
	wait := d.delay()
	for range 3 {
		if len(times) > 0 && times[nth-1]+int(wait.Milliseconds()) >= similar.End { // the run would be over
			wait = d.delay()
		}
	}
	if wait > 0 {
		p = p.With("after", wait)
	}
	return p
}

// delay draws how long after its event a fault comes: at once, while a reply is on its way, at a
// renewal, or at the end of the lease.
func (d *drawer) delay() time.Duration {
	const near = 30 * time.Millisecond
	around := time.Duration(d.Int64N(int64(2*near))) - near
	switch d.IntN(9) {
	case 0, 1, 2:
		return 0
	case 3, 4:
		return time.Duration(d.IntN(3000)) * time.Microsecond
	case 5:
		return (d.lease*time.Duration(1+d.IntN(3))/3 + around).Round(time.Millisecond)
	case 6:
		return (d.lease + around).Round(time.Millisecond)
	case 7:
		return d.part(0, 0.5)
	}
	return d.part(0, 2)
}
