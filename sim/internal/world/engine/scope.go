package engine

import (
	"bytes"
	"cmp"
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/lockinfo"
	"github.com/lockchaos/simrun/sim/internal/strategy/errclass"
	"github.com/lockchaos/simrun/sim/internal/world/scope"
)

// This file records the keys and the result of each request, and what package scope needs of a probe run.

// names is a recorder's knowledge of keys and channels. Its mutex guards it.
type names struct {
	numbers scope.Numbers
	masked  map[string]string // by name, because masking is too slow for each request
	probed  *scope.Run        // nil unless the run is to find the scope
}

// scope returns which names are the lock's, or nil if all are.
func (j Job) scope() *history.Scope {
	if j.Traits == nil {
		return j.Scope
	}
	return cmp.Or(j.Scope, j.Traits.Scope)
}

// mayHaveService reports whether other code than the lock's may use Redis.
func (j Job) mayHaveService() bool {
	return j.Strategy.Serve == nil && !lockinfo.IsBuiltin(j.Strategy.Name)
}

// useKeys tells the recorder the names of the run.
func (s *Stage[P]) useKeys(keys scope.Keys) {
	s.Classifier, s.names.numbers = scope.NewClassifier(s.scope(), keys), scope.NewNumbers(keys.Watched)
	if s.Survey && s.scope() == nil && s.mayHaveService() {
		s.names.probed = &scope.Run{Keys: keys, Header: s.header, Sent: map[int]*scope.Sent{}}
	}
}

// note gives the event of a command its keys.
func (n *names) note(e *history.Event, args []string) {
	n.setKeys(e, args)
	if n.probed != nil {
		n.probed.Sent[e.Seq] = &scope.Sent{Args: slices.Clone(args)}
	}
}

// setKeys numbers the keys of a send, and names the first.
func (n *names) setKeys(e *history.Event, args []string) {
	if n.numbers == nil {
		return
	}
	keys := scope.Names(e.Detail, args)
	if e.Keys = n.numbers.Of(keys); len(keys) == 0 {
		return
	}
	const mostNames = 1024
	if n.masked == nil || len(n.masked) > mostNames {
		n.masked = map[string]string{}
	}
	if e.KeyName = n.masked[keys[0]]; e.KeyName == "" {
		e.KeyName = errclass.ScrubKey(keys[0])
		n.masked[keys[0]] = e.KeyName
	}
}

// InScript notes a command that the script of a request calls. q may be nil.
func (r *Recorder) InScript(q *Request, command string, args []string) {
	if q == nil || q.ofService || r.Classifier == nil && r.names.probed == nil {
		return
	}
	for _, name := range scope.Names(command, args) {
		r.Classifier.Adopt(name)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.names.probed == nil || q.event == nil {
		return
	}
	const mostCalls = 64 // a script may loop
	if sent := r.names.probed.Sent[q.event.Seq]; len(sent.InScript) < mostCalls {
		sent.InScript = append(sent.InScript, append([]string{command}, args...))
	}
}

// IsLeakedKey takes a key that the run has left without an expiry, and reports whether it is the lock's.
func (r *Recorder) IsLeakedKey(key string) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.names.probed != nil {
		r.names.probed.Left = append(r.names.probed.Left, key)
	}
	return r.Classifier.IsLockName(key)
}

// Requests returns [Survey].Requests. The history must be complete.
func (r *Recorder) Requests() *scope.Run {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.names.probed == nil {
		return nil
	}
	r.names.probed.Events, r.names.probed.IsSpec = slices.Clone(r.events), r.Interpreter != nil
	return r.names.probed
}

// IsOfService reports whether the request is none of the lock's. q may be nil.
func (q *Request) IsOfService() bool { return q != nil && q.ofService }

// resultOf returns the [history.Event].Result of a reply in Redis's protocol. token is the sender's, or "".
func resultOf(reply []byte, token string) string {
	line, rest, _ := bytes.Cut(reply, []byte("\r\n"))
	switch string(line) {
	case "":
		return ""
	case "$-1", "*-1", "_":
		return history.NilResult
	case ":0", "#f":
		return history.ZeroResult
	case "$0", "*0", "%0", "~0":
		return history.EmptyResult
	}
	switch line[0] {
	case '-':
		return ""
	case '+':
		return history.StatusResult
	case ':':
		if bytes.HasPrefix(line, []byte(":-")) {
			return history.NegativeResult
		}
		return history.PositiveResult
	}
	if token != "" && strings.TrimSuffix(string(rest), "\r\n") == token {
		return history.TokenResult
	}
	return history.ValueResult
}
