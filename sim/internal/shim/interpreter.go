package shim

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strconv"
	"sync/atomic"

	"github.com/lockchaos/simrun/internal/base/proc"
	"github.com/lockchaos/simrun/internal/base/tally"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/sim/internal/shim/wire"
)

var exchanges atomic.Int32

// Waiting reports whether this process is waiting for an interpreter. Such a wait has its own time
// limit, so it is no stall.
func Waiting() bool { return exchanges.Load() > 0 }

// maxProcesses is how many simulated processes an interpreter hosts before it is replaced. A lock may
// leak memory, and Node frees ES modules late.
const maxProcesses = 2000

// interpreter is the process that runs one adapter. It outlives runs, so it starts no goroutine and
// no timer, which would belong to a run's bubble.
type interpreter struct {
	language language
	program  Program // replaces the process for Go; else nil
	adapter  string
	files    Files
	prepared []string // see [language.command]
	scratch  string   // has the compiled adapter; only the process that has made it knows it
	options  *options // those of the adapter's first load; nil until then
	log      *os.File // receives the output of the dry run's interpreter; nil for others

	// turn guards the rest. It is no mutex, because the monitor takes a wait for a mutex for a deadlock.
	turn    chan struct{}
	cmd     *exec.Cmd // nil unless this process has started it
	control *socket   // nil while it does not run
	hosted  int       // simulated processes so far
	open    int       // those that have not ended
}

// newInterpreter must be called outside of a bubble.
func newInterpreter(name history.Language, adapter string, files Files) *interpreter {
	return &interpreter{language: languages[name], adapter: adapter, files: files, turn: make(chan struct{}, 1)}
}

// lock waits until no other goroutine uses the interpreter.
func (in *interpreter) lock() (unlock func()) {
	exchanges.Add(1)
	in.turn <- struct{}{}
	return func() {
		<-in.turn
		exchanges.Add(-1)
	}
}

func (in *interpreter) start() error {
	cmd, err := in.language.command(in.prepared, in.files.temp())
	if err != nil {
		return err
	}
	near, far, err := socketPair()
	if err != nil {
		return err
	}
	cmd.ExtraFiles = []*os.File{far}
	if !in.language.forks {
		answers, err := near.separateAnswers()
		if err != nil {
			near.close()
			return errors.Join(err, far.Close())
		}
		cmd.ExtraFiles = append(cmd.ExtraFiles, answers)
	}
	if in.log != nil {
		cmd.Stdout, cmd.Stderr = in.log, in.log
		leadGroup(cmd) // any other is in the group of a child of simrun, and ends with that
	}
	tally.Note(tally.Interpreter)
	offline, err := startConfined(cmd, in.files)
	for _, file := range cmd.ExtraFiles {
		_ = file.Close()
	}
	if err != nil {
		near.close()
		return err
	}
	in.cmd, in.control, in.hosted = cmd, near, 0
	greeting, err := in.language.greeting(in.adapter, offline, in.files)
	if err == nil {
		_, err = near.exchange(greeting)
	}
	if err != nil {
		in.stop()
		return fmt.Errorf("%s did not start: %w", cmd.Path, err)
	}
	return nil
}

// stop kills the interpreter. Its forks end when their sockets are closed.
func (in *interpreter) stop() {
	if in.cmd == nil {
		return
	}
	in.control.close()
	if in.log != nil {
		killGroup(in.cmd)
	}
	_ = in.cmd.Process.Kill()
	_ = in.cmd.Wait() // it was killed
	in.cmd, in.control = nil, nil
}

// prepare compiles the adapter, if its language needs that.
func (in *interpreter) prepare() error {
	if in.language.prepare == nil {
		return nil
	}
	program, err := in.language.program()
	if err == nil {
		in.scratch, err = os.MkdirTemp("", "simrun-adapter-")
	}
	if err == nil {
		in.prepared, err = in.language.prepare(program, in.adapter, in.scratch)
	}
	return err
}

// close stops the interpreter for good.
func (in *interpreter) close() {
	defer in.lock()()
	if in.stop(); in.log != nil {
		_ = in.log.Close()
	}
}

// link reaches one simulated process.
type link struct {
	in     *interpreter
	number int
	socket *socket
	pid    int // of its fork, or 0

	instance Instance // replaces the socket for Go; else nil
}

// newProcess starts a simulated process.
func (in *interpreter) newProcess(m wire.Machine) (*link, error) {
	defer in.lock()()
	if in.program != nil {
		return &link{in: in, instance: in.program(in.files.temp())}, nil
	}
	if in.hosted >= maxProcesses && in.open == 0 && !in.language.forks {
		in.stop()
	}
	if in.control == nil {
		if err := in.start(); err != nil {
			return nil, err
		}
	}
	in.hosted++
	l := &link{in: in, number: in.hosted, socket: in.control}
	if in.language.forks {
		if err := l.fork(m); err != nil {
			return nil, err
		}
	}
	if l.pid > 0 {
		proc.Accompany(l.pid)
	} else {
		proc.Accompany(in.cmd.Process.Pid)
	}
	in.open++
	return l, nil
}

// fork asks for a new process. Other processes of simrun use the same control socket, so it carries only
// the socket on which the rest is said.
func (l *link) fork(m wire.Machine) error {
	near, far, err := socketPair()
	if err != nil {
		return err
	}
	line, _ := json.Marshal(m) // it has only plain fields
	err = cmp.Or(near.send(line, nil), l.in.control.pass(far, near))
	var pid []byte
	if err == nil {
		pid, err = near.receive()
	}
	if err == nil {
		err = json.Unmarshal(pid, &l.pid)
	}
	if l.socket = near; err != nil {
		near.close()
	}
	return err
}

// run lets the process run for one step.
func (l *link) run(s wire.Step, allows wire.FileGuard) (a wire.Answer, err error) {
	defer l.in.lock()()
	if l.instance != nil {
		return l.instance.Run(s, allows), nil
	}
	s.Process = l.number
	line, err := json.Marshal(s)
	if err == nil {
		a, err = l.exchange(line)
	}
	for err == nil && a.Asks != nil {
		op := *a.Asks
		a, err = l.exchange(strconv.AppendBool(nil, allows(op, func() string { return op.Stack })))
	}
	if err != nil {
		l.kill(err)
	}
	return a, err
}

func (l *link) exchange(line []byte) (a wire.Answer, err error) {
	if line, err = l.socket.exchange(line); err == nil {
		err = json.Unmarshal(line, &a)
	}
	return a, err
}

// kill ends what has failed to answer.
func (l *link) kill(cause error) {
	if l.socket == l.in.control {
		l.in.stop()
	} else if l.pid > 0 && errors.Is(cause, errSilent) {
		if fork, err := os.FindProcess(l.pid); err == nil {
			_ = fork.Kill()
		}
	}
}

// end ends the process.
func (l *link) end() {
	defer l.in.lock()()
	if l.instance != nil {
		l.instance.End()
		return
	}
	l.in.open--
	if l.in.language.forks {
		l.socket.close()
		return
	}
	line, _ := json.Marshal(wire.Step{Process: l.number, Last: true}) // it has only numbers
	if err := l.socket.send(line, nil); err != nil {
		l.kill(err)
	}
}
