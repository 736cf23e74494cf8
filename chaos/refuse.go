package chaos

import (
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/base/dialect"
)

// refuseSpec makes Redis answer with an error of its own instead of applying a command:
// its disk or memory is full, it has become a replica, it is busy with a script, or
// somebody has set a password. Reads may still work, and so a lock looks alive.
var refuseSpec = Spec{
	Name:    "refuse",
	Doc:     "has Redis refuse commands with an error of its own, and not apply them",
	Brief:   "Redis refuses commands",
	Class:   ClassOutage,
	Effects: []Effect{Blocks},
	Lasts:   true,
	Params: []Param{
		{Name: "error", Kind: KindWord, Required: true, OneOf: slices.Clone(dialect.Errors), Doc: "the error's first word"},
		{Name: "commands", Kind: KindCommands,
			Doc: "the commands of clients that are refused; if absent, those that Redis refuses with this error, in scripts, too"},
	},
	New: func(a Args) (Fault, error) {
		return Refusal{Error: a.Words["error"], Commands: a.Commands["commands"]}, nil
	},
	Text: func(a Args) string {
		what := "commands"
		if named := a.Commands["commands"]; len(named) > 0 {
			what = strings.ToUpper(strings.Join(named, ", "))
		}
		return "has Redis refuse " + what + " with " + a.Words["error"]
	},
}

// Refusal is an error of Redis, and the commands that get it.
type Refusal struct {
	Error    string   // its first word
	Commands []string // in lower case; if empty, those that Redis refuses with this error
}

// Inject makes a Refusal a [Fault].
func (r Refusal) Inject(w World, _ string, fired func(string)) (func(), error) {
	return w.Refuse(r, fired)
}

func (Refusal) failsRequests() bool { return true }

// Prepare lets the world do the slow part of the refusal before the run.
func (r Refusal) Prepare(w World) error {
	return w.PrepareRefusal(r)
}

// AtWrites reports whether Redis refuses commands that write, also when a script calls
// them. It stops a script at its first write or not at all.
func (r Refusal) AtWrites() bool { return dialect.Refusal(r).AtWrites() }

// Of returns the default Redis's error for a command outside a transaction, or "" if Redis applies
// the command. The command's name is in lower case.
func (r Refusal) Of(command string) string {
	return dialect.Default.Refuse(dialect.Refusal(r), dialect.Default.Request(command, nil))
}

// Instead returns the command to send in place of a refused command. It changes no data, and ends
// or aborts a transaction as the error would. The caller replaces its reply.
func (r Refusal) Instead(command string) string {
	if command == "exec" {
		return "DISCARD"
	}
	return "GET" // without its arguments, that is an error
}
