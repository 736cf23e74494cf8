package pool

import (
	"bufio"
	"bytes"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"slices"
	"strings"
	"time"

	"github.com/lockchaos/simrun/internal/base/limits"
	"github.com/lockchaos/simrun/internal/base/proc"
	"github.com/lockchaos/simrun/internal/base/secret"
	"github.com/lockchaos/simrun/internal/base/stack"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/internal/verdict"
)

// ErrNotHooked means that the program was started as a child and did not call [Child].
var ErrNotHooked = errors.New("the program does not serve as its own child: call pool.Child first in main or TestMain if pool.IsChild")

// NotHookedError is [ErrNotHooked] with the program's output.
type NotHookedError struct {
	Output  string
	WaitsAt string // the line of a test that has neither ended nor called [Child]; may be empty
}

func (e NotHookedError) Error() string {
	line, _, _ := strings.Cut(strings.TrimSpace(e.Output), "\n")
	return fmt.Sprintf("%v (%s)", ErrNotHooked, line)
}

func (e NotHookedError) Unwrap() error { return ErrNotHooked }

var (
	errDied   = errors.New("the child died")
	errSilent = errors.New("the child fell silent")
	errForged = errors.New("the protocol was tampered with")
	errKilled = errors.New("a child was killed from outside as it started")
)

// process is a child seen from the parent.
type process struct {
	child     *proc.Child
	signature string
	replies   chan reply
	stderr    *proc.Log // all output except the replies
	silence   time.Duration
	warn      func(string)
	temp      *proc.TempFolder // its TMPDIR
	weight    int              // see [Children]
	seeds     int              // runs so far
	began     time.Time        // start of the current run

	confinement string // see [confinementOf]; empty until a lock needs one
}

func start(ctx context.Context, o Options, reaper *proc.Reaper) (*process, error) {
	cmd, err := o.Start()
	if err != nil {
		return nil, err
	}
	// The bubble's goroutines take turns anyway, and the other children need the cores.
	cmd.Env = append(cmd.Environ(), childEnv+"="+o.Stall.String(), logsEnv+"="+strings.Join(o.Logs, string(os.PathListSeparator)), "GOMAXPROCS=1", "GOTRACEBACK=single")
	// Toxics and many locks draw from math/rand, and Go ignores rand.Seed without this setting.
	cmd.Env = append(cmd.Env, "GODEBUG="+strings.TrimPrefix(os.Getenv("GODEBUG")+",randseednop=0", ","))
	if os.Getenv("GOMEMLIMIT") == "" {
		const total, least, most = 320, 32, 100 // the children share the total
		cmd.Env = append(cmd.Env, fmt.Sprintf("GOMEMLIMIT=%dMiB", min(max(total/o.Procs, least), most)))
	}
	p := newProcess(o.Silence)
	p.warn, p.weight = o.Warn, 1
	if hasCompiledProgram := o.ExtraMemory > 0; hasCompiledProgram {
		p.weight = 10
	}
	if p.temp, err = proc.NewTempFolder(reaper); err != nil {
		return nil, err
	}
	cmd.Env = append(cmd.Env, p.temp.Env()...)
	how := proc.Options{Piped: true, SharesGroup: !proc.HasGroups, Log: p.stderr, Memory: limits.Process() + o.ExtraMemory}
	if p.child, err = proc.Start(context.WithoutCancel(ctx), cmd, how); err != nil {
		p.temp.Remove()
		return nil, fmt.Errorf("starting a child: %w", err)
	}
	go p.read(p.child.Out)
	return p, nil
}

// greet waits for the child's first reply.
func (p *process) greet(ctx context.Context) error {
	p.send(p.signature)
	switch r, err := p.receive(ctx); {
	case err == nil && r.Hello == wireVersion:
		return nil
	case ctx.Err() != nil:
		return ctx.Err()
	case errors.Is(err, errDied) && p.end().Outside():
		return errKilled
	case errors.Is(err, errSilent):
		p.child.Quit(2 * time.Second)
		_ = p.end() // completes its output
	default:
		p.kill()
	}
	failure := NotHookedError{Output: limits.Shorten(p.stderr.String(), limits.Text)}
	for _, g := range stack.Parse(p.stderr.String()) {
		if line := g.Site(nil).OwnLine(); line != "" && runsTest(g) && strings.Contains(p.stderr.String(), "SIGQUIT") {
			failure.WaitsAt = line // the dump has the main goroutine first, and then the test that it waits for
		}
	}
	return failure
}

func thisProgram() (*exec.Cmd, error) {
	exe, err := os.Executable()
	if err != nil {
		return nil, fmt.Errorf("finding this program to start it again: %w", err)
	}
	return exec.Command(exe, childArg), nil
}

func newProcess(silence time.Duration) *process {
	return &process{
		signature: rand.Text(), replies: make(chan reply), silence: silence,
		stderr: &proc.Log{Head: limits.Output, Tail: limits.Crash},
	}
}

