package keyobserver

import (
	"slices"
	"strconv"
	"strings"

	"github.com/lockchaos/simrun/internal/history"
)

// senders maps each argument of recent commands to the client that sent it, or to "" if several did.
// It recognizes a release that hands the key to a waiter, whatever the lock's tokens look like.
type senders map[string]string

// Bounds on the memory of senders.
const (
	longestToken = 200
	mostTokens   = 1 << 16
)

func (s senders) add(client, token string) {
	if len(s) >= mostTokens {
		clear(s)
	}
	if earlier, known := s[token]; !known {
		s[token] = client
	} else if earlier != "" && !actsAs(client, earlier) {
		s[token] = ""
	}
}

// heir returns the client whose token has replaced that of owner in the key, or "".
func (s senders) heir(was, now State, owner string) string {
	if !was.There || !now.There || !actsAs(s[was.token()], owner) || actsAs(s[now.token()], owner) {
		return ""
	}
	if !mayBeToken(now.token()) {
		return ""
	}
	return s[now.token()]
}

// grantee returns the client for which the actor's command has made the key. A script may store the token of a waiter,
// which only that waiter has sent. The mutex is held.
func (o *Observer) grantee(now State, actor string) string {
	token := now.token()
	sender, sent := o.senders[token]
	if !sent { // a script has drawn it. Its holder will send it, and a counter that was set back may draw it again.
		o.drawn[token] = true
	}
	if sender == "" || actor == "" || actsAs(actor, sender) || !mayBeToken(token) || o.drawn[token] {
		return actor
	}
	return sender
}

// mayBeToken reports whether a value can identify a holder. A small number is a count or a flag.
func mayBeToken(value string) bool {
	_, err := strconv.ParseInt(value, 10, 16)
	return err != nil && value != ""
}

// isToken reports whether a client may have meant a value to identify it. A small number that no client
// has sent is a count. The mutex is held.
func (o *Observer) isToken(value string) bool {
	_, sent := o.senders[value]
	return sent || mayBeToken(value)
}

// hasHeard reports whether a recent command had the argument.
func (o *Observer) hasHeard(arg string) bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	_, heard := o.senders[arg]
	return heard
}

// token returns the key's only entry, or else its value.
func (s State) token() string {
	if len(s.Entries) == 1 {
		return s.Entries[0]
	}
	return s.Value
}

// TokenAmong returns the index of the longest argument that the key contains and that can identify a
// holder, or -1. Shorter ones may be the names of fields.
func (s State) TokenAmong(args []string) int {
	found := -1
	for i, arg := range args {
		longer := found < 0 || len(arg) > len(args[found])
		if longer && mayBeToken(arg) && s.contains(arg) {
			found = i
		}
	}
	return found
}

func (s State) contains(token string) bool {
	for _, part := range s.Parts {
		if part == token {
			return true
		}
	}
	return s.There && s.Value == token || slices.Contains(s.Entries, token)
}

// Contains reports whether one of the keys had a token when its observer last saw it.
func (g Group) Contains(token string) bool {
	return slices.ContainsFunc(g, func(o *Observer) bool { return o.state().contains(token) })
}

// Hear shows the observers a client's command before Redis applies it.
func (g Group) Hear(client, command string, args []string) {
	if strings.HasPrefix(command, "eval") || strings.HasPrefix(command, "fcall") {
		args = args[min(2, len(args)):] // after the script and its number of keys
	}
	if strings.HasSuffix(command, "crby") { // as INCRBY, whose last argument is a step
		args = args[:max(len(args)-1, 0)]
	}
	for _, o := range g {
		emit := o.emit
		if o.diary != nil {
			emit = o.diary.emit
		}
		if owner := o.hear(client, args); owner != "" {
			emit(history.Event{Kind: history.SameToken, Client: client, Owner: owner})
		}
	}
}

// hear returns the key's owner if another client presents that owner's token for the first time.
func (o *Observer) hear(client string, args []string) (owner string) {
	o.mu.Lock()
	defer o.mu.Unlock()
	for _, arg := range args {
		if arg == "" || len(arg) > longestToken {
			continue
		}
		o.senders.add(client, arg)
		if o.owner != "" && !actsAs(client, o.owner) && !o.last.Told && arg == o.last.token() && !slices.Contains(o.twins, client) {
			o.twins, owner = append(o.twins, client), o.owner
		}
	}
	return owner
}
