package history

import (
	"bytes"
	"fmt"
	"math"
	"strconv"
)

// quickKeys are the eventKeys with their punctuation, in the order of [Event].
var quickKeys = func() (all [][]byte) {
	for _, key := range eventKeys {
		all = append(all, fmt.Appendf(nil, ",%q:", key))
		all[0][0] = '{'
	}
	return all
}()

// quick reads a typical event eight times faster than encoding/json. It reports false for a line with
// white space, escapes, negative numbers or non-ASCII characters.
func quick(line []byte, e *Event) bool {
	var seq, section, server, of, dial, token, firing int64
	for i, into := range [...]any{
		&seq, &e.At, (*string)(&e.Kind), &e.Client, &section, &e.Owner, &server,
		&e.Fence, &e.Value, &e.Version, &e.Dur, &e.Fault, &e.Detail, &e.Text,
		&e.Call, &e.Thread, &of, &e.Sent, &e.Answered, &e.Age,
		&dial, &token, &e.Reply, &firing, (*string)(&e.Faults), (*string)(&e.ReplyFaults), &e.Try,
		&e.Keys, &e.Result,
		&e.Ended, &e.Outcome, &e.Deadline, &e.Code,
	} {
		value, found := bytes.CutPrefix(line, quickKeys[i])
		if !found && i < 3 {
			return false
		} else if !found {
			continue
		}
		end := 0
		switch into := into.(type) {
		case *string:
			if end = 1 + bytes.IndexByte(value[min(1, len(value)):], '"'); end == 0 || value[0] != '"' || bytes.ContainsFunc(value[1:end], special) {
				return false
			}
			*into = string(value[1:end])
			end++
		case *int64:
			for end < len(value) && '0' <= value[end] && value[end] <= '9' {
				end++
			}
			n, err := strconv.ParseInt(string(value[:end]), 10, 64)
			if err != nil || value[0] == '0' && end > 1 {
				return false
			}
			*into = n
		}
		line = value[end:]
	}
	e.Seq, e.Section, e.Server, e.Of = int(seq), int(section), int(server), int(of)
	e.Dial, e.Token, e.Firing = int(dial), int(token), int(firing)
	return string(line) == "}" && max(seq, section, server, of, dial, token, firing) <= math.MaxInt
}

func special(r rune) bool { return r < ' ' || r > '~' || r == '\\' }
