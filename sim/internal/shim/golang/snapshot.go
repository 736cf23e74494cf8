package golang

import (
	"context"
	"errors"
	"slices"

	"github.com/tetratelabs/wazero/api"
)

// snapshot is a process that has initialized its packages. A copy starts many times faster than a new process.
type snapshot struct {
	from   uint64 // the memory below never changes
	memory []byte
	sp, g  uint64
}

func (s *snapshot) size() uint64 { return s.from + uint64(len(s.memory)) }

func (p *Process) size() uint64 { return uint64(p.module.Memory().Size()) }

// loaded takes a snapshot, unless the state of the process depends on its run. The process goes on as each copy will.
func (p *Process) loaded(a arguments) uint64 {
	g, from := p.program, a.at(0)
	if p.isTimeless && p.openFiles == 0 {
		total := 0
		for _, s := range g.snapshots {
			total += len(s.memory)
		}
		if total > MaxSnapshots {
			clear(g.snapshots)
		}
		sp, goroutine := p.module.ExportedGlobal("sp").Get(), p.module.ExportedGlobal("g").Get()
		g.snapshots[p.machine] = &snapshot{from, slices.Clone(p.memory(from, p.size()-from)), sp, goroutine}
	}
	panic(p.resume())
}

// restore copies a snapshot into an idle instance, or into a new one.
func (p *Process) restore(s *snapshot) (err error) {
	g := p.program
	if last := len(g.idle) - 1; last >= 0 {
		p.module, g.idle = g.idle[last], g.idle[:last]
	} else if p.module, err = g.instantiate(p.machine, p.temp); err != nil {
		return err
	}
	if p.size() < s.size() {
		if _, ok := p.module.Memory().Grow(uint32((s.size() - p.size()) / pageSize)); !ok {
			return errors.New("out of memory")
		}
	}
	memory := p.memory(s.from, p.size()-s.from)
	clear(memory[copy(memory, s.memory):])
	p.module.ExportedGlobal("sp").(api.MutableGlobal).Set(s.sp)
	p.module.ExportedGlobal("g").(api.MutableGlobal).Set(s.g)
	return nil
}

// resume runs a loaded process until its end.
func (p *Process) resume() error {
	p.isTimeless, p.isLoaded = false, true
	p.reseed(uint64(p.seed) + 1)
	_, err := p.module.ExportedFunction("resume").Call(context.Background(), p.size())
	return err
}

// recycle keeps the instance of an ended process for another one, unless it has grown much. Memory never shrinks,
// and each start would have to clear it.
func (p *Process) recycle() {
	const maxGrowth = 8 << 20
	if p.module == nil {
		return
	}
	g, s := p.program, p.program.snapshots[p.machine]
	isReusable := s != nil && !p.module.IsClosed() && p.openFiles == 0 && p.size() < s.size()+maxGrowth
	if isReusable && p.size()*uint64(len(g.idle)) < maxIdle {
		g.idle = append(g.idle, p.module)
	} else {
		_ = p.module.Close(context.Background()) // nobody waits for its files
	}
	p.module = nil
}
