// Package contract has the cases that the shims of all languages must agree on; see sim/internal/shim/README.md.
package contract

// Tokens are made of what a client knows about its machine. Each language spells the words with a $ in its own way.
var Tokens = map[string]struct {
	Token    string
	IsShared bool
	IsOfHost bool // only workers on one host share it
}{
	"pid":         {"$PID", true, false},
	"host":        {"$HOST + $PID", false, false},
	"address":     {"$ADDRESS", false, true},
	"clock":       {"$DAY", false, true},
	"variable":    {"$VARIABLE + $PID", false, false},
	"environment": {"$COPIED", false, true},
}
