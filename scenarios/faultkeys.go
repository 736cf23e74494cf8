package scenarios

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/base/text"
)

// faultKeys connects the keys of one fault to its plan.
type faultKeys struct {
	*chaos.Plan
	scenario *Scenario
}

// keys lists the fault's own parameters, then the common keys for its target and timing.
func (f faultKeys) keys() (keys []key) {
	for _, p := range f.Spec.Params {
		keys = append(keys, key{p.Name, fallback{required: p.Required}, f.argument(p).labelled(p.Label), p.Doc})
	}
	it, optional := "the "+f.Spec.Name, fallback{}
	return append(keys, []key{
		{"client", otherwise("any"), custom(f.readClient, func() string { return f.Client }), "any, all, or a client's name"},
		{"server", otherwise("all"), custom(f.readServer, f.writeServer),
			"which servers: any (one), all, majority, minority, a number from 1 or a list of them"},
		{"for", fallback{required: f.Spec.Lasts}, durations(&f.For, 1), "how long " + it + " lasts"},
		{"at", optional, custom(func(r *reader, e entry) { f.At = new(r.durations(e, 0)) }, f.writeAt).of(rangeValue), "when " + it + " comes"},
		{"on", optional, word(&f.On, "event", append(chaos.Triggers(), chaos.Steps()...)), "the event that triggers " + it},
		{"command", otherwise("any"), custom(f.readCommand, func() string { return writeCommand(f.Command) }), "which command, for on: command"},
		{"script", optional, custom(f.readScript, func() string { return inFlow(f.Script) }),
			"which script, for on: command: a part of its text, or of a function's name"},
		{"after", optional, f.after().labelled("how long after the event " + it + " comes"),
			"how long after the event " + it + " comes; with on: entered, any means any moment of the work"},
		{"nth", optional, integer(&f.Nth, 1, math.MaxInt32).labelled("at which event " + it + " comes"),
			"at which event " + it + " comes; only at that one"},
		{"every", optional, integer(&f.Every, 1, math.MaxInt32).labelled("at which event " + it + " comes"),
			"at which event " + it + " comes; again at each multiple"},
		{"until", optional, word(&f.Until, "event", chaos.Triggers()), "the event of another client that ends " + it + " early"},
		{"plus", optional, durations(&f.Plus, 0), "how long after its until event " + it + " ends"},
	}...)
}

// takenKeys is [faultKeys.keys] without those that the fault refuses.
func (f faultKeys) takenKeys() []key {
	return slices.DeleteFunc(f.keys(), func(k key) bool { return refuses(f.Spec, k.name) != "" })
}

// anyMoment is the value of after that stands for [chaos.Plan].AnyMoment.
const anyMoment = "any"

func (f faultKeys) after() value {
	delay := durations(&f.After, 0)
	return custom(func(r *reader, e entry) {
		if f.AnyMoment = e.value.kind == scalarNode && e.value.text == anyMoment; !f.AnyMoment {
			delay.read(r, e)
		}
	}, func() any { return either[any](f.AnyMoment, anyMoment, delay.write()) }).of(rangeValue)
}

// refuses says why a kind of fault does not take a key, or returns "" if it does.
func refuses(spec *chaos.Spec, key string) string {
	switch {
	case key == "client" && !spec.Target:
		return "hits Redis, not a client"
	case key == "server" && !spec.Aims():
		return "has nothing to do with Redis"
	case key == "for" && !spec.Lasts:
		return "is over at once"
	}
	return ""
}

// argument connects one of the fault's own parameters to Args.
func (f faultKeys) argument(p chaos.Param) value {
	switch p.Kind {
	case chaos.KindDuration:
		least := either[time.Duration](p.Signed, math.MinInt64, 1)
		return inMap(f.Args.Durations, p.Name,
			func(r *reader, e entry) time.Duration { return r.duration(e, least) },
			func(d time.Duration) any { return either(p.Signed && d > 0, "+", "") + writeDuration(d) }).of(durationValue)
	case chaos.KindNumber:
		return inMap(f.Args.Numbers, p.Name, (*reader).number, func(n float64) any { return n }).of(decimalValue)
	case chaos.KindCount:
		return inMap(f.Args.Numbers, p.Name,
			func(r *reader, e entry) float64 { return float64(r.integer(e, 1, math.MaxInt32)) },
			func(n float64) any { return int(n) }).of(integerValue)
	case chaos.KindWord:
		return inMap(f.Args.Words, p.Name,
			func(r *reader, e entry) string { return r.word(p.Name, e.value, p.OneOf) },
			func(word string) any { return word })
	case chaos.KindCommands:
		return inMap(f.Args.Commands, p.Name, (*reader).commands, func(names []string) any { return writeList(names, writeCommand) })
	case chaos.KindAttributes:
		return custom(f.readAttributes, f.writeAttributes)
	}
	panic(fmt.Sprintf("scenarios: parameter %s is of an unknown kind", p.Name))
}

