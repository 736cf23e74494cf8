// Package sweep defines the scenarios of a sweep, which tries each fault at each message of a lock.
//
// A [Case] is a small workload with faults at single messages. Its name says all about it, so any
// program can replay it: sweep-brisk-b-set2-drop-reply is the workload brisk, in which the reply to
// B's second SET is lost. Package scenarios reads such names, and package explore plays the cases.
package sweep

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// Prefix begins the name of each case.
const Prefix = "sweep-"

// Case is one scenario of a sweep.
type Case struct {
	Workload *Workload
	Hits     []Hit // in the order in which they happen
}

// Hit is one fault at one message.
type Hit struct {
	Fault   *Fault
	Client  string // counts only this client's messages; empty for a fault of Redis
	Command string // in lower case, or [Published] or [anyCommand]
	Nth     int    // among the messages with that name
	Server  int    // from 1, if there are several and the fault hits a connection
	Call    int    // the call inside a script, for a fault that hits one
}

// With returns the case with one more hit.
func (c Case) With(h Hit) Case { return Case{c.Workload, append(slices.Clone(c.Hits), h)} }

// Name returns the name of the case's scenario.
func (c Case) Name() string {
	words := []string{Prefix + c.Workload.Name}
	for _, h := range c.Hits {
		if h.Client != "" {
			words = append(words, strings.ToLower(h.Client))
		}
		words = append(words, h.Command+strconv.Itoa(h.Nth))
		if h.Server > 0 {
			words = append(words, "s"+strconv.Itoa(h.Server))
		}
		words = append(words, h.Label())
	}
	return strings.Join(words, "-")
}

// Label names the fault, with the number of its call if it has one.
func (h Hit) Label() string {
	if h.Call > 0 {
		return h.Fault.Name + strconv.Itoa(h.Call)
	}
	return h.Fault.Name
}

// hitPattern matches the first hit in the rest of a name.
var hitPattern = func() *regexp.Regexp {
	var names []string
	for _, f := range Faults {
		names = append(names, f.Name)
	}
	const number = `([1-9][0-9]{0,5})`
	pattern := regexp.MustCompile(`^-(?:([a-z])-)?([a-z]{2,})` + number + `(?:-s` + number + `)?-(` + strings.Join(names, "|") + `)` + number + `?\b`)
	pattern.Longest() // drop-reply, not drop
	return pattern
}()

// maxHits bounds the faults of a case, so that its name is a valid one.
const maxHits = 2

// Parse returns the case that has this name.
func Parse(name string) (c Case, ok bool) {
	rest, ok := strings.CutPrefix(name, Prefix)
	workload, _, _ := strings.Cut(rest, "-")
	if c.Workload = Lookup(workload); !ok || c.Workload == nil {
		return Case{}, false
	}
	for rest = rest[len(workload):]; rest != ""; {
		m := hitPattern.FindStringSubmatch(rest)
		if m == nil || len(c.Hits) == maxHits {
			return Case{}, false
		}
		h := Hit{Client: strings.ToUpper(m[1]), Command: m[2], Nth: number(m[3]), Server: number(m[4]), Call: number(m[6])}
		h.Fault = &Faults[slices.IndexFunc(Faults, func(f Fault) bool { return f.Name == m[5] })]
		if h.Fault.ofRedis != (h.Client == "") || h.Fault.inScript != (h.Call > 0) {
			return Case{}, false
		}
		c.Hits, rest = append(c.Hits, h), rest[len(m[0]):]
	}
	return c, true
}

// number reads digits, and gives 0 for none.
func number(digits string) int {
	n, _ := strconv.Atoi(digits)
	return n
}

// Family returns the name of a case's workload, such as sweep-brisk. It returns any other name
// unchanged. A user accepts what is unexplained for a whole family, because the names of its
// cases change with the lock.
func Family(scenario string) string {
	if c, ok := Parse(scenario); ok {
		return Case{Workload: c.Workload}.Name()
	}
	return scenario
}

// Faults returns the number of faults in the case's scenario.
func (c Case) Faults() int {
	if c.Workload.fault != "" {
		return len(c.Hits) + 1
	}
	return len(c.Hits)
}

// YAML returns the case as a scenario file.
func (c Case) YAML() []byte {
	summary, faults := c.Workload.Summary, ""
	if c.Workload.fault != "" {
		faults = "\n  - " + c.Workload.fault
	}
	for _, h := range c.Hits {
		summary += " " + h.Sentence()
		faults += "\n  - " + h.yaml()
	}
	if faults != "" {
		faults = "faults:" + faults + "\n"
	}
	return fmt.Appendf(nil, "name: %s\nsummary: %q\n%s\n%s\n%s", c.Name(), summary, c.Workload.keys, commonKeys, faults)
}

// Sentence says what happens.
func (h Hit) Sentence() string { return h.Where() + ", " + h.What() + "." }

// Where begins the sentence, and names the message that is hit.
func (h Hit) Where() string {
	message := fmt.Sprintf("%s %d", strings.ToUpper(h.Command), h.Nth)
	switch {
	case h.Command == Published:
		message = fmt.Sprintf("published message %d to %s", h.Nth, h.Client)
	case h.Command == anyCommand:
		message = fmt.Sprintf("command %d", h.Nth)
	}
	if h.Client != "" && h.Command != Published {
		message += " of " + h.Client
	}
	if h.Server > 0 {
		message += " on server " + strconv.Itoa(h.Server)
	}
	return "At " + message
}

// What says what the fault does.
func (h Hit) What() string {
	if h.Fault.inScript {
		return fmt.Sprintf("call %d inside the script fails", h.Call)
	}
	return h.Fault.Text
}

// yaml writes the hit as an item of a scenario's faults.
func (h Hit) yaml() string {
	keys := []string{h.Fault.params}
	add := func(key string, value any) { keys = append(keys, fmt.Sprintf("%s: %v", key, value)) }
	if h.Call > 0 {
		add("call", h.Call)
	}
	if h.Client != "" {
		add("client", h.Client)
	}
	if h.Server > 0 {
		add("server", h.Server)
	}
	if h.Command == Published {
		add("on", Published)
	} else {
		add("on", "command")
	}
	if h.Command != Published && h.Command != anyCommand {
		add("command", strings.ToUpper(h.Command))
	}
	add("nth", h.Nth)
	return h.Fault.Kind + ": {" + strings.TrimPrefix(strings.Join(keys, ", "), ", ") + "}"
}
