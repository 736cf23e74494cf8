package lockfile

import (
	"bufio"
	"net"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/alicebob/miniredis/v2/proto"

	"github.com/lockchaos/simrun/internal/base/limits"
	"github.com/lockchaos/simrun/internal/redis/miniserver"
)

// dryRun takes, renews and releases the lock on an empty Redis. It finds the mistakes that would
// make every scenario meaningless. Whether the lock is safe is for the scenarios to say.
func (s *spec) dryRun() error {
	server, err := miniserver.New()
	if err != nil {
		return err
	}
	conn, far := net.Pipe()
	server.Serve(far, miniserver.Options{})
	defer func() { _ = conn.Close() }()
	c := dryClient{conn, bufio.NewReader(conn)}
	holder, rival := values{"lock:item", "holder", 30 * time.Second}, values{"lock:item", "rival", 30 * time.Second}

	reply, err := c.run(s.acquire, holder, "acquire fails although the lock is free")
	if err != nil {
		return err
	}
	if n, _ := strconv.ParseInt(reply, 10, 64); s.fence && n < 1 {
		return errorAt(s.lines["fence"], "acquire replies %.40q, which is no fencing token; let it return a number above 0", reply)
	}
	if !server.Mini.Exists(holder.key) {
		return errorAt(s.lines["acquire"], "acquire does not create KEY; write KEY, in capitals and without a prefix, for the lock's key")
	}
	// The later rows only reach the scripts' other branches, so any reply will do.
	for _, try := range []struct {
		steps   []step
		as      values
		failure string
	}{
		{s.renew, holder, "renew fails for the holder"},
		{s.release, holder, "release fails for the holder"},
		{s.acquire, holder, ""}, {s.acquire, rival, ""}, {s.renew, rival, ""}, {s.release, rival, ""},
		{s.release, holder, ""}, {s.renew, holder, ""}, {s.release, holder, ""},
	} {
		if _, err := c.run(try.steps, try.as, try.failure); err != nil {
			return err
		}
	}
	return nil
}

// dryClient speaks RESP itself, because go-redis would pool its real timers and later use them in
// virtual time.
type dryClient struct {
	net.Conn
	replies *bufio.Reader
}

// scriptPlace matches the parts of an error that name a script and its line.
var scriptPlace = regexp.MustCompile(`( script: \w+, on @)?user_script:(\d+)[:.] ?`)

// run sends steps until one fails, and returns the last reply. A failed step is an error if
// failure describes it.
func (c dryClient) run(steps []step, v values, failure string) (reply string, err error) {
	for _, s := range steps {
		_ = c.SetDeadline(time.Now().Add(limits.Script))
		if err = proto.Write(c, s.command(v)); err == nil {
			reply, err = proto.Read(c.replies)
		}
		if err != nil {
			return "", errorAt(s.line, "Redis does not answer this step; does a loop never end?")
		}
		kind := reply[0]
		switch reply = strings.TrimSuffix(reply[1:], "\r\n"); {
		case kind == '-':
			place := scriptPlace.FindStringSubmatch(reply)
			if place == nil && s.script != "" && failure == "" {
				return reply, nil // the script refuses by redis.error_reply
			}
			if place != nil {
				n, _ := strconv.Atoi(place[2])
				s.line += max(n-1, 0)
			}
			return "", errorAt(s.line, "Redis answers: %.200s", scriptPlace.ReplaceAllString(reply, ""))
		case reply == "-1" && (kind == '$' || kind == '*'):
			reply = null
		case kind == '$':
			_, reply, _ = strings.Cut(reply, "\r\n")
		case kind == '*':
			return "", errorAt(s.line, "this step replies with a list; use a script that returns one value")
		}
		switch {
		case s.accepts(reply, v):
		case failure == "":
			return reply, nil
		case s.script == "":
			return "", errorAt(s.line, `%s: Redis replies %.40s; if that means success, end the line with "=> %.40[2]s" or "=> any"`, failure, reply)
		default:
			return "", errorAt(s.line, `%s: the script returns %.40s; return 1, or put it under "script:" with "success: %.40[2]s"`, failure, reply)
		}
	}
	return reply, nil
}
