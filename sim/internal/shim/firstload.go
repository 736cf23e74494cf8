package shim

import (
	"context"
	"errors"
	"time"

	"github.com/lockchaos/simrun/internal/base/host"
	"github.com/lockchaos/simrun/sim/internal/shim/wire"
	"github.com/lockchaos/simrun/sim/internal/strategy"
)

// The first load of an adapter is its set-up: it may change any file, and shows the options and the logs. It has an
// interpreter of its own, which builds no lock. So no run ever gets a file that it has opened.

// load gives the trial the results of the first load. A Go lock has its Strategy instead, so only its errors count.
func (t *trial) load() (err error) {
	if t.in.program != nil {
		_, err = t.loadIn(t.in)
		return err
	}
	if t.in.options == nil {
		first := newInterpreter(t.in.language.name, t.in.adapter, t.in.files)
		first.prepared, first.log, first.files.isFirstLoad = t.in.prepared, t.in.log, true
		loaded, err := t.loadIn(first)
		unlock := first.lock()
		first.stop()
		t.in.files.Logs = first.files.Logs
		unlock()
		if err != nil {
			return err
		}
		given, err := readOptions(t.in.language, loaded.Options)
		if err != nil {
			return err
		}
		t.in.options, t.in.files.Allowed = &given, given.AllowFiles
	}
	t.d.Options = *t.in.options
	return nil
}

// loadIn loads the user's code in a process of an interpreter.
func (t *trial) loadIn(in *interpreter) (result, error) {
	p, _, stop, err := t.start(in)
	if err != nil {
		return result{}, err
	}
	defer stop()
	defer t.hosts[len(t.hosts)-1].end()
	loaded, err := (&locker{process: p}).call(context.Background(), wire.Input{Method: "load"})
	switch {
	case errors.Is(err, errEnded):
		return loaded, neverReady(p)
	case errors.Is(err, host.ErrForeign):
		return loaded, explained(err, describe(err), p)
	}
	return loaded, err
}

// start starts a process. Unless stop is called, that ends when it has waited for a minute.
func (t *trial) start(in *interpreter) (p *process, e strategy.Env, stop func(), err error) {
	h := new(dryHost)
	h.ctx, h.end = context.WithCancel(t.ctx)
	t.hosts, e = append(t.hosts, h), t.env(h)
	if p, err = processOf(in, e, t.d); err != nil {
		return nil, e, nil, withOutput(err, in.log)
	}
	p.portOf(e.Redis)
	return p, e, afterWaiting(time.Minute, h.end), nil
}

func neverReady(p *process) error {
	advice := "look for a wait that never ends"
	if p.isGo() {
		advice += `, also in init and TestMain, and skip it if runtime.GOOS == "wasip1"`
	}
	return explained(networkError{}, "it built no lock within a minute; "+advice, p)
}
