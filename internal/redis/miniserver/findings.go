package miniserver

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/base/dialect"
	"github.com/lockchaos/simrun/internal/history"
)

// Spin is the class of the finding for an endless script.
const Spin = "spin"

// harm is a finding that makes the rest of a run meaningless.
type harm struct{ class, what string }

// SetHarm records that clients have overloaded the server. Only the first call counts.
func (s *Server) SetHarm(class, what string) {
	s = cmp.Or(s.primary, s.successor, s)
	if s.harm.CompareAndSwap(nil, &harm{class, what}) {
		close(s.harmed)
	}
}

// Harm returns the finding of [Server.SetHarm], or else of [Server.Lack], or empty strings.
func (s *Server) Harm() (class, what string) {
	if h := cmp.Or(s.harm.Load(), s.lack.Load()); h != nil {
		return h.class, h.what
	}
	return "", ""
}

// Harmed returns a channel that [Server.SetHarm] closes.
func (s *Server) Harmed() <-chan struct{} { return s.harmed }

// Lack records that a client needs a feature of Redis that this server lacks, so that the
// lock is not blamed. Only the first call counts.
func (s *Server) Lack(what string) {
	s = cmp.Or(s.primary, s.successor, s)
	if first := s.lack.Load(); first == nil || first.class != history.ClassLacking {
		s.lack.CompareAndSwap(first, &harm{history.ClassLacking, "miniredis has no " + what})
	}
}

// NoSentinel is the finding for a client that sends SENTINEL to Redis.
const NoSentinel = "the client takes Redis for a Sentinel; give it the simulated Sentinel, at port 26379"

// lackTopology is like [Server.Lack] for a whole sentence. Live mode would not help, because it has no Sentinel.
func (s *Server) lackTopology(finding string) {
	cmp.Or(s.primary, s.successor, s).lack.CompareAndSwap(nil, &harm{history.ClassLacking, finding})
}

// lacks notes a lack and returns it as an error.
func (s *Server) lacks(what string) reply {
	s.Lack(what)
	return failure("ERR miniredis has no %s", what)
}

// noteUnknown records a command that is in no table, because a module or a newer server may
// have it. If only the chosen server lacks the command, the error is the right answer.
func (s *Server) noteUnknown(name string) {
	if dialect.Default.Lookup(name, nil) == nil {
		s.Lack(fmt.Sprintf("command %.40q", strings.ToUpper(name)))
	}
}

// dispensable are commands whose missing parts no lock needs.
var dispensable = []string{"ACL", "CLIENT", "CLUSTER", "COMMAND", "INFO", "LASTSAVE", "LOLWUT", "MEMORY", "SCRIPT"}

// notUnderstood matches miniredis's errors for words that it does not know.
var notUnderstood = regexp.MustCompile(`(?i)syntax error|unsupported|not supported|unknown|wrong number|incorrect argument|invalid stream ID`)

// noteRejected records a lack if miniredis's error may be about a command or an option that
// the simulated server has.
func (s *Server) noteRejected(q call, r reply) {
	needed := q.Name == "client|tracking" || q.Name == "client|caching" ||
		!q.Has(dialect.Admin) && !slices.Contains(dispensable, q.Word)
	if !needed || !notUnderstood.MatchString(string(r)) {
		return
	}
	name := strings.ToUpper(strings.ReplaceAll(q.Name, "|", " "))
	if name != q.Word || !s.store.has(q.Word) {
		s.Lack(fmt.Sprintf("command %q", name))
		return
	}
	var options []string
	for _, a := range q.args {
		if a = q.Option(a); len(a) > 1 && !slices.Contains(options, a) {
			options = append(options, a)
		}
	}
	if len(options) > 0 {
		s.Lack(fmt.Sprintf("option %q of %s", strings.Join(options, " "), name))
	}
}
