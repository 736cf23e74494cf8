package scope

import (
	"slices"
	"strconv"

	"github.com/lockchaos/simrun/internal/base/dialect"
	"github.com/lockchaos/simrun/internal/history"
)

// Sent is what a probe run keeps of a command beside its event.
type Sent struct {
	Args     []string
	InScript [][]string // the commands that its script has called, with their arguments; in virtual time only
}

// Run is a probe run without faults, in which one client holds the lock for long, and another is refused.
type Run struct {
	Keys
	IsSpec bool // a lock spec has only the lock's commands
	Header history.Header
	Events []*history.Event
	Sent   map[int]*Sent // by the Seq of a command
	Left   []string      // the keys that it has left without an expiry
}

// request is a command of a probe run, or of one of its scripts. A script has the names of all its commands.
type request struct {
	*history.Event
	Args   []string
	names  []string
	step   history.Kind // the latest of its client: Waiting, Refused, Entered or Releasing
	onLock bool         // it names a key that is surely the lock's
}

func (q request) mayWrite() bool {
	c := dialect.Default.Lookup(q.Detail, q.Args)
	return isScript(q.Detail) || c != nil && c.Has(dialect.Write)
}

// survey is a run, prepared for the search for evidence.
type survey struct {
	Run
	requests []request
	senders  map[string]string // by argument: the only client that has sent it, or ""
	tokens   map[string]bool   // the arguments of one client in its requests on the lock's key
	code     []string          // see [survey.lockFunctions]
}

// Find returns the scope that a run shows. It is nil if no key is surely the lock's.
func Find(r Run) *history.Scope {
	if r.IsSpec {
		return nil
	}
	s := survey{Run: r, requests: r.requests()}
	isCore := func(name string) bool { return slices.Contains(r.Watched, name) }
	// Readers, tickets and slots have further keys, of which this run may not show the use.
	if needsOthers := r.Header.Told || r.Header.BySections && r.Header.Permits <= 1; needsOthers || !s.markCore(isCore) {
		if isCore = r.areIn; !s.markCore(isCore) {
			return nil
		}
	}
	s.findTokens()
	s.code = s.lockFunctions()
	found := &history.Scope{Transacts: s.transacts()}
	for _, u := range s.uses() {
		switch {
		case r.declare(u.pattern):
		case isCore(u.name), slices.ContainsFunc(evidence, func(ties func(use) bool) bool { return ties(u) }):
			found.Lock = append(found.Lock, u.pattern)
		case u.isLeftByCall():
			found.Left = append(found.Left, u.pattern)
			fallthrough
		default:
			found.Service = append(found.Service, u.pattern)
		}
	}
	return found
}

func (r Run) requests() (all []request) {
	steps := map[string]history.Kind{}
	for _, e := range r.Events {
		switch e.Kind {
		case history.Waiting, history.Refused, history.Entered, history.Releasing:
			steps[e.Client] = e.Kind
		}
		sent := r.Sent[e.Seq]
		if sent == nil {
			continue
		}
		q := request{Event: e, Args: sent.Args, names: Names(e.Detail, sent.Args), step: steps[e.Client]}
		for _, words := range sent.InScript {
			call := request{Event: new(*e), Args: words[1:], names: Names(words[0], words[1:]), step: q.step}
			call.Detail = words[0]
			all, q.names = append(all, call), slices.Concat(q.names, call.names)
		}
		all = append(all, q)
	}
	return all
}

// Names returns the keys and channels of all requests, with repeats.
func (r *Run) Names() (all []string) {
	for _, q := range r.requests() {
		all = append(all, q.names...)
	}
	return all
}

// IsContested reports whether a rival has asked for a key during the first hold. r may be nil.
func (r *Run) IsContested(key string) bool {
	if r == nil {
		return false
	}
	entry := slices.IndexFunc(r.Events, func(e *history.Event) bool { return e.Kind == history.Entered })
	exit := slices.IndexFunc(r.Events, func(e *history.Event) bool { return e.Kind == history.Left || e.Kind == history.End })
	return entry >= 0 && slices.ContainsFunc(r.requests(), func(q request) bool {
		isRival := q.Client != r.Events[entry].Client && q.step == history.Waiting
		return isRival && q.Seq < r.Events[exit].Seq && slices.Contains(q.names, key)
	})
}

// markCore marks the requests on keys that are surely the lock's. It reports whether an acquire writes such a key.
func (s *survey) markCore(isCore func(name string) bool) bool {
	for i, q := range s.requests {
		s.requests[i].onLock = slices.ContainsFunc(q.names, isCore)
	}
	return s.writesLockIn(history.Waiting)
}

func (s *survey) writesLockIn(step history.Kind) bool {
	return slices.ContainsFunc(s.requests, func(q request) bool { return q.onLock && q.step == step && q.mayWrite() })
}

// findTokens finds the values that only one client sends when it writes the lock's key.
func (s *survey) findTokens() {
	s.senders, s.tokens = map[string]string{}, map[string]bool{}
	for _, q := range s.requests {
		for _, arg := range q.Args {
			if first, known := s.senders[arg]; known && first != q.Client {
				s.senders[arg] = ""
			} else {
				s.senders[arg] = q.Client
			}
		}
	}
	for _, q := range s.requests {
		if !q.onLock || q.step != history.Waiting {
			continue
		}
		for _, arg := range q.Args {
			s.tokens[arg] = s.senders[arg] != "" && !slices.Contains(q.names, arg) && !q.isParameter(arg)
		}
	}
}

// isParameter reports whether an argument is an option, a count or a time to live.
func (q request) isParameter(arg string) bool {
	_, err := strconv.ParseInt(arg, 10, 32)
	c := dialect.Default.Lookup(q.Detail, q.Args)
	return err == nil || arg == "" || c != nil && c.Option(arg) != ""
}

// transacts reports whether a transaction names the lock's key.
func (s *survey) transacts() bool {
	open := map[string]bool{}
	for _, q := range s.requests {
		switch q.Detail {
		case "multi", "exec", "discard":
			open[q.Client] = q.Detail == "multi"
		}
		if q.onLock && open[q.Client] {
			return true
		}
	}
	return false
}

// uses groups the requests by the patterns of their names, in the order of first use.
func (s *survey) uses() (all []use) {
	places := map[string]int{} // by name
	for _, q := range s.requests {
		for _, name := range q.names {
			i, known := places[name]
			if !known {
				pattern := s.Pattern(name)
				if i = slices.IndexFunc(all, func(u use) bool { return u.pattern == pattern }); i < 0 {
					i, all = len(all), append(all, use{run: s, name: name, pattern: pattern, derived: s.areIn(name)})
				}
				places[name] = i
			}
			all[i].requests = append(all[i].requests, q)
		}
	}
	return all
}
