package golang

import (
	"context"
	"encoding/json"
	"fmt"
	"iter"
	"math/rand/v2"
	"time"

	"github.com/tetratelabs/wazero/api"

	"github.com/lockchaos/simrun/sim/internal/shim/wire"
)

// stepsPerCollection keeps the garbage of a polling lock at a few megabytes.
const stepsPerCollection = 2000

// Process is one instance of the program. Between its steps, it is suspended in [Process.poll].
type Process struct {
	program *Program
	machine wire.Machine
	seed    uint32
	temp    string
	module  api.Module
	entropy *rand.ChaCha8

	next  func() (struct{}, bool)
	yield func(struct{}) bool
	stop  func()

	isTimeless bool // it loads, and has seen nothing of its run
	isLoaded   bool
	openFiles  int
	conns      map[uint64]*conn // by descriptor
	dialed     uint64
	log        []byte // the end of its standard output and error

	steps      int
	step       wire.Step
	allowsFile wire.FileGuard
	answer     wire.Answer
	sender     wire.Output   // has the Call and the Stack of the next output
	yields     int           // in this step
	busySince  time.Duration // the CPU time at the first of them
}

// Start returns a process whose first input is [wire.InStart]. All processes of a program must get the same temporary
// folder, because snapshots have it.
func (g *Program) Start(temp string) *Process {
	p := &Process{program: g, temp: temp, conns: map[uint64]*conn{wire.Control: {}}}
	p.next, p.stop = iter.Pull(func(yield func(struct{}) bool) {
		p.yield = yield
		if err := p.main(); p.stop != nil {
			p.answer.Out = append(p.answer.Out, p.explainEnd(err))
		}
	})
	return p
}

func (p *Process) main() (err error) {
	if p.program.spun != "" { // each further process would take as long to show it
		return errSpins
	}
	if s := p.program.snapshots[p.machine]; s != nil {
		if err := p.restore(s); err != nil {
			return err
		}
		return p.resume()
	}
	if p.module, err = p.program.instantiate(p.machine, p.temp); err != nil {
		return err
	}
	p.isTimeless = !p.machine.Restarted
	p.reseed(0)
	_, err = p.module.ExportedFunction("_start").Call(context.Background())
	return err
}

func (p *Process) reseed(seed uint64) {
	var key [32]byte
	copy(key[:], fmt.Sprint(seed, " ", p.machine.Client))
	p.entropy = rand.NewChaCha8(key)
}

// Run lets the process run until all of its goroutines wait.
func (p *Process) Run(s wire.Step, allowsFile wire.FileGuard) wire.Answer {
	for _, in := range s.In {
		switch c := p.conns[uint64(in.ID)]; in.Do {
		case wire.InStart:
			p.machine, p.seed = *in.Machine, in.Seed
		case wire.InOpen, wire.InData, wire.InEnd:
			if c != nil {
				c.receive(in)
			}
		default:
			p.send(in)
		}
	}
	p.step, p.allowsFile, p.answer, p.yields, p.program.running = s, allowsFile, wire.Answer{}, 0, p
	p.next()
	if p.steps++; p.steps%stepsPerCollection == 0 {
		p.send(wire.Input{Do: wire.InCollect})
		p.next()
	}
	return p.answer
}

// send queues an input for package guest.
func (p *Process) send(in wire.Input) {
	line, _ := json.Marshal(in) // it has only plain fields
	p.conns[wire.Control].receive(wire.Input{Bytes: append(line, '\n')})
}

// End kills the process.
func (p *Process) End() {
	stop := p.stop
	p.stop = nil
	stop()
	p.recycle()
}

// memory returns a part of the process's memory.
func (p *Process) memory(address, size uint64) []byte {
	part, ok := p.module.Memory().Read(uint32(address), uint32(size))
	if !ok {
		panic("the process has passed an address outside of its memory")
	}
	return part
}
