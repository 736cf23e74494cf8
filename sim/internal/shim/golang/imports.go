package golang

import (
	"context"
	"encoding/binary"
	"encoding/json"
	"errors"
	"slices"

	"github.com/tetratelabs/wazero/api"
	wasi "github.com/tetratelabs/wazero/imports/wasi_snapshot_preview1"

	"github.com/lockchaos/simrun/sim/internal/shim/wire"
)

// This file has the functions that a process imports. wazero's own WASI serves the files.

var little = binary.LittleEndian

// arguments are those of an imported function. A string takes two.
type arguments []uint64

// at returns an i32, whose upper half is undefined.
func (a arguments) at(i int) uint64 { return uint64(uint32(a[i])) }

func (p *Process) text(a arguments, i int) string { return string(p.memory(a.at(i), a.at(i+1))) }

type imported func(*Process, arguments) uint64

// isFile is the result of a system call that WASI must serve.
const isFile = 1 << 32

var systemCalls = map[string]imported{
	"clock_time_get": (*Process).clock,
	"poll_oneoff":    (*Process).poll,
	"sched_yield":    (*Process).yielded,
	"random_get":     (*Process).fillRandom,
	"fd_read":        (*Process).read,
	"fd_write":       (*Process).write,
	"fd_close":       (*Process).close,
	"fd_fdstat_get":  (*Process).stat,
	"path_open":      func(*Process, arguments) uint64 { return isFile },
}

// guestCalls are the imports of package guest, which documents them.
var guestCalls = []struct {
	name       string
	parameters int
	results    []api.ValueType
	serve      imported
}{
	{"emit", 2, nil, (*Process).emit},
	{"isSkewed", 0, []api.ValueType{api.ValueTypeI32}, (*Process).isSkewed},
	{"loaded", 1, nil, (*Process).loaded},
	{"open", 3, []api.ValueType{api.ValueTypeI32}, (*Process).open},
	{"random", 0, []api.ValueType{api.ValueTypeI64}, func(p *Process, _ arguments) uint64 { return p.entropy.Uint64() }},
	{"readWall", 0, nil, (*Process).readWall},
	{"report", 4, nil, (*Process).report},
	{"sentBy", 3, nil, (*Process).sentBy},
}

func (g *Program) defineImports(ctx context.Context) error {
	plain, err := wasi.NewBuilder(g.runtime).Compile(ctx)
	if err != nil {
		return err
	}
	system, own := g.runtime.NewHostModuleBuilder(wasi.ModuleName), g.runtime.NewHostModuleBuilder("simrun")
	wasi.NewFunctionExporter().ExportFunctions(system)
	for name, serve := range systemCalls {
		original := plain.ExportedFunctions()[name]
		opens := map[string]int{"path_open": 1, "fd_close": -1}[name]
		system.NewFunctionBuilder().WithGoModuleFunction(api.GoModuleFunc(func(ctx context.Context, m api.Module, a []uint64) {
			if errno := serve(g.running, a); errno != isFile {
				a[0] = errno
			} else if original.GoFunction().(api.GoModuleFunction).Call(ctx, m, a); a[0] == 0 {
				g.running.openFiles += opens
			}
		}), original.ParamTypes(), original.ResultTypes()).Export(name)
	}
	for _, c := range guestCalls {
		own.NewFunctionBuilder().WithGoFunction(api.GoFunc(func(_ context.Context, a []uint64) {
			if result := c.serve(g.running, a); c.results != nil {
				a[0] = result
			}
		}), slices.Repeat([]api.ValueType{api.ValueTypeI32}, c.parameters), c.results).Export(c.name)
	}
	_, systemErr := system.Instantiate(ctx)
	_, ownErr := own.Instantiate(ctx)
	return errors.Join(systemErr, ownErr)
}

func (p *Process) fillRandom(a arguments) uint64 {
	_, _ = p.entropy.Read(p.memory(a.at(0), a.at(1))) // it never fails
	return 0
}

func (p *Process) emit(a arguments) uint64 {
	var out wire.Output
	if err := json.Unmarshal(p.memory(a.at(0), a.at(1)), &out); err != nil {
		panic(err)
	}
	p.answer.Out = append(p.answer.Out, out)
	return 0
}

func (p *Process) sentBy(a arguments) uint64 {
	p.sender = wire.Output{Call: int(a.at(0)), Stack: p.text(a, 1)}
	return 0
}

// fromSender adds an output of the latest sender.
func (p *Process) fromSender(out wire.Output) {
	out.Call, out.Stack = p.sender.Call, p.sender.Stack
	p.answer.Out = append(p.answer.Out, out)
}

func (p *Process) report(a arguments) uint64 {
	if do := p.text(a, 0); do == wire.OutFile {
		p.fromSender(wire.Output{Do: do, File: p.text(a, 2)})
	} else {
		p.fromSender(wire.Output{Do: do, Error: p.text(a, 2)})
	}
	return 0
}
