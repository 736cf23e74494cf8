package worker

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"time"

	"github.com/lockchaos/simrun/internal/base/limits"
)

// Start has the worker make its lock. It fails with [ErrRefused] if the worker declines.
func (p *Process) Start(ctx context.Context, c Config) error {
	a, err := p.Ask(ctx, Request{Do: DoStart, Config: &c})
	if err != nil {
		return err
	}
	if !a.OK {
		return fmt.Errorf("%w: %.200s", ErrRefused, a.Error)
	}
	p.Declared = new(cmp.Or(a.Lock, &Declaration{}).general(c.Key))
	return nil
}

// Stop sends the stop request and waits for the exit. It fails like [Process.Leave].
func (p *Process) Stop(ctx context.Context) error {
	if _, err := p.Ask(ctx, Request{Do: DoStop}); err != nil {
		return err
	}
	return p.leaves()
}

// Leave ends the worker's input, and waits until the process has exited. It fails with
// [ErrStays] if that takes longer than the grace, with [ErrProtocol] if the worker
// still prints something, and with [proc.ErrDied] if its status is not 0.
func (p *Process) Leave() error {
	if err := p.In.Close(); err != nil {
		return err
	}
	return p.leaves()
}

func (p *Process) leaves() error {
	over, stop := p.timeout(p.opts.Grace)
	defer stop()
	select {
	case l, printed := <-p.lines:
		if printed {
			return protocolError(l.text, "a line after the last answer")
		}
	case <-over:
		return fmt.Errorf("%w within %v; pid %d is in state %s", ErrStays, p.opts.Grace, p.Pid(), p.State())
	}
	if !p.ends() {
		return p.died()
	}
	if e := p.Exit(); e.Code != 0 {
		return e
	}
	return nil
}

// Ask sends a request and waits for the answer. An error ends the process.
func (t *Thread) Ask(ctx context.Context, r Request) (Answer, error) {
	select {
	case t.turn <- struct{}{}:
	case <-ctx.Done():
		return Answer{}, context.Cause(ctx)
	}
	defer func() { <-t.turn }()
	if t.err != nil {
		return Answer{}, t.err
	}
	p := t.process
	r.Thread = t.number
	p.mu.Lock()
	p.id++
	r.ID = p.id
	p.asked[r.ID] = t
	p.mu.Unlock()
	takes := max(duration(r.WaitMS), duration(r.MS), r.ends())
	a, err := t.exchange(ctx, r, takes+p.opts.Bound)
	if err != nil {
		t.err = fmt.Errorf("%s: %w", r.Do, err)
		p.End()
		<-p.Done() // so that its log is complete
	}
	return a, t.err
}

// exchange writes a request and reads the next line as its answer, within bound.
func (t *Thread) exchange(ctx context.Context, r Request, bound time.Duration) (Answer, error) {
	p := t.process
	text, err := json.Marshal(r)
	if err != nil {
		return Answer{}, err
	}
	select {
	case l, ok := <-t.lines:
		if !ok {
			return Answer{}, p.died()
		}
		return Answer{}, protocolError(l.text, "a line before request %d was sent", r.ID)
	default:
	}
	begun := time.Now()
	// The write cannot block, because the pipe is empty. The reader of the answer sees any failure.
	_, _ = p.In.Write(append(text, '\n'))
	over, stop := p.timeout(bound)
	defer stop()
	select {
	case l, ok := <-t.lines:
		if !ok {
			return Answer{}, p.died()
		}
		return l.answer(r, time.Since(begun))
	case <-ctx.Done():
		return Answer{}, context.Cause(ctx)
	case <-over:
		return Answer{}, fmt.Errorf("%w within %v; pid %d is in state %s", ErrSilent, bound, p.Pid(), p.State())
	}
}

// answer parses the line as the answer to r.
func (l outputLine) answer(r Request, took time.Duration) (Answer, error) {
	switch {
	case l.long:
		return Answer{}, protocolError(l.text, "a line of more than %d bytes", limits.Answer)
	case l.more:
		return Answer{}, protocolError(l.text, "more than one line in answer to request %d", r.ID)
	}
	a, err := parseAnswer(l.text, r)
	work := duration(r.MS)
	// A worker may count its slices roughly.
	if err == nil && a.OK && r.Do == DoWork && took < work-work/10-20*time.Millisecond {
		return Answer{}, protocolError(l.text, "work of %v was answered after %v", work, took.Round(time.Millisecond))
	}
	return a, err
}
