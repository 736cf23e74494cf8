package miniserver

import (
	"slices"
	"strconv"
	"strings"
)

// transaction holds the commands between MULTI and EXEC. Miniredis would abort it at
// a bad option; Redis applies the other commands.
type transaction struct {
	queue   []call
	aborted bool
}

// unqueued are the commands that run at once after MULTI.
var unqueued = []string{"exec", "discard", "multi", "watch", "quit", "reset"}

// abort notes that a command was rejected.
func (c *Client) abort(word string) {
	if word == "exec" {
		c.tx, c.watches = nil, nil
	} else if c.tx != nil {
		c.tx.aborted = true
	}
}

func (s *Server) multi(c *Client, _ call) reply {
	if c.tx != nil {
		return failure("ERR MULTI calls can not be nested")
	}
	c.tx = &transaction{}
	return okay
}

func (s *Server) exec(c *Client, _ call) reply {
	tx, watches := c.tx, c.watches
	if tx == nil {
		return failure("ERR EXEC without MULTI")
	}
	c.tx, c.watches = nil, nil
	if tx.aborted {
		return failure("EXECABORT Transaction discarded because of previous errors.")
	}
	s.noteAtomic(watches, tx.queue, nil)
	if slices.ContainsFunc(watches, func(w *watch) bool { return w.changed || s.touched(w) }) {
		return c.null(nullArray)
	}
	return array(tx.queue, func(q call) reply { return s.apply(c, q) })
}

func (s *Server) discard(c *Client, _ call) reply {
	if c.tx == nil {
		return failure("ERR DISCARD without MULTI")
	}
	c.tx, c.watches = nil, nil
	return okay
}

// watch is one key that a client watches.
type watch struct {
	db      int
	key     string
	ctx     any // miniredis's context that watches it
	changed bool
}

func (s *Server) watch(c *Client, q call) reply {
	if c.tx != nil {
		return failure("ERR WATCH inside MULTI is not allowed")
	}
	for _, key := range q.args {
		c.watches, s.watched = append(c.watches, s.newWatch(c.db, key)), true
	}
	return okay
}

func (s *Server) newWatch(db int, key string) *watch {
	w := &watch{db: db, key: key}
	s.store.in(&w.ctx, "SELECT", strconv.Itoa(db))
	s.store.in(&w.ctx, "WATCH", key)
	return w
}

func (s *Server) unwatch(c *Client, _ call) reply {
	c.watches = nil
	return okay
}

// touched reports whether miniredis has counted a change since the last call.
func (s *Server) touched(w *watch) bool {
	s.store.in(&w.ctx, "MULTI")
	touched := s.store.in(&w.ctx, "EXEC").isNull()
	s.store.in(&w.ctx, "WATCH", w.key)
	return touched
}

// mayDoNothing are commands that miniredis counts as a change even if they make none.
var mayDoNothing = []string{"lrem", "sadd", "srem", "zadd", "setbit"}

// observe returns a function that reports whether q, applied in between, has changed a watched key.
// It compares the values too, because miniredis overlooks removals such as HDEL and ZREM.
func (s *Server) observe(w *watch, q call) (changed func() bool) {
	look := func() (v value, exists bool) {
		db := s.Mini.DB(w.db)
		v, _ = read(db, w.key, s.now) // the value of an unsupported type stays empty
		return v, db.Exists(w.key)
	}
	before, existed := look()
	return func() bool {
		after, exists := look()
		rewritten := s.touched(w) && exists && !slices.Contains(mayDoNothing, q.Name)
		return rewritten || exists != existed || !after.equal(before)
	}
}

// writeWatched applies a write, and marks the watched keys that it changes.
func (s *Server) writeWatched(c *Client, q call) reply {
	var compare []func()
	for watcher := range s.clients {
		for _, w := range watcher.watches {
			if w.changed || !slices.Contains(q.args, w.key) && !strings.HasPrefix(q.Name, "flush") {
				continue
			}
			changed := s.observe(w, q)
			w.changed = s.touched(w)
			compare = append(compare, func() { w.changed = changed() || w.changed })
		}
	}
	r := s.dispatch(c, q)
	for _, f := range compare {
		f()
	}
	return r
}
