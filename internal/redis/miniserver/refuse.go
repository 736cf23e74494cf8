package miniserver

import (
	"fmt"
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/base/dialect"
)

type refusal struct {
	dialect.Refusal
	fired func(proof string) // nil after the first refused command
}

// Refuse makes the server refuse commands until end is called. It calls fired, unless
// that is nil, for the first refused command.
func (s *Server) Refuse(r dialect.Refusal, fired func(proof string)) (end func()) {
	own := &refusal{r, fired}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.refusals = append(s.refusals, own)
	if r.Error == "READONLY" && r.AtWrites() {
		s.unblock()
	}
	return func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.refusals = slices.DeleteFunc(s.refusals, func(o *refusal) bool { return o == own })
	}
}

// request describes a client's command. A script that declares flags is judged by them.
func (s *Server) request(q call) dialect.Request {
	request := s.dialect.Request(strings.ToLower(q.Word), q.args)
	if !strings.HasPrefix(q.Name, "eval") {
		return request
	}
	if script, _ := s.find(q); script != nil && script.Declares && !script.NoWrites {
		request.Flags |= dialect.Write
		if !script.AllowOOM {
			request.Flags |= dialect.DenyOOM
		}
	}
	return request
}

// refuse returns the error with which a request is refused, or "".
func (s *Server) refuse(c *Client, q dialect.Request) reply {
	if c.Exempt {
		return ""
	}
	for _, r := range s.refusals {
		text := s.dialect.Refuse(r.Refusal, q)
		if text == "" {
			continue
		}
		if fired := r.fired; fired != nil {
			r.fired = nil
			proof := fmt.Sprintf("%s of client %s answered with %s and not applied", q.Name, c.Name, r.Error)
			c.after = append(c.after, func() { fired(proof) })
		}
		return failure("%s", text)
	}
	return ""
}
