package dialect

import (
	"embed"
	"strconv"
	"strings"
)

// Flags are properties of a command.
type Flags uint16

// The flags that decide whether a server accepts a command.
const (
	Write       Flags = 1 << iota
	DenyOOM           // may need memory
	NoScript          // scripts may not call it
	NoMulti           // transactions may not contain it
	NoAuth            // works without a password
	AllowBusy         // works while a script runs
	Loading           // works while the server loads its data
	Blocking          // may wait
	Admin             // manages the server
	Keyed             // names a key
	container         // has subcommands
	permissions = NoAuth | AllowBusy | Loading
)

var flagNames = map[string]Flags{
	"write": Write, "denyoom": DenyOOM, "noscript": NoScript, "no_multi": NoMulti, "no_auth": NoAuth,
	"allow_busy": AllowBusy, "loading": Loading, "blocking": Blocking, "admin": Admin, "keyed": Keyed,
}

// Has reports whether any of the given flags is set.
func (f Flags) Has(flags Flags) bool { return f&flags != 0 }

// Command is a row of a server's command table.
type Command struct {
	Name string // in lower case; "script|load" for a subcommand
	Word string // the first word of the command, in upper case
	Flags
	arity   int // number of words; a negative number is a minimum
	options []string
}

// Takes reports whether the command accepts n arguments.
func (c *Command) Takes(n int) bool { return c.arity == n+1 || c.arity < 0 && n+1 >= -c.arity }

// Option returns a word in upper case if it is an option of the command, and "" if not.
func (c *Command) Option(word string) string {
	for _, o := range c.options {
		if len(o) == len(word) && strings.EqualFold(o, word) {
			return o
		}
	}
	return ""
}

// Lookup finds a command or its subcommand. It returns nil if the server has none.
func (d *Dialect) Lookup(name string, args []string) *Command {
	d.once.Do(d.load)
	c := d.commands[name]
	if c == nil {
		c = d.commands[strings.ToLower(name)]
	}
	if c != nil && c.Has(container) && len(args) > 0 {
		c = d.commands[c.Name+"|"+strings.ToLower(args[0])]
	}
	if c == nil && d.Lenient {
		return Valkey.Lookup(name, args)
	}
	return c
}

// tables have a line for each command: name, arity, flags in lower case, options in upper case.
//
//go:embed commands
var tables embed.FS

func (d *Dialect) load() {
	text, err := tables.ReadFile("commands/" + d.Name + ".txt")
	if err != nil {
		panic(err) // the file is compiled in
	}
	d.commands = map[string]*Command{}
	for line := range strings.Lines(string(text)) {
		words := strings.Fields(line)
		if words[0] == "#" {
			continue
		}
		parent, _, isSub := strings.Cut(words[0], "|")
		c := &Command{Name: words[0], Word: strings.ToUpper(parent)}
		c.arity, _ = strconv.Atoi(words[1])
		for _, word := range words[2:] {
			c.Flags |= flagNames[word]
			if word == strings.ToUpper(word) {
				c.options = append(c.options, word)
			}
		}
		d.commands[c.Name] = c
		if isSub {
			d.commands[parent].adopt(c)
		} else {
			d.commands[c.Word] = c // spares most lookups a conversion
		}
	}
}

// adopt makes c a container. A caller that knows no subcommand finds the permissions
// that all subcommands share.
func (c *Command) adopt(sub *Command) {
	if !c.Has(container) {
		c.Flags |= container | permissions
	}
	c.Flags &^= permissions &^ sub.Flags
}
