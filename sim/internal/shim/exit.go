package shim

import (
	"slices"

	"github.com/lockchaos/simrun/internal/base/host"
	"github.com/lockchaos/simrun/internal/base/limits"
	"github.com/lockchaos/simrun/sim/internal/shim/wire"
)

// withExit turns a deliberate exit into the end of the process. An exit at start-up needs a fault for that: without
// one, the service has probably rejected its settings, which says nothing about its lock.
func (p *process) withExit(out wire.Output) wire.Output {
	if out.Exit == "" {
		return out
	}
	if hasUsedLock := slices.ContainsFunc(p.requests, func(r *request) bool { return !r.loads }); hasUsedLock || p.host.HasFaults() {
		return wire.Output{Do: wire.OutDied, Error: out.Exit, Exit: out.Exit, Stack: out.Stack}
	}
	out.Exit = ""
	return out
}

// die ends the process after an output of the kind [wire.OutDied].
func (p *process) die(out wire.Output) {
	reason, report := limits.Cut(out.Error, limits.Message), p.host.Die
	if out.Exit != "" {
		report = p.host.Exit
	}
	var in host.Call
	if r := p.request(out.Call); r != nil && p.isGo() {
		in = r.caller
	}
	report(in, reason+"\n\n"+out.Stack)
	p.end(foreignError{text: placed(reason, out.Stack)})
}
