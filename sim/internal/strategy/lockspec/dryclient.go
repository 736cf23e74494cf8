package lockspec

import (
	"bufio"
	"fmt"
	"net"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/alicebob/miniredis/v2"
	"github.com/alicebob/miniredis/v2/proto"
)

// dryClient speaks RESP itself, because go-redis would pool its real timers and later use them in
// virtual time.
type dryClient struct {
	conn    net.Conn
	replies *bufio.Reader
	data    *miniredis.Miniredis
	before  func(line int) // is called before each step
}

// attempt is the course of one acquire, renewal or release.
type attempt struct {
	ok       bool
	failedAt int  // the line of the "fail" that ended it, or 0
	changed  bool // the data differs afterwards; expiries do not count
	steps    []exchange
}

type exchange struct {
	step
	reply string
}

func (a attempt) last() exchange { return a.steps[len(a.steps)-1] }

func (c dryClient) attempt(steps []step, v values) (a attempt, err error) {
	before := c.data.Dump()
	a.ok, err = follow(steps, func(s step) (bool, error) {
		if a.failedAt = 0; s.fails {
			a.failedAt = s.line
			return false, nil
		}
		reply, refused, err := c.send(s, v)
		a.steps = append(a.steps, exchange{s, reply})
		return !refused && s.want.accepts(reply, v), err
	})
	a.changed = c.data.Dump() != before
	return a, err
}

// do sends a command of the dry run itself. It does not change the data directly, because the server
// caches a polled key until a command changes it.
func (c dryClient) do(command ...string) {
	if proto.Write(c.conn, command) == nil {
		_, _ = proto.Read(c.replies) // the next step meets any error again
	}
}

// clear removes all keys.
func (c dryClient) clear() {
	for _, key := range c.data.Keys() {
		c.do("DEL", key)
	}
}

// stores reports whether a client's token is anywhere in Redis.
func (c dryClient) stores(v values) bool { return strings.Contains(c.data.Dump(), v.token) }

// contents returns the value, the fields with their values, or the members of a key.
func (c dryClient) contents(key string) []string {
	// All calls but the one for the key's type fail.
	value, _ := c.data.Get(key)
	fields, _ := c.data.HKeys(key)
	for _, field := range fields {
		fields = append(fields, c.data.HGet(key, field))
	}
	members, _ := c.data.Members(key)
	ranked, _ := c.data.ZMembers(key)
	return slices.Concat([]string{value}, fields, members, ranked)
}

// scriptPlace matches the parts of an error that name a script and its line.
var scriptPlace = regexp.MustCompile(`( script: \w+, on @)?user_script:(\d+)[:.] ?`)

// send runs one step. A script has refused if it returns an error of its own.
func (c dryClient) send(s step, v values) (reply string, refused bool, err error) {
	c.before(s.line)
	if err = proto.Write(c.conn, s.command(v)); err == nil {
		reply, err = proto.Read(c.replies)
	}
	if err != nil {
		return "", false, errorAt(s.line, endless)
	}
	if items, err := proto.ReadArray(reply); err == nil && reply != proto.NilList {
		if reply = proto.Nil; s.want.item < len(items) {
			reply = items[s.want.item]
		}
	}
	kind := reply[0]
	switch reply = strings.TrimSuffix(reply[1:], "\r\n"); {
	case kind == '-':
		place := scriptPlace.FindStringSubmatch(reply)
		if place == nil && s.script != "" {
			return reply, true, nil
		}
		if place != nil {
			n, _ := strconv.Atoi(place[2])
			s.line += max(n-1, 0)
		}
		return "", false, errorAt(s.line, "Redis answers: %.200s%s", scriptPlace.ReplaceAllString(reply, ""), s.suspect(reply))
	case reply == "-1" && (kind == '$' || kind == '*'):
		reply = null
	case kind == '$':
		_, reply, _ = strings.Cut(reply, "\r\n")
	case kind == '*':
		return "", false, errorAt(s.line, "this step replies with a list inside a list; use a script that returns plain values")
	}
	return reply, false, nil
}

const endless = "Redis does not answer this step; does a loop never end?"

// These match the names that people give to a token, and to a key or a time.
var (
	tokenName = regexp.MustCompile(`(?i:token|random|unique|[ug]uid|ident|owner|nonce|val(ue)?$|(^|[_-]|client|request|thread|lock)id$)|Id$`)
	otherName = regexp.MustCompile(`(?i)key|ttl|time|expir|lease|second|milli|now|duration`)
)

// suspect returns a remark on the likely cause of a failed step, or "".
func (s step) suspect(reply string) string {
	if strings.Contains(reply, "nonexistent global") {
		return "; a script has redis.call, KEYS, ARGV and the placeholders " + placeholders
	}
	for _, w := range s.words[1:] {
		named := tokenName.MatchString(w) || otherName.MatchString(w)
		if named && !placeholder.MatchString(w) && !strings.Contains(w, " ") {
			return fmt.Sprintf("; %.40s is sent as text, and the placeholders are %s", w, placeholders)
		}
	}
	if s.implicit {
		return `; ARGV is TOKEN and LEASE, unless you put the script under "script:" and list its "args:"`
	}
	return ""
}

// remedy says how to declare the reply that means success.
func (s step) remedy(reply string) string {
	if s.script == "" {
		return fmt.Sprintf(`end the line with "=> %.40s"`, reply)
	}
	return fmt.Sprintf(`put the script under "script:" with "success: %.40s"`, reply)
}
