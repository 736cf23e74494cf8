package chaos

import "strings"

// trigger is an event that can set off a fault. In its text, {client} is the client that caused it.
type trigger struct{ word, text string }

// triggers are the kinds of history event that `on:` may name.
var triggers = []trigger{
	{"waiting", "{client} began to wait for the lock"},
	{"acquired", "an acquire by {client} succeeded"},
	{"entered", "{client} entered"},
	{"read", "{client} read the store"},
	{"checked", "{client} checked for the last time that it holds the lock"},
	{"wrote", "the store accepted a write from {client}"},
	{"reentered", "{client}, inside, entered the lock once more"},
	{"inner-released", "{client}, inside, released one of its entries"},
	{"extended", "{client}, inside, extended its lease itself"},
	{"releasing", "{client} began to release"},
	{"released", "{client} released"},
	{"crashed", "{client} crashed"},
	{"locked", "{server} gave the lock to {client}"},
	{"renewed", "{server} renewed the lock for {client}"},
	{"unlocked", "{client} removed the lock's key"},
	{"expired", "the lock ran out on {client}"},
	{"command", "a command from {client} reached {server}"},
	{published, "{server} sent a published message to {client}"},
}

// Triggers lists the events that `on:` and `until:` may name.
func Triggers() []string { return wordsOf(triggers) }

// The steps of a lock. In `on:`, a step selects a command by its effect instead of its name. The
// fault fires when the command has reached Redis and is not applied yet.
const (
	Locking     = "locking"
	Renewing    = "renewing"
	Unlocking   = "unlocking"
	Subscribing = "subscribing"
)

var steps = []trigger{
	{Locking, "{client} sent the command that takes the free lock"},
	{Renewing, "{client} sent the command that renews its lease"},
	{Unlocking, "{client} sent the command that removes its key"},
	{Subscribing, "{client} sent the command that subscribes to releases"},
}

// Steps lists the words that `on:` may use beside [Triggers].
func Steps() []string { return wordsOf(steps) }

func wordsOf(all []trigger) []string {
	words := make([]string, len(all))
	for i, t := range all {
		words[i] = t.word
	}
	return words
}

// Sets reports whether a command sets off the fault. script is the called script or function.
func (p *Plan) Sets(command, script string) bool {
	return (p.Command == "" || p.Command == command) &&
		(p.Script == "" || strings.Contains(strings.ToLower(script), strings.ToLower(p.Script)))
}

// Plan is a fault and when it fires.
type Plan struct {
	ID    string // "1:pause": its place in the scenario and its name
	Spec  *Spec
	Args  Args // the parameters from which Fault was made
	Fault Fault
	// Client is the victim. "any" is the client that caused the event, or a random client if At
	// is set. "all" is every client. With a name such as "A", only that client's events count.
	// Client is empty for a fault of the server.
	Client  string
	Server  Servers // the servers to hit; see [Spec.Aims]
	At      *Range  // fires at this time …
	On      string  // … or on an event of this kind
	Command string  // for On "command": the command's name, in lower case
	Script  string  // … and text in its script, or the name of its function
	After   Range   // the delay after the event
	Nth     int     // only the nth such event (0: the first, unless Every)
	Every   int     // fires at every nth such event
	For     Range   // how long a lasting fault lasts
	Text    string  // the fault in one sentence
	// Until is a kind of event. The fault ends early, the duration Plus after the first such event. The
	// victim's own events do not count, but the expiry of its key does. The field For, or the length of
	// a delay, is then the upper bound.
	Until string
	Plus  Range
	// AnyMoment replaces After if On is "entered". The fault then comes at any moment of that section's work.
	AnyMoment bool
}

// HasLength reports whether the fault has a length, which Until can cut short.
func (p *Plan) HasLength() bool {
	m, _ := p.Fault.(Message)
	return p.Spec.Lasts || m.Do == Delay
}

// Make sets Fault from Spec and Args. It fails as [Spec.New] does.
func (p *Plan) Make() (err error) {
	if p.Spec == &messageSpec && p.On == published && p.Args.Words["part"] == "" {
		p.Args.Words["part"] = published
	}
	if p.Spec == &partitionSpec && p.AnyMoment && p.Args.Words["mode"] == "" { // it asks for the worst that a network can do
		p.Args.Words["mode"] = Retransmit
	}
	p.Fault, err = p.Spec.New(p.Args)
	return err
}
