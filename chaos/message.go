package chaos

import (
	"time"

	"github.com/lockchaos/simrun/internal/base/text"
)

// messageSpec hits the client's next message. With "on: command" it hits that command or its reply.
var messageSpec = Spec{
	Name:    "message",
	Doc:     "loses, delays or repeats one command of a client, or its reply",
	Effects: []Effect{Blocks},
	Target:  true,
	Network: true,
	Params: []Param{
		{Name: "do", Kind: KindWord, Required: true, OneOf: []string{Drop, Reset, Delay, Duplicate},
			Doc: "drop: it never arrives, nor does what follows on its connection; reset: it is lost and its connection is reset; " +
				"delay: it arrives later; duplicate: Redis applies it twice, and the client gets the second reply"},
		{Name: "part", Kind: KindWord, OneOf: []string{"request", "reply"},
			Doc: "request: the command, before Redis has applied it; reply: the answer, after that; request if absent"},
		{Name: "by", Kind: KindDuration, Doc: "how long a delay is"},
	},
	New:  newMessage,
	Text: messageText,
}

// What can happen to a message.
const (
	Drop      = "drop"
	Reset     = "reset"
	Delay     = "delay"
	Duplicate = "duplicate"
)

// Message is what happens to one message between a client and Redis.
type Message struct {
	Do    string        // [Drop], [Reset], [Delay] or [Duplicate]
	Reply bool          // hit the reply of an applied command, instead of the command
	By    time.Duration // how long a delay is
	// Until ends a delay early when it is closed. It may be nil.
	Until <-chan struct{}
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

// Greets reports whether a command, in lower case, only sets up its connection.
func Greets(command string) bool {
	return command == "hello" || command == "auth" || command == "client" || command == "select"
}

func newMessage(a Args) (Fault, error) {
	m := Message{Do: a.Words["do"], Reply: a.Words["part"] == "reply", By: a.Durations["by"]}
	switch {
	case m.Do == Duplicate && m.Reply:
		return nil, &ParamError{Param: "part", Msg: "a reply cannot be duplicated: the connection would be out of step"}
	case m.Do == Delay && m.By <= 0:
		return nil, &ParamError{Param: "do", Msg: "a delay needs its length, as by: 10s"}
	case m.Do != Delay && m.By != 0:
		return nil, &ParamError{Param: "by", Msg: "only a delay has a length"}
	}
	return m, nil
}

func messageText(a Args) string {
	what := "a command of {client}"
	if a.Words["part"] == "reply" {
		what = "a reply of Redis to {client}"
	}
	switch a.Words["do"] {
	case Reset:
		return "loses " + what + " and resets that connection"
	case Delay:
		return "delays " + what + " by " + text.Duration(a.Durations["by"])
	case Duplicate:
		return "has Redis apply " + what + " twice"
	}
	return "loses " + what + " and all that follows on that connection"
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
	}
	return 0
}

// Inject makes a Message a [Fault].
func (m Message) Inject(w World, client string, fired func(string)) (func(), error) {
	return nil, w.Tamper(client, m, fired)
}
