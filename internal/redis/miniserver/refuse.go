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
	call  int                // if not 0, only this call of a script fails
}

// Refuse makes the server refuse commands until end is called. It calls fired, unless
// that is nil, for the first refused command.
func (s *Server) Refuse(r dialect.Refusal, fired func(proof string)) (end func()) {
	own := &refusal{Refusal: r, fired: fired}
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

func (s *Server) mayRefuse(c *Client) bool {
	return len(s.refusals) > 0 || c.failing != nil || c.follows()
}

// refuse returns the error with which a request is refused, or "".
func (s *Server) refuse(c *Client, q dialect.Request) reply {
	if c.Exempt || !s.mayRefuse(c) {
		return ""
	}
	ofNode := s.refusals
	if c.atReplica() {
		ofNode = []*refusal{{Refusal: dialect.Refusal{Error: "READONLY"}}}
	}
	for _, r := range slices.Concat(ofNode, []*refusal{c.demoted, c.failing}) {
		if r == nil || r.call > 0 {
			continue
		}
		if text := s.dialect.Refuse(r.Refusal, q); text != "" {
			return r.hit(c, q.Name, text)
		}
	}
	return ""
}

// hit reports the first refused command, and returns the error.
func (r *refusal) hit(c *Client, what, text string) reply { return r.hitAs(r.Error, c, what, text) }

func (r *refusal) hitAs(code string, c *Client, what, text string) reply {
	c.refused = true
	if fired := r.fired; fired != nil {
		r.fired = nil
		proof := fmt.Sprintf("%s of client %s answered with %s and not applied", what, c.Name, code)
		c.after = append(c.after, func() { fired(proof) })
	}
	return failure("%s", text)
}

// WasRefused reports whether a fault has refused a part of the current command. A script may hide that error.
func (c *Client) WasRefused() bool { return c.refused }

// Fail is like [Client.Do], but answers with the error of that code if Redis could, and then calls
// fired. If call is not 0, an ACL denies that call of the command's script instead.
func (c *Client) Fail(name string, args []string, code string, call int, fired func(proof string)) {
	c.failing = &refusal{dialect.Refusal{Error: code}, fired, call}
	defer func() { c.failing = nil }()
	c.Do(name, args)
}

// denies returns the error of a script's latest call if [Client.Fail] aims at it, or "". An ACL
// cannot deny what it has allowed earlier in the script.
func (c *Client) denies() reply {
	n := len(c.calls)
	if c.failing == nil || c.failing.call != n {
		return ""
	}
	q := c.calls[n-1]
	same := func(o call) bool {
		return o.Name == q.Name && (len(o.args) == 0 || len(q.args) == 0 || o.args[0] == q.args[0])
	}
	if slices.ContainsFunc(c.calls[:n-1], same) {
		return ""
	}
	text := "ERR ACL failure in script: User default has no permissions to run the '" + q.Name + "' command"
	return c.failing.hit(c, fmt.Sprintf("call %d (%s) in a script", n, q.Name), text)
}

// Calls returns the names of the commands that the last command's script has called.
func (c *Client) Calls() (names []string) {
	for _, q := range c.calls {
		names = append(names, q.Name)
	}
	return names
}
