package miniserver

import (
	"math"
	"slices"
	"strconv"
	"strings"
	"time"
)

// longest caps a TTL, which miniredis keeps in a Duration.
const longest = 200 * 365 * 24 * time.Hour

// expiry is a valid TTL or expiry time.
type expiry struct {
	life   time.Duration // from now
	amount string        // the argument, capped at longest
}

// parseExpiry reads the amount of an option or command such as PX or EXPIREAT. The prefix P
// means milliseconds, and the suffix AT counts from the epoch.
func (s *Server) parseExpiry(q call, word, amount string) (expiry, reply) {
	n, valid := parseInt(amount)
	if !valid {
		return expiry{}, errInteger
	}
	unit, from := int64(1000), s.now
	if word[0] == 'P' {
		unit = 1
	}
	if strings.HasSuffix(word, "AT") {
		from = time.Unix(0, 0)
	}
	sets := !strings.Contains(q.Name, "expire")
	if n > (math.MaxInt64-max(from.UnixMilli(), 0))/unit || n < math.MinInt64/unit || sets && n <= 0 {
		return expiry{}, failure("ERR invalid expire time in '%s' command", q.Name)
	}
	if cut := min(max(n, -1), longest.Milliseconds()/unit); cut != n {
		n, amount = cut, strconv.FormatInt(cut, 10)
	}
	return expiry{from.Add(time.Duration(n*unit) * time.Millisecond).Sub(s.now), amount}, ""
}

func (s *Server) expire(c *Client, q call) reply {
	e, problem := s.parseExpiry(q, q.Word, q.args[1])
	if problem != "" {
		return problem
	}
	if e.amount != q.args[1] {
		q.args = slices.Clone(q.args)
		q.args[1] = e.amount
	}
	return s.pass(c, q)
}

// ttl rounds to the nearest second; miniredis rounds down.
func (s *Server) ttl(c *Client, q call) reply {
	r := s.store.do(c, "PTTL", q.args...)
	if r.number() < 0 {
		return r
	}
	return integer((r.number() + 500) / 1000)
}

// httl rounds up.
func (s *Server) httl(c *Client, q call) reply {
	r := s.store.do(c, "HPTTL", q.args...)
	if r.failed() {
		return r
	}
	return array(strings.Fields(string(r))[1:], func(life string) reply {
		n, _ := parseInt(life[1:])
		return integer(min(n, (n+999)/1000))
	})
}

// getex is GET and PEXPIRE. Miniredis's GETEX keeps an expired key, and changes a key of the wrong type.
func (s *Server) getex(c *Client, q call) reply {
	key, options := q.args[0], q.args[1:]
	value := s.store.do(c, "GET", key)
	if len(options) == 0 {
		return value
	}
	word := q.Option(options[0])
	switch {
	case word == "" || len(options) > 2 || (word == "PERSIST") != (len(options) == 1):
		return errSyntax
	case value.failed() || value.isNull():
	case word == "PERSIST":
		s.store.do(c, word, key)
	default:
		e, problem := s.parseExpiry(q, word, options[1])
		if problem != "" {
			return problem
		}
		s.store.do(c, "PEXPIRE", key, strconv.FormatInt(e.life.Milliseconds(), 10))
	}
	return value
}

// expireFields applies HEXPIRE and its variants. Miniredis knows whole seconds only.
func (s *Server) expireFields(c *Client, q call) reply {
	key, when, list := q.args[0], "", q.args[2:]
	if word := q.Option(list[0]); word != "FIELDS" && word != "" {
		when, list = word, list[1:]
	}
	if r := s.pass(c, call{s.dialect.Lookup("hpttl", nil), append([]string{key}, list...)}); r.failed() {
		return r // the key's type or the list of fields is wrong
	}
	e, problem := s.parseExpiry(q, q.Word[1:], q.args[1])
	if problem != "" {
		return problem
	}
	if e.amount[0] == '-' {
		return failure("ERR invalid expire time, must be >= 0")
	}
	s.fieldsExpire.Store(true)
	db := s.Mini.DB(c.db)
	return array(list[2:], func(field string) reply {
		switch old := db.HTTL(key, field); {
		case s.store.do(c, "HEXISTS", key, field).number() == 0:
			return integer(-2)
		case when == "NX" && old != 0, when == "XX" && old == 0,
			when == "GT" && (old == 0 || e.life <= old), when == "LT" && old != 0 && e.life >= old:
			return integer(0)
		case e.life <= 0:
			s.persistField(c, key, field)
			s.store.do(c, "HDEL", key, field)
			return integer(2)
		}
		db.HSet(key, field, db.HGet(key, field)) // so that WATCH notices
		db.HExpire(key, field, e.life)
		return integer(1)
	})
}

// replaceFields drops the expiry of fields that are set or deleted, which miniredis keeps.
func (s *Server) replaceFields(c *Client, q call) reply {
	step := 2
	if q.Name == "hdel" {
		step = 1
	}
	if q.Name == "hsetex" {
		s.fieldsExpire.Store(true)
	} else if s.fieldsExpire.Load() && (len(q.args)-1)%step == 0 {
		for i := 1; i < len(q.args); i += step {
			s.persistField(c, q.args[0], q.args[i])
		}
	}
	return s.pass(c, q)
}

func (s *Server) persistField(c *Client, key, field string) {
	s.store.do(c, "HPERSIST", key, "FIELDS", "1", field)
}
