package shim

import (
	"fmt"
	"slices"

	"github.com/lockchaos/simrun/internal/base/limits"
	"github.com/lockchaos/simrun/sim/internal/shim/wire"
)

// refusal is an operation that fails because it would leave the simulation, such as a connection to a
// database. The lock gets an ordinary error, and most go on without the operation.
type refusal struct {
	what   string // as in "a child process"
	stack  string
	remedy string
}

// refusalOf returns the refusal of an wire.OutRefused, or of an wire.OutDial to a port without a server.
func (p *process) refusalOf(out wire.Output) refusal {
	remedy := "if it is for Redis, let the adapter set your project's Redis address to " + p.link.in.language.redirect + ", or else let it replace that operation"
	if out.Port != 0 {
		option := p.settingName("SentinelPorts", "sentinel", "ports")
		remedy = "if it is for Sentinel, list the port in " + option + "; " + remedy
		return refusal{fmt.Sprintf("a connection to port %d", out.Port), out.Stack, remedy}
	}
	return refusal{limits.Cut(out.Error, limits.Message), out.Stack, remedy}
}

func (r refusal) String() string {
	return placed(r.what+" is not simulated", r.stack) + "; " + r.remedy
}

// id has the line, because one operation may serve a harmless purpose and an essential one.
func (r refusal) id() string { return placed(r.what, r.stack) }

// refuse notes a refusal. It does not count if the dry run has shown that the lock works without the operation.
func (p *process) refuse(out wire.Output) {
	r := p.refusalOf(out)
	if slices.Contains(p.dispensable, r.id()) {
		return
	}
	p.justRefused = &r
	if call := p.request(out.Call); call != nil {
		call.refusals = append(call.refusals, r)
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.lastRefusal = &r
}

// refusalBehind returns the refusal that may have caused an output's failure, or nil. With a network,
// the lock might have given its caller another answer.
func (p *process) refusalBehind(out wire.Output) *refusal {
	if out.Do == wire.OutDied {
		return p.justRefused
	}
	call := p.request(out.Call)
	failed := out.Error != "" || out.No
	if call == nil || !failed || len(call.refusals) == 0 || call.loads {
		return nil
	}
	return &call.refusals[len(call.refusals)-1]
}

// blame returns the reason for an unknown run. The application's own exception comes first.
func (r refusal) blame(exception, stack string) string {
	if exception == "" {
		return r.String()
	}
	return placed(limits.Cut(exception, limits.Message), stack) + "; before that, " + r.String()
}
