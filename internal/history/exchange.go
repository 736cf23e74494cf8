package history

import (
	"strconv"
	"strings"
)

var resultWords = map[string]string{
	NilResult: "nil", EmptyResult: "empty", StatusResult: "OK", ZeroResult: "0",
	PositiveResult: "above 0", NegativeResult: "below 0", TokenResult: "its token", ValueResult: "a value",
}

// RequestText names a command or an [Undelivered] send with its key, as in `GET "status"`.
func (e *Event) RequestText() string {
	if e.KeyName == "" {
		return strings.ToUpper(e.Detail)
	}
	return strings.ToUpper(e.Detail) + " " + strconv.Quote(e.KeyName)
}

// ReplyText says what the sender of a command got, as in " → nil". It is empty if the history does not show that.
func (e *Event) ReplyText() string {
	switch {
	case e.Call != "" && e.Answered == 0:
		return " → no reply"
	case e.ErrorText != "":
		return " → " + strconv.Quote(e.ErrorText)
	case e.Reply == Error:
		return " → an error"
	case e.Result != "":
		return " → " + resultWords[e.Result]
	}
	return ""
}
