package engine

import (
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/lockinfo"
)

// adviceOnLack says how to test a lock that needs more than the embedded Redis has. Only the command line takes
// another server, and an adapter does not run there.
func adviceOnLack(l lockinfo.Lock) string {
	const (
		replace = "if the lock does not depend on that call, replace it in the "
		flags   = "-mode live -redis HOST:PORT, on a server that has it"
	)
	switch {
	case history.LanguageOf(l.Name) != "":
		return replace + "adapter; otherwise write a worker, and run simrun with -worker COMMAND " + flags
	case l.Spec, l.Name == lockinfo.Worker, lockinfo.IsBuiltin(l.Name):
		return "run the program simrun with " + flags
	}
	return replace + "test; otherwise run a program that calls sim.Register and sim.Main with " + flags
}
