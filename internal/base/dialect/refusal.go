package dialect

import (
	"slices"
	"strings"
)

// Refusal is a state in which a server answers some commands with an error.
type Refusal struct {
	Error    string   // the error's code, one of [Errors] or of the errors of one command
	Commands []string // if set, exactly these are refused, when a client sends them
}

// Errors lists the codes of refusals.
var Errors = []string{"MISCONF", "OOM", "READONLY", "BUSY", "LOADING", "NOAUTH", "CLUSTERDOWN"}

// Errors that one command can get without a state of the server.
const (
	ProxyError    = "ERR"
	NoScriptError = "NOSCRIPT"
	NoPermError   = "NOPERM"
)

var errorTexts = map[string]string{
	ProxyError:    "upstream failure",
	NoScriptError: "No matching script. Please use EVAL.",
	NoPermError:   "User default has no permissions to run this command",
	"MISCONF": "Redis is configured to save RDB snapshots, but it's currently unable to persist to disk. " +
		"Commands that may modify the data set are disabled, because this instance is configured to report errors during writes " +
		"if RDB snapshotting fails (stop-writes-on-bgsave-error option). Please check the Redis logs for details about the RDB error.",
	"OOM":         "command not allowed when used memory > 'maxmemory'.",
	"READONLY":    "You can't write against a read only replica.",
	"BUSY":        "Redis is busy running a script. You can only call SCRIPT KILL or SHUTDOWN NOSAVE.",
	"LOADING":     "Redis is loading the dataset in memory",
	"NOAUTH":      "Authentication required.",
	"CLUSTERDOWN": "The cluster is down",
}

// Aborted precedes the error with which a server refuses EXEC.
const Aborted = "EXECABORT Transaction discarded because of: "

// AtWrites reports whether the refusal concerns writes, including those in scripts.
func (r Refusal) AtWrites() bool {
	return len(r.Commands) == 0 && (r.Error == "MISCONF" || r.Error == "OOM" || r.Error == "READONLY")
}

// Request is a command and the circumstances that decide whether it is refused.
type Request struct {
	Name string // the first word, in lower case
	Flags
	InMulti  bool
	InScript bool
}

// Request describes a command that a client sends outside a transaction.
func (d *Dialect) Request(name string, args []string) Request {
	q := Request{Name: name}
	if c := d.Lookup(name, args); c != nil {
		q.Flags = c.Flags
	}
	if strings.HasPrefix(name, "eval") && len(args) > 1 && args[1] == "0" {
		q.Flags &^= Keyed
	}
	return q
}

// Include adds a queued command to the request of an EXEC, which is refused if that
// command would be.
func (q *Request) Include(queued Request) {
	q.Flags |= queued.Flags & (Write | DenyOOM | Keyed)
	q.Flags &^= Loading &^ queued.Flags
}

// Refuse returns the error with which the server answers a request, or "" if it accepts it.
func (d *Dialect) Refuse(r Refusal, q Request) string {
	if !d.refuses(r, q) {
		return ""
	}
	text := r.Error + " " + strings.ReplaceAll(errorTexts[r.Error], "Redis", d.Product)
	if q.Name == "exec" && len(r.Commands) == 0 && r.Error != "CLUSTERDOWN" && r.Error != ProxyError {
		return Aborted + text
	}
	return text
}

func (d *Dialect) refuses(r Refusal, q Request) bool {
	if q.InScript && !r.AtWrites() {
		return false
	}
	if len(r.Commands) > 0 {
		return slices.Contains(r.Commands, q.Name)
	}
	switch r.Error {
	case "MISCONF":
		return q.Has(Write) || q.Name == "ping" && !q.InScript
	case "OOM":
		ends := q.Name == "exec" || q.Name == "discard" || q.Name == "quit" || q.Name == "reset"
		return q.Has(DenyOOM) || d.queueNeedsMemory && q.InMulti && !ends
	case "READONLY":
		return q.Has(Write)
	case "BUSY":
		return !q.Has(AllowBusy)
	case "LOADING":
		return !q.Has(Loading)
	case "NOAUTH":
		return !q.Has(NoAuth)
	case "CLUSTERDOWN":
		return q.Has(Keyed)
	case NoScriptError:
		return strings.HasPrefix(q.Name, "evalsha") && !q.InMulti
	case NoPermError: // no ACL that lets a lock work denies a part of its transaction's frame
		return !q.Has(NoAuth) && q.Name != "multi" && q.Name != "exec" && q.Name != "discard"
	case ProxyError: // a proxy sends a transaction on as a whole
		return q.Name == "exec" || !q.InMulti && q.Name != "multi" && q.Name != "discard"
	}
	return false
}
