package shim

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/sim/internal/shim/wire"
	"github.com/lockchaos/simrun/sim/internal/strategy"
)

// Program starts a simulated process of a Go test, with a temporary folder. Package golang makes one; the playground
// must not import that.
type Program func(temp string) Instance

// Instance is such a process.
type Instance interface {
	Run(wire.Step, wire.FileGuard) wire.Answer
	End()
}

func goInterpreter(program Program, files Files) *interpreter {
	in := newInterpreter("", "", files)
	in.program = program
	in.language = language{unit: time.Nanosecond, spell: camelCase, redirect: "e.Redis.Options().Addr in New", load: "import"}
	return in
}

func (p *process) isGo() bool { return p.link.instance != nil }

// GoTrial is what the first trial has shown of a Go lock.
type GoTrial struct {
	Dispensable []string // the refused operations without which it has worked
	OwnClient   bool     // it does not use Env.Redis
	Files       Files
	Denied      string // as in [description]
}

func (t GoTrial) description(s strategy.Strategy) *description {
	o := options{Quorum: s.Quorum, Sentinel: sentinelOptions{Ports: s.SentinelPorts}}
	return &description{Options: o, Dispensable: t.Dispensable, Denied: t.Denied}
}

// TryGo is the first trial of a Go lock. The warning may be empty. It returns when all its processes have ended.
func TryGo(s strategy.Strategy, program Program) (_ GoTrial, warning string, err error) {
	files, removeTemp, err := newFiles()
	if err != nil {
		return GoTrial{}, "", err
	}
	defer removeTemp()
	var running sync.WaitGroup
	defer running.Wait()
	counted := func(temp string) Instance {
		running.Add(1)
		return countedInstance{program(temp), &running}
	}
	files.Allowed = allAbsolute(s.AllowFiles)
	tried := GoTrial{Files: files}
	in, d := goInterpreter(counted, files), tried.description(s)
	defer in.close()
	if warning, err = dryRun(in, d); err != nil {
		return GoTrial{}, "", errors.New(text.OneLine(err.Error()))
	}
	tried.Files.Temp = "" // each child has its own
	tried.Dispensable, tried.OwnClient, tried.Denied = d.Dispensable, d.OwnClient, d.Denied
	return tried, warning, nil
}

type countedInstance struct {
	Instance
	running *sync.WaitGroup
}

func (c countedInstance) End() {
	defer c.running.Done()
	c.Instance.End()
}

// InProcesses returns the strategy with a New that makes each client's lock in a process of the program. Call it
// outside of a bubble.
func InProcesses(s strategy.Strategy, program Program, tried GoTrial) strategy.Strategy {
	in, d := goInterpreter(program, tried.Files), tried.description(s)
	s.Processes = true
	s.New = func(e strategy.Env) (lock.Locker, error) {
		p, err := processOf(in, e, d)
		if err != nil {
			return nil, err
		}
		remote, err := newLocker(p, e, options{})
		if err != nil {
			return nil, err
		}
		l := goLocker{remote, tried.OwnClient}
		if remote.has(wire.Adapted) {
			return adaptedLocker{l}, nil
		}
		return l, nil
	}
	return s
}

func goEnvOf(e strategy.Env) *wire.GoEnv {
	o := e.Redis.Options()
	return &wire.GoEnv{
		Cap: e.Cap, Depth: e.Depth, Seed: uint64(e.Jitter() * (1 << 53)),
		PoolSize: o.PoolSize, DialTimeout: o.DialTimeout, ReadTimeout: o.ReadTimeout, ContextTimeouts: o.ContextTimeoutEnabled,
	}
}

// endedContext stands for the context of a [wire.OutEnded], in the instant of that output.
type endedContext struct {
	context.Context
	out wire.Output
}

func (c endedContext) Err() error { return errorOf(c.out) }

func (c endedContext) Deadline() (time.Time, bool) {
	if c.out.Deadline == nil {
		return time.Time{}, false
	}
	return time.Now().Add(*c.out.Deadline), true
}
