package chaos

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/lockchaos/simrun/internal/base/dialect"
	"github.com/lockchaos/simrun/internal/base/text"
)

// messageSpec hits the client's next message. With "on: command" it hits that command or its reply,
// and with "on: published" that message.
var messageSpec = Spec{
	Name:    "message",
	Doc:     "loses, delays, repeats or fails one message between a client and Redis",
	Brief:   "{client}'s {command} is disturbed",
	Class:   ClassOutage,
	Rare:    true,
	Effects: []Effect{Blocks},
	Target:  true,
	Network: true,
	Params:  messageParams,
	New:     newMessage,
	Text:    messageText,
}

var messageParams = []Param{
	{Name: "do", Kind: KindWord, Required: true, OneOf: []string{Drop, Reset, Delay, Duplicate, Error, HalfOpen},
		Doc: "drop: it never arrives, and neither does what follows a command or reply on its connection; " +
			"reset: it is lost and its connection is reset; " +
			"delay: it arrives later; duplicate: Redis applies it twice, and the client gets the second reply; " +
			"error: the client gets an error; half-open: it is lost and its connection dies, but one side does not learn of that"},
	{Name: "part", Kind: KindWord, OneOf: []string{"request", "reply", published},
		Doc: "request: the command, before Redis has applied it; reply: the answer, after that; published: a message to a subscriber; " +
			"if absent, published with on: published, and else request"},
	{Name: "by", Kind: KindDuration, With: []string{Delay, HalfOpen}, Label: "how long a delay is, or how long a connection stays half open",
		Doc: "how long a delay is, or how long a connection stays half open; it stays so to the end if absent"},
	{Name: "error", Kind: KindWord, With: []string{Error}, OneOf: MessageErrors(),
		Doc: "the error's first word; ERR is a proxy's, and the only one for a reply; if absent, NOPERM with call, and else ERR"},
	{Name: "call", Kind: KindCount, With: []string{Error}, Label: "which redis.call or redis.pcall of the script fails, from 1",
		Doc: "which redis.call or redis.pcall of the script fails, from 1; earlier writes stay"},
	{Name: "open", Kind: KindWord, With: []string{HalfOpen}, OneOf: []string{AtRedis, AtClient, AtBoth},
		Doc: "which side keeps the half-open connection; redis if absent"},
}

// What can happen to a message.
const (
	Drop      = "drop"
	Reset     = "reset"
	Delay     = "delay"
	Duplicate = "duplicate"
	Error     = "error"
	HalfOpen  = "half-open"
)

// The sides that keep a half-open connection.
const (
	AtRedis  = "redis"  // the client sees a reset; Redis keeps the connection and its subscriptions
	AtClient = "client" // Redis closes the connection; the client hears nothing
	AtBoth   = "both"   // neither side hears anything, not even the other's close
)

// published names both an event and the part of a message fault that hits its message.
const published = "published"

// Message is what happens to one message between a client and Redis.
type Message struct {
	Do    string        // [Drop], [Reset], [Delay], [Duplicate], [Error] or [HalfOpen]
	Reply bool          // hit the reply of an applied command, instead of the command
	By    time.Duration // how long a delay is, or a connection stays half open (0: to the end)
	// Until ends a delay early when it is closed. It may be nil.
	Until <-chan struct{}

	Published bool   // hit a message to a subscriber, instead of the command
	Error     string // for [Error]: one of [MessageErrors]
	Call      int    // for [Error]: the call of the script that fails, from 1; 0 for the whole command
	Open      string // for [HalfOpen]: [AtRedis], [AtClient] or [AtBoth]
}

// MessageErrors lists the first words of the errors that one command can get.
func MessageErrors() []string {
	return slices.Concat([]string{dialect.ProxyError}, dialect.Errors, []string{dialect.NoScriptError, dialect.NoPermError})
}

// Fits reports whether the fault can hit a command of that name, in lower case. Only an error can
// be unfit. One that fits still does not fire if the state rules it out: a script gets OOM only if
// it writes, and a proxy does not answer a queued command of a transaction.
func (m Message) Fits(command string) bool {
	runsScript := strings.HasPrefix(command, "eval")
	r := Refusal{Error: m.Error}
	switch {
	case m.Do != Error:
		return true
	case m.Call > 0:
		return runsScript
	case m.Reply:
		return r.Of(command) != "" && !strings.HasSuffix(command, "subscribe")
	case r.AtWrites() && (command == "exec" || runsScript && !strings.HasSuffix(command, "_ro")):
		return true
	}
	return r.Of(command) != ""
}

// Replace returns the proxy's error that takes the place of a command's reply, or nil if it does not
// fit. Both replies are in Redis's protocol.
func (m Message) Replace(command string, reply []byte) []byte {
	if !m.Fits(command) || string(reply) == "+QUEUED\r\n" {
		return nil
	}
	return []byte("-" + Refusal{Error: m.Error}.Of(command) + "\r\n")
}

// Length says how long a delay is, for a proof: "10s", or "at most 10s".
func (m Message) Length() string {
	if m.Until != nil {
		return "at most " + m.By.String()
	}
	return m.By.String()
}

