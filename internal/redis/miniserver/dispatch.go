package miniserver

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/lockchaos/simrun/internal/base/dialect"
)

// call is a command with its arguments.
type call struct {
	*dialect.Command
	args []string
}

// process applies a command atomically. It returns "" if miniredis must answer, and a waiter
// if the command blocks.
func (s *Server) process(c *Client, name string, args []string) (r reply, w *waiter) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.catchUp()
	if c.id == 0 {
		s.lastID++
		c.id = s.lastID
	}
	c.resp3, c.calls = c.Resp3(), c.calls[:0]
	if s.monitored != nil {
		if r = s.asSentinel(c, name, args); r != "" {
			return r, nil
		}
	}
	q := call{s.dialect.Lookup(name, args), args}
	if r = s.reject(c, name, q); r != "" {
		c.abort(name)
		return r, nil
	}
	switch {
	case c.tx != nil && !slices.Contains(unqueued, q.Name):
		c.tx.queue = append(c.tx.queue, q)
		return "+QUEUED\r\n", nil
	case q.Name == "auth": // any password will do, so that a project's settings need no change
		return "+OK\r\n", nil
	case q.Name == "hello" && c.mode() != "":
		return s.hello(c, q), nil
	case ofConnection(q.Name):
		if slices.ContainsFunc(args, func(a string) bool { return strings.HasPrefix(a, "__key") }) {
			s.Lack("keyspace notifications")
		}
		c.subscribe(q)
		return "", nil
	case len(c.channels) > 0 && !c.resp3:
		return "", nil
	}
	s.noteAtomic(nil, []call{q}, nil)
	s.now = s.clock.at(time.Now())
	if r = s.poll(c, q); r == "" {
		s.Mini.SetTime(s.now)
		r = s.apply(c, q)
	}
	s.wake()
	s.note()
	return s.block(c, q, r)
}

// reject returns the error of a command that is neither applied nor queued, or "".
func (s *Server) reject(c *Client, name string, q call) reply {
	switch {
	case q.Command == nil && s.dialect.Lookup(name, nil) != nil:
		return failure("ERR unknown subcommand '%.128s'. Try %s HELP.", q.args[0], strings.ToUpper(name))
	case name == "sentinel" && c.Discovers:
		s.lackTopology(NoSentinel)
		return unknownCommand(name, q.args)
	case q.Command == nil:
		s.noteUnknown(name)
		return unknownCommand(name, q.args)
	case !q.Takes(len(q.args)):
		return wrongArity(q)
	case c.tx != nil && q.Has(dialect.NoMulti):
		return failure("ERR Command not allowed inside a transaction")
	case c.inCluster():
		if r := s.route(c, q); r != "" {
			return r
		}
	}
	if !s.mayRefuse(c) {
		return ""
	}
	request := s.request(q)
	request.InMulti = c.tx != nil
	if c.tx != nil && q.Name == "exec" {
		for _, queued := range c.tx.queue {
			request.Include(s.request(queued))
		}
	}
	return s.refuse(c, request)
}

// apply runs a command that was accepted. It never waits.
func (s *Server) apply(c *Client, q call) reply {
	if !q.Has(dialect.Write) {
		return s.dispatch(c, q)
	}
	s.version.Add(1)
	if s.OnWrite != nil {
		s.OnWrite(q.Name, q.args)
	}
	if len(s.waiters) > 0 {
		s.written = append(s.written, q.args...)
	}
	if s.replica.Load() != nil && !slices.Contains(s.writers, c) {
		return s.writeReplicated(c, q)
	}
	return s.write(c, q)
}

func (s *Server) write(c *Client, q call) reply {
	if s.watched {
		return s.writeWatched(c, q)
	}
	return s.dispatch(c, q)
}

// writeReplicated applies a write, and notes the client as a writer if Redis would send the
// command to its replica. With few exceptions, those are the commands that WATCH notices.
func (s *Server) writeReplicated(c *Client, q call) reply {
	db := s.Mini.DB(c.db)
	var changes []func() bool
	for _, key := range q.args {
		if db.Exists(key) {
			changes = append(changes, s.observe(s.newWatch(c.db, key), q))
		} else {
			changes = append(changes, func() bool { return db.Exists(key) })
		}
	}
	r := s.write(c, q)
	if !r.failed() && (strings.HasPrefix(q.Name, "flush") || slices.ContainsFunc(changes, func(changed func() bool) bool { return changed() })) {
		s.writers = append(s.writers, c)
	}
	return r
}

func (s *Server) dispatch(c *Client, q call) reply {
	if own := handlers[q.Name]; own != nil {
		return own(s, c, q)
	}
	switch {
	case ofConnection(q.Name):
		return s.lacks(q.Word + " in a transaction")
	case q.Has(dialect.Blocking) && (s.store.has(q.Word) || q.Name == "blmpop"):
		return s.try(c, q)
	}
	return s.pass(c, q)
}

// pass lets miniredis apply a command.
func (s *Server) pass(c *Client, q call) reply {
	r := s.store.do(c, q.Word, q.args...)
	if r.failed() {
		s.noteRejected(q, r)
	} else if c.resp3 && q.Word[0] == 'Z' && (optionAt(q, "WITHSCORES") > 0 || strings.HasPrefix(q.Name, "zpop") && len(q.args) > 1) {
		return r.paired()
	}
	return r
}

type handler func(*Server, *Client, call) reply

// handlers apply the commands that miniredis lacks, or answers unlike Redis.
var handlers = map[string]handler{}

func init() {
	for names, h := range map[string]handler{
		"multi":   (*Server).multi,
		"exec":    (*Server).exec,
		"discard": (*Server).discard,
		"watch":   (*Server).watch,
		"unwatch": (*Server).unwatch,

		"eval evalsha eval_ro evalsha_ro":        (*Server).eval,
		"script|load script|exists script|flush": (*Server).script,

		"set":     (*Server).set,
		"delex":   (*Server).delex,
		"delifeq": (*Server).delifeq,
		"digest":  (*Server).digest,

		"getex": (*Server).getex,
		"httl":  (*Server).httl,
		"ttl":   (*Server).ttl,
		"expire pexpire expireat pexpireat setex psetex": (*Server).expire,
		"hexpire hpexpire hexpireat hpexpireat":          (*Server).expireFields,
		"hset hmset hdel hsetex":                         (*Server).replaceFields,

		"rpoplpush lmove": (*Server).move,
		"zinterstore zunionstore sinterstore sunionstore sdiffstore": (*Server).storeResult,

		"cluster|slots cluster|shards cluster|nodes cluster|myid cluster|keyslot cluster|info": (*Server).cluster,
		"asking readonly readwrite pubsub|shardnumsub":                                         (*Server).cluster,

		"command|getkeys": (*Server).getKeys,

		"role":    (*Server).role,
		"waitaof": (*Server).waitAOF,
		"publish": (*Server).publish,
		"select":  (*Server).selectDB,
		"info":    (*Server).info,
		"wait":    (*Server).wait,
		"client|id client|setinfo client|setname client|getname": (*Server).identify,
	} {
		for name := range strings.FieldsSeq(names) {
			handlers[name] = h
		}
	}
}

func unknownCommand(name string, args []string) reply {
	var quoted strings.Builder
	for _, a := range args {
		fmt.Fprintf(&quoted, "'%.128s' ", a)
	}
	return failure("ERR unknown command '%.128s', with args beginning with: %.256s", strings.ToUpper(name), &quoted)
}

func wrongArity(q call) reply {
	return failure("ERR wrong number of arguments for '%s' command", q.Name)
}
