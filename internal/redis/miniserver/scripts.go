package miniserver

import (
	"cmp"
	"fmt"
	"runtime"
	"strings"

	"github.com/lockchaos/simrun/internal/base/dialect"
	"github.com/lockchaos/simrun/internal/base/limits"
	"github.com/lockchaos/simrun/internal/redis/luaeval"
)

// ForgetScripts forgets every loaded script, as SCRIPT FLUSH does.
func (s *Server) ForgetScripts() {
	s.mu.Lock()
	defer s.mu.Unlock()
	clear(s.scripts)
}

func (s *Server) script(_ *Client, q call) reply {
	switch q.Name {
	case "script|load":
		script, err := luaeval.Compile(q.args[1])
		if err != nil {
			return failure("ERR %v", err)
		}
		s.scripts[script.SHA] = script
		return bulk(script.SHA)
	case "script|exists":
		return array(q.args[1:], func(sha string) reply {
			if s.scripts[strings.ToLower(sha)] == nil {
				return integer(0)
			}
			return integer(1)
		})
	}
	if len(q.args) > 2 || len(q.args) == 2 && q.Option(q.args[1]) == "" {
		return failure("ERR SCRIPT FLUSH only support SYNC|ASYNC option")
	}
	clear(s.scripts)
	return okay
}

// find returns the script that an EVAL or EVALSHA names, or else an error.
func (s *Server) find(q call) (*luaeval.Script, reply) {
	if strings.HasPrefix(q.Name, "evalsha") {
		if s.dialect == dialect.Valkey {
			return s.scripts[strings.ToLower(q.args[0])], "-NOSCRIPT No matching script.\r\n"
		}
		return s.scripts[strings.ToLower(q.args[0])], "-NOSCRIPT No matching script. Please use EVAL.\r\n"
	}
	script, err := luaeval.Compile(q.args[0])
	if err != nil {
		return nil, failure("ERR %v", err)
	}
	return script, ""
}

func (s *Server) eval(c *Client, q call) reply {
	n, valid := parseInt(q.args[1])
	args := q.args[2:]
	switch {
	case !valid:
		return errInteger
	case n > int64(len(args)):
		return failure("ERR Number of keys can't be greater than number of args")
	case n < 0:
		return failure("ERR Number of keys can't be negative")
	}
	script, missing := s.find(q)
	if script == nil {
		return missing
	}
	s.scripts[script.SHA] = script
	readOnly := strings.HasSuffix(q.Name, "_ro")
	if readOnly && script.Declares && !script.NoWrites {
		return failure("ERR Can not execute a script with write flag using *_ro command.")
	}
	// A script speaks RESP2, and its SELECT ends with it.
	db, resp3 := c.db, c.resp3
	defer func() { c.db, c.resp3, c.inScript = db, resp3, false }()
	c.resp3, c.inScript = false, true
	if script.AsksACL && c.failing != nil && c.failing.call > 0 {
		c.failing = nil // an ACL does not deny what it has promised
	}
	defer func() { s.noteAtomic(nil, []call{q}, c.calls) }()
	host := &running{server: s, client: c, readOnly: readOnly || script.NoWrites, committed: script.Declares}
	return reply(script.Run(luaeval.Env{Host: host, Dialect: s.dialect, Random: &s.random, Keys: args[:n], Args: args[n:], Resp3: resp3}))
}

// running is the server as one script sees it.
type running struct {
	server    *Server
	client    *Client
	readOnly  bool
	committed bool // no refusal stops it any more: Redis never leaves a script half applied
	calls     int
}

func (r *running) Lack(what string) { r.server.Lack(what) }

func (r *running) Call(name string, args []string) string {
	s := r.server
	if r.calls++; r.calls > limits.ScriptCalls || s.harm.Load() != nil { // after harm, the lock is trying again
		s.SetHarm(Spin, fmt.Sprintf("a script of the lock called Redis more than %d times and was ended", limits.ScriptCalls))
		runtime.Goexit() // ends the connection; the script could catch an error
	}
	q := call{s.dialect.Lookup(name, args), args}
	if q.Command == nil {
		s.noteUnknown(name)
		return "-ERR Unknown Redis command called from script\r\n"
	}
	if s.InScript != nil {
		s.InScript(q.Name, args)
	}
	r.client.calls = append(r.client.calls, q)
	if rejected := cmp.Or(r.client.denies(), r.reject(q)); rejected != "" {
		return string(rejected)
	}
	r.committed = r.committed || q.Has(dialect.Write)
	if known := s.poll(r.client, q); known != "" {
		return string(known)
	}
	return string(s.apply(r.client, q))
}

func (r *running) reject(q call) reply {
	switch {
	case !q.Takes(len(q.args)):
		return failure("ERR Wrong number of args calling Redis command from script")
	case q.Has(dialect.NoScript):
		return failure("ERR This Redis command is not allowed from script")
	case r.readOnly && (q.Has(dialect.Write) || q.Name == "publish"):
		return failure("ERR Write commands are not allowed from read-only scripts.")
	case r.committed:
		return ""
	}
	return r.server.refuse(r.client, dialect.Request{Name: q.Name, Flags: q.Flags, InScript: true})
}
