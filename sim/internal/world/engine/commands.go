package engine

import (
	"bytes"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/base/secret"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/sim/internal/strategy/errclass"
)

// Scripts remembers the scripts that a server was sent. Locks call most scripts by digest, but
// faults select a script by its text. The zero value is ready for use.
type Scripts struct {
	texts sync.Map               // by digest
	last  atomic.Pointer[string] // spares a polling script its digest
}

// Command returns the event of a command; name is in lower case. The event's Text is the called
// script or function. Faults see that text, but the recorder does not keep it. The password of
// an AUTH is masked from now on.
func (s *Scripts) Command(client, name string, args []string) history.Event {
	e := history.Event{Kind: history.Command, Client: client, Detail: name}
	if len(args) == 0 {
		return e
	}
	secret.NoteCommand(name, args)
	switch name {
	case "eval", "eval_ro":
		e.Text = args[0]
		s.learn(args[0])
	case "evalsha", "evalsha_ro":
		known, _ := s.texts.Load(strings.ToLower(args[0]))
		e.Text, _ = known.(string)
	case "fcall", "fcall_ro":
		e.Text = args[0]
	case "script":
		if len(args) == 2 && strings.EqualFold(args[0], "load") {
			s.learn(args[1])
		}
	}
	return e
}

func (s *Scripts) learn(script string) {
	if last := s.last.Load(); last == nil || *last != script {
		s.texts.Store(redis.NewScript(script).Hash(), script)
		s.last.Store(new(script))
	}
}

// Replies finds the errors among one server's replies. Many locks hide them from their caller.
// The zero value is ready for use.
type Replies struct {
	mu     sync.Mutex
	misses map[string][]time.Time // by client: its first NOSCRIPT errors since it last sent a script
}

// How often, and for how long, a client may get NOSCRIPT before it sends the script. Clients
// try the digest first, so the first such errors are no failure.
const (
	usualMisses = 3
	reloadTime  = time.Second
)

var denials = map[string]string{":0\r\n": "0", "$-1\r\n": "nil", "_\r\n": "nil"}

// Errored returns the event of a reply in Redis's protocol, if that reply is an error or a no.
func (r *Replies) Errored(client, command string, reply []byte) (history.Event, bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if command == "eval" || command == "eval_ro" || command == "script" {
		delete(r.misses, client)
	}
	if answer, isNo := denials[string(reply)]; isNo && history.Inquires(command) {
		return history.Event{Kind: history.Denied, Client: client, Detail: command, Text: answer}, true
	}
	// In its greeting a client probes for features, and expects errors.
	if command == "" || !bytes.HasPrefix(reply, []byte("-")) || chaos.Greets(command) {
		return history.Event{}, false
	}
	text, _, _ := strings.Cut(string(reply[1:]), "\r\n")
	if strings.HasPrefix(text, "NOSCRIPT") {
		if r.misses == nil {
			r.misses = map[string][]time.Time{}
		}
		if misses := r.misses[client]; len(misses) == 0 || len(misses) < usualMisses && time.Since(misses[0]) <= reloadTime {
			r.misses[client] = append(misses, time.Now())
			return history.Event{}, false
		}
	}
	return history.Event{Kind: history.Errored, Client: client, Detail: command, Text: errclass.Scrub(text)}, true
}

// AtReplica wraps emit for the events of a replica. Its commands become notes: they cannot
// change the key, or tell a holder reliably of its loss.
func AtReplica(lag time.Duration, emit func(history.Event)) func(history.Event) {
	return func(e history.Event) {
		switch {
		case e.Kind != history.Command:
			emit(e)
		case !chaos.Greets(e.Detail):
			emit(history.Event{Kind: history.AtReplica, Client: e.Client, Detail: e.Detail, Dur: int64(lag), Site: e.Site})
		}
	}
}
