package virtual

import (
	"fmt"
	"sync"

	"github.com/lockchaos/simrun/internal/base/limits"
	"github.com/lockchaos/simrun/internal/base/stack"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/sim/internal/strategy"
)

// records is the application's state, which all clients of a run share.
type records struct {
	mu    sync.Mutex // held for a whole transaction
	byKey map[string]*any
}

// offerApplication gives a process's locks the shared records, and a way to report a broken rule.
func (w *world) offerApplication(p *process, env *strategy.Env) {
	// emit records an event of the thread whose call into the lock runs on this goroutine.
	emit := func(e history.Event) {
		e.Client, e.Site = w.CallingThread(p.Actors[0].Name), stack.Here(nil)
		w.Emit(e)
	}
	records := &w.records
	if w.isApart(p) {
		records = &w.recordsApart
	}
	env.Transact = func(key string, f func(record *any)) {
		if p.Stop.Pass(); !p.Alive() {
			return
		}
		emit(history.Event{Kind: history.Accessed, Text: limits.Cut(key, limits.Line)})
		records.transact(key, f)
	}
	env.Violated = func(rule, format string, args ...any) {
		if p.Alive() { // a crashed process cannot be stopped, but nothing that it does counts
			emit(history.Event{Kind: history.Violated, Detail: rule, Text: limits.Cut(fmt.Sprintf(format, args...), limits.Line)})
		}
	}
}

func (r *records) transact(key string, f func(record *any)) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.byKey == nil {
		r.byKey = map[string]*any{}
	}
	if r.byKey[key] == nil {
		r.byKey[key] = new(any)
	}
	f(r.byKey[key])
}