// Wait waits until a delay is over or stop is closed. It reports whether Until ended it.
func (m Message) Wait(stop <-chan struct{}) (early bool) {
	select {
	case <-m.Until:
		return true
	case <-time.After(m.By):
	case <-stop:
	}
	return false
}

// Greets reports whether a command, in lower case, only sets up its connection, or discovers the servers.
func Greets(command string) bool {
	switch command {
	case "hello", "auth", "client", "select", "info", "sentinel", "cluster", "role", "readonly", "readwrite", "command":
		return true
	}
	return false
}

// readMessage returns the message of the arguments, with its defaults.
func readMessage(a Args) Message {
	m := Message{
		Do: a.Words["do"], Reply: a.Words["part"] == "reply", Published: a.Words["part"] == published,
		By: a.Durations["by"], Error: a.Words["error"], Call: int(a.Numbers["call"]), Open: a.Words["open"],
	}
	switch {
	case m.Do == HalfOpen:
		m.Open = cmp.Or(m.Open, AtRedis)
	case m.Do == Error && m.Call > 0:
		m.Error = cmp.Or(m.Error, dialect.NoPermError)
	case m.Do == Error:
		m.Error = cmp.Or(m.Error, dialect.ProxyError)
	}
	return m
}

func newMessage(a Args) (Fault, error) {
	m := readMessage(a)
	switch {
	case m.Do == Duplicate && m.Reply:
		return nil, &ParamError{Param: "part", Msg: "a reply cannot be duplicated: the connection would be out of step"}
	case m.Published && (m.Do == Duplicate || m.Do == Error):
		return nil, &ParamError{Param: "do", Msg: "a published message takes drop, reset, delay or half-open"}
	case m.Do == Delay && m.By <= 0:
		return nil, &ParamError{Param: "do", Msg: "a delay needs its length, as by: 10s"}
	case m.Call > 0 && m.Reply:
		return nil, &ParamError{Param: "part", Msg: "a call fails while the script runs, not in its reply"}
	case m.Call > 0 && m.Do == Error && m.Error != dialect.NoPermError:
		return nil, &ParamError{Param: "error", Msg: "only NOPERM can stop a script at any call"}
	case m.Reply && m.Do == Error && m.Error != dialect.ProxyError:
		return nil, &ParamError{Param: "error", Msg: "only a proxy's ERR can follow a command that was applied"}
	}
	return m, misplaced(messageParams, a)
}

func messageText(a Args) string {
	m, what := readMessage(a), "a command of {client}"
	if m.Reply {
		what = "a reply of {server} to {client}"
	} else if m.Published {
		what = "a published message to {client}"
	}
	switch {
	case m.Do == Reset:
		return "loses " + what + " and resets that connection"
	case m.Do == Delay:
		return "delays " + what + " by " + text.Duration(m.By)
	case m.Do == Duplicate:
		return "has Redis apply " + what + " twice"
	case m.Do == HalfOpen:
		return "loses " + what + " and leaves that connection " + m.Remains()
	case m.Call > 0:
		return "has an ACL deny call " + strconv.Itoa(m.Call) + " in a script of {client}"
	case m.Do == Error && m.Reply:
		return "replaces " + what + " with a proxy's error"
	case m.Do == Error:
		return "answers " + what + " with " + m.Error + " instead of applying it"
	case m.Published:
		return "loses " + what
	}
	return "loses " + what + " and all that follows on that connection"
}

// Remains says what is left of a half-open connection: "open only at Redis for 10 s".
func (m Message) Remains() string {
	where := map[string]string{AtRedis: "open only at Redis", AtClient: "open only at the client", AtBoth: "dead but open at both ends"}[m.Open]
	if m.By > 0 {
		return where + " for " + text.Duration(m.By)
	}
	return where
}

// patience is how long a client may wait for a lost reply: go-redis gives up after 5 s.
const patience = 6 * time.Second

// Lingers implements [Lingering].
func (m Message) Lingers() time.Duration {
	switch m.Do {
	case Delay:
		return m.By
	case Drop:
		return patience
	case HalfOpen:
		return min(cmp.Or(m.By, patience), patience)
	}
	return 0
}

// Inject makes a Message a [Fault].
func (m Message) Inject(w World, client string, fired func(string)) (func(), error) {
	return nil, w.Tamper(client, m, fired)
}

func (m Message) effects() []Effect {
	if m.Do == Duplicate {
		return []Effect{Blocks, Repeats}
	}
	return []Effect{Blocks}
}

func (m Message) brief() string {
	subject := "{client}'s {command}"
	switch {
	case m.Published:
		subject = "a published message for {client}"
	case m.Reply:
		subject = "the reply to " + subject
	}
	switch m.Do {
	case Delay:
		return subject + " is delayed"
	case Duplicate:
		return subject + " is sent twice"
	case Error:
		return subject + " fails with " + m.Error
	case Drop:
		return subject + " is lost and its connection stays dead, so errors are excused"
	}
	return subject + " is lost"
}