// read passes on replies until the child closes its output. It logs the lock's own output in
// pieces, because such a line may never end.
func (p *process) read(out io.Reader) {
	defer close(p.replies)
	lines := bufio.NewReaderSize(out, 64<<10)
	for {
		mark, _ := lines.Peek(len(replyMark))
		marked := string(mark) == replyMark
		line, err := lines.ReadSlice('\n')
		if marked {
			line = slices.Clone(line)
			for errors.Is(err, bufio.ErrBufferFull) && len(line) < limits.Reply {
				var more []byte
				more, err = lines.ReadSlice('\n')
				line = append(line, more...)
			}
			var r reply
			if data, signed := bytes.CutPrefix(line, []byte(replyMark+p.signature+" ")); !signed || json.Unmarshal(data, &r) != nil {
				r.err = errForged
			}
			if r.Secret != "" {
				secret.Learn(r.Secret)
			} else {
				p.replies <- r
			}
		} else if len(bytes.TrimSpace(line)) > 0 {
			_, _ = p.stderr.Write(line)
		}
		if err != nil && !errors.Is(err, bufio.ErrBufferFull) {
			return
		}
	}
}

// receive waits for the next reply. Only time that the child could use counts as silence.
func (p *process) receive(ctx context.Context) (reply, error) {
	const ticks = 4
	t := time.NewTicker(p.silence / ticks)
	defer t.Stop()
	watch := p.child.Stopwatch()
	for silent := time.Duration(0); silent < p.silence; {
		select {
		case r, ok := <-p.replies:
			if !ok {
				return reply{}, errDied
			}
			return r, r.err
		case <-ctx.Done():
			return reply{}, ctx.Err()
		case <-t.C:
			silent = watch.Tick(p.silence / ticks)
		}
	}
	return reply{}, errSilent
}

// send sends the signature or a request. If the child has died, receive reports it.
func (p *process) send(v any) {
	if r, is := v.(request); is {
		r.Secrets = secret.Learned()
		v = r
	}
	p.began = time.Now()
	_ = json.NewEncoder(p.child.In).Encode(v)
}

// outcome waits for the outcome of the seed o.First.
func (p *process) outcome(ctx context.Context, o Order) (got *Outcome, err error) {
	var soFar *history.Traits
	var meaning *crashMeaning
	for got == nil {
		r, err := p.receive(ctx)
		switch {
		case ctx.Err() != nil:
			return nil, ctx.Err()
		case r.BeforeCrash != nil:
			meaning = r.BeforeCrash
		case err != nil:
			got = meaning.explain(p.autopsy(o, err))
		case r.Error != "":
			return nil, fmt.Errorf("child: %s", r.Error)
		case r.Seed != 0 && r.Seed != o.First:
			got = p.autopsy(o, errForged)
		case r.Stall != nil:
			got = diedOf(o.First, *r.Stall)
		case r.Outcome != nil:
			got = r.Outcome
			o.collectHistory(got, p.temp.Path)
		case r.Warning != "":
			p.warn(r.Warning)
		case r.Traits != nil:
			soFar = r.Traits
		case o.Pace != nil:
			o.Pace(o.First, r.Sections, time.Since(p.began))
		}
	}
	if got.Dead {
		got.Traits = soFar
	}
	p.seeds++
	got.Wall, p.began = time.Since(p.began), time.Now()
	return got, nil
}

// autopsy ends a child that failed to answer, and finds out what the lock did to it.
func (p *process) autopsy(o Order, cause error) *Outcome {
	seed := o.First
	if errors.Is(cause, errForged) {
		p.kill()
		return diedOf(seed, check.Finding{Class: classRubbish, Detail: "the lock wrote to the descriptor over which simrun hears of its runs"})
	}
	hung := errors.Is(cause, errSilent)
	if hung {
		p.child.Quit(2 * time.Second)
	}
	exit := p.end() // completes its output
	switch {
	case hung:
		return diedOf(seed, classify(p.stderr.String()))
	case exit.Grown > 0:
		return diedOf(seed, check.Finding{Class: check.Memory, Detail: "the process was " + exit.Status})
	case exit.Killed:
		return diedOf(seed, check.Finding{Class: classRubbish, Detail: "the lock closed the descriptors of its process, which went on"})
	case exit.Outside():
		return &Outcome{Run: verdict.Run{Seed: seed, Unknown: "the process was killed from outside", Dead: true}, Outside: true}
	}
	f := crash(p.stderr.String(), exit.Status)
	if f.Detail == endedBy(exit.Status) && exit.IsGoExit() {
		f.Code = check.Exit
		if sc, err := o.Scenario.Read(); err == nil && len(sc.Faults) == 0 { // the history has ended with the process
			f.Code = check.ExitWithoutError
		}
	}
	return diedOf(seed, f)
}

// diedOf returns the outcome of a run that ended its process.
func diedOf(seed uint64, f check.Finding) *Outcome {
	run := verdict.NewRun(seed, check.Report{Findings: []check.Finding{f}, Unknown: f.Detail})
	run.Dead = true
	return &Outcome{Run: *run}
}

// retire lets the child wait for its end. It starts no further run.
func (p *process) retire() {
	p.send(request{Retire: true})
	go p.discardReplies()
}

// discardReplies passes on only the warnings, which the teardown may cause.
func (p *process) discardReplies() {
	for r := range p.replies {
		if r.Warning != "" {
			p.warn(r.Warning)
		}
	}
}

func (p *process) end() *proc.ExitError { return p.endWithin(10 * time.Second) }

// endWithin closes the child's input, and kills the child if it does not exit in time.
func (p *process) endWithin(limit time.Duration) *proc.ExitError {
	defer time.AfterFunc(limit, p.child.End).Stop()
	_ = p.child.In.Close()
	p.discardReplies()
	exit := p.child.Exit()
	p.temp.Remove()
	return exit
}

// kill ends the child, even if it does not read its input.
func (p *process) kill() {
	p.child.End()
	_ = p.end()
}
