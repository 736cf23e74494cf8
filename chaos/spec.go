package chaos

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"
)

// ErrUnsupported: this world cannot do what the fault asks for.
var ErrUnsupported = errors.New("fault not supported by this world")

// ParamKind is the kind of a parameter's value.
type ParamKind uint8

// The kinds of parameter.
const (
	KindDuration   ParamKind = iota // a Go duration with its unit; may be negative where Signed
	KindNumber                      // a floating-point number
	KindWord                        // one of OneOf
	KindAttributes                  // a mapping of names to whole numbers
	KindCommands                    // names of Redis's commands
	KindCount                       // a whole number from 1, in [Args.Numbers]
)

// Param describes one of a fault's own parameters, beside those that every fault
// has (client, server, at, on, after, nth, every, for, until, plus).
type Param struct {
	Name     string
	Kind     ParamKind
	Required bool
	Signed   bool     // a KindDuration that may be negative
	OneOf    []string // for a KindWord
	Doc      string   // one line
	// With lists the values of the fault's first parameter that this one goes with; nil means all.
	With []string
	// Label names a number on the axis of a picture, if Doc is too long for that.
	Label string
}

// Args holds the values of a fault's parameters, which the reader has checked
// against its Params: a duration is above 0 unless its parameter is Signed. Absent
// optional parameters are zero.
type Args struct {
	Durations  map[string]time.Duration
	Numbers    map[string]float64
	Words      map[string]string
	Attributes map[string]int64
	Commands   map[string][]string // in lower case
}

// Spec is a fault's entry in the vocabulary.
type Spec struct {
	Name string // as users type it
	Doc  string // one line
	// Brief says in a step of a proof what the fault has done. {client} stands for its victim, {command} for
	// the command that it hit, {server} for the lock's server, and {context} for what a caller cancels.
	Brief  string
	Class  Class // empty if it only orders the clients, or harms no lock by itself
	Rare   bool  // most services never meet it, so a defect that needs it ranks lower
	Target bool  // it hits a client, not the server
	Lasts  bool  // it takes `for`
	// NeedsToxics means that the fault calls World.AddToxic. The virtual world then puts Toxiproxy's
	// links into every connection. Without them, AddToxic fails.
	NeedsToxics bool
	// Network: it hits a client's connections, and can be limited to some servers.
	Network bool
	// Effects lists all that the fault can do, with any parameters.
	Effects []Effect
	Params  []Param
	// New makes the fault. It fails with a [*ParamError] where a parameter is
	// missing, out of bounds or at odds with another.
	New func(Args) (Fault, error)
	// Text describes the fault in a few words, in which {client} stands for the victim, and {server} for
	// the lock's server: "cuts {client} off from {server}".
	Text func(Args) string
}

// Aims reports whether the fault takes `server`: it hits servers, or the connections to them.
func (s *Spec) Aims() bool { return !s.Target || s.Network }

// ParamError is a value of a parameter that a fault rejects.
type ParamError struct {
	Param string   // the parameter's name
	Key   string   // the attribute's name; empty if the error concerns the whole parameter
	Got   string   // the unknown word, if Valid is set
	Valid []string // the valid words, if the error is about a word
	Msg   string   // what is wrong
}

// Error is "parameter: message", or "parameter.key: message".
func (e *ParamError) Error() string {
	name := e.Param
	if e.Key != "" {
		name += "." + e.Key
	}
	return fmt.Sprintf("%s: %s", name, e.Msg)
}

// positive rejects a duration that is zero or negative.
func positive(name string, d time.Duration) error {
	if d <= 0 {
		return &ParamError{Param: name, Msg: "must be above 0s"}
	}
	return nil
}

// misplaced rejects a parameter that does not go with the first one; see [Param.With].
func misplaced(params []Param, a Args) error {
	first := params[0].Name
	for _, p := range params {
		set := a.Durations[p.Name] != 0 || a.Numbers[p.Name] != 0 || a.Words[p.Name] != ""
		if set && p.With != nil && !slices.Contains(p.With, a.Words[first]) {
			return &ParamError{Param: p.Name, Msg: "goes only with " + first + ": " + strings.Join(p.With, " or ")}
		}
	}
	return nil
}