// inMap connects a key to m[name].
func inMap[T any](m map[string]T, name string, read func(*reader, entry) T, write func(T) any) value {
	return custom(func(r *reader, e entry) { m[name] = read(r, e) }, func() any {
		v, set := m[name]
		return either(set, write(v), nil)
	})
}

func (f faultKeys) readAttributes(r *reader, e entry) {
	for _, kv := range r.mapping(e.key.text, e.value, "{latency: 100}") {
		f.Args.Attributes[kv.key.text] = r.integer(kv, 0, math.MaxInt64)
	}
}

func (f faultKeys) writeAttributes() (d Draft) {
	for _, name := range slices.Sorted(maps.Keys(f.Args.Attributes)) {
		d = d.With(name, f.Args.Attributes[name])
	}
	return d
}

func (f faultKeys) readClient(r *reader, e entry) {
	f.Client = r.scalar(e, "any, all or A")
	if names := f.scenario.ClientNames(); !slices.Contains(append([]string{"any", "all"}, names...), f.Client) {
		r.fail(e.value.place, ErrUnknown, "unknown client "+shown(f.Client),
			fmt.Sprintf("use any, all or one of %s to %s", names[0], names[len(names)-1]))
	}
}

// readServer reads a word, a number or a list of numbers.
func (f faultKeys) readServer(r *reader, e entry) {
	n, items := f.scenario.Servers, e.value.list()
	for _, item := range items {
		r.mustBe(scalarNode, "server", item, "2")
		number, err := strconv.Atoi(item.text)
		if err != nil && e.value.kind != sequenceNode {
			f.Server.Word = r.word("server", item, chaos.ServerWords())
			break
		}
		if err != nil || number < 1 || number > n || slices.Contains(f.Server.Numbers, number) {
			r.fail(item.place, ErrValue, fmt.Sprintf("server must not be %s: the scenario has %s", shown(item.text), text.Count(n, "server")),
				fmt.Sprintf("use each number from 1 to %d once, or one of %s", n, strings.Join(chaos.ServerWords(), ", ")))
		}
		f.Server.Numbers = append(f.Server.Numbers, number)
	}
	if len(items) == 0 || f.Server.Word == "minority" && n < 3 {
		r.fail(e.value.place, ErrValue, "this hits no server", "servers: 3 has a minority; or use all")
	}
}

func (f faultKeys) writeServer() string {
	if len(f.Server.Numbers) == 1 {
		return strconv.Itoa(f.Server.Numbers[0])
	}
	return writeList(f.Server.Numbers, strconv.Itoa) + f.Server.Word
}

func (f faultKeys) writeAt() string {
	if f.At == nil {
		return ""
	}
	return writeRange(*f.At)
}

func (f faultKeys) readScript(r *reader, e entry) {
	if f.Script = r.scalar(e, "pexpire"); f.Script == "" {
		r.fail(e.value.place, ErrValue, "script is empty", "use a word of the script's text, as pexpire")
	}
}

func (f faultKeys) readCommand(r *reader, e entry) { f.Command = r.commandName(e.value) }

func (r *reader) commands(e entry) (names []string) {
	for _, item := range e.value.list() {
		names = append(names, r.commandName(item))
	}
	if len(names) == 0 {
		r.fail(e.value.place, ErrValue, e.key.text+" names no command", "name one, as [EVALSHA, DEL], or remove "+e.key.text)
	}
	return names
}

// commandName reads the name of a Redis command and returns it in lower case.
func (r *reader) commandName(n *node) string {
	r.mustBe(scalarNode, "a command", n, "EVALSHA")
	name := strings.ToLower(n.text)
	if name == "" || strings.Trim(name, "abcdefghijklmnopqrstuvwxyz0123456789._-") != "" {
		r.fail(n.place, ErrValue, shown(n.text)+" is no command's name", "use a name without arguments, as EVALSHA")
	}
	return name
}
