package redisserver

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/history"
)

// external is a server that simrun did not start. Only the run's own keys may be changed.
type external struct {
	realServer
	opt   redis.Options
	runID string // changes when the server restarts; empty if it reports none

	evictedKeys string // the server's count before the run
}

func openExternal(ctx context.Context, spec string, o Options) (Server, error) {
	opt, err := parse(spec)
	if err != nil {
		return nil, err
	}
	s := &external{realServer: realServer{shared: o.Shared}, opt: *opt}
	if s.prefix = o.Prefix; s.prefix == "" {
		var random [6]byte
		rand.Read(random[:]) // never fails
		s.prefix = fmt.Sprintf("%s%x:", Root, random)
	}
	if err := s.examine(ctx); err != nil {
		return nil, err
	}
	s.admin = redis.NewClient(s.Options())
	return s, nil
}

// parse reads the address of a running server. Its errors never contain a
// password.
func parse(spec string) (*redis.Options, error) {
	const want = "not miniredis, redis-server, host:port or redis://:password@host:port"
	scheme, rest, isURL := strings.Cut(Redacted(spec), "://")
	if isURL {
		switch {
		case scheme == "rediss":
			return nil, fmt.Errorf("%w: TLS is not supported; use a port without TLS, or a tunnel such as stunnel: redis://:password@host:port", ErrSpec)
		case scheme != "redis":
			return nil, fmt.Errorf("%w: %s://%s: %s", ErrSpec, scheme, rest, want)
		case needsEscaping(spec):
			return nil, fmt.Errorf("%w: redis://%s: the password has a character that a URL reserves; percent-encode it: "+
				"%%23 for #, %%2F for /, %%3F for ?, %%25 for %%", ErrSpec, rest)
		}
		opt, err := redis.ParseURL(spec)
		if err != nil {
			return nil, fmt.Errorf("%w: redis://%s: %s", ErrSpec, rest, want)
		}
		if opt.Username == "default" { // the user that a bare password implies
			opt.Username = ""
		}
		if opt.Username != "" || opt.DB != 0 {
			return nil, fmt.Errorf("%w: redis://%s: workers get neither a user nor a database, so name neither: redis://:password@host:port",
				ErrSpec, rest)
		}
		return quiet(opt), nil
	}
	host, port, err := net.SplitHostPort(spec)
	if n, bad := strconv.Atoi(port); err != nil || bad != nil || n < 1 || n > 65535 || strings.Contains(host, "@") {
		return nil, fmt.Errorf("%w: %q: %s", ErrSpec, Redacted(spec), want)
	}
	if host == "" {
		host = "127.0.0.1"
	}
	return quiet(&redis.Options{Addr: net.JoinHostPort(host, port)}), nil
}

// needsEscaping reports whether the user or the password of a URL would be misread. After a "#", for
// example, the text before it counts as the host and the port.
func needsEscaping(spec string) bool {
	credentials := spec[:strings.LastIndex(spec, "@")+1]
	u, err := url.Parse(credentials + "host")
	return credentials != "" && (err != nil || u.Path != "" || u.RawQuery != "" || u.Fragment != "")
}

// Redacted returns a spec without its user and password.
func Redacted(spec string) string {
	at := strings.LastIndex(spec, "@")
	if at < 0 {
		return spec
	}
	scheme, _, isURL := strings.Cut(spec[:at], "://")
	if isURL && scheme != "" && strings.Trim(scheme, "abcdefghijklmnopqrstuvwxyz") == "" {
		return scheme + "://…" + spec[at:]
	}
	return "…" + spec[at:]
}

// examine returns an error if the server may not be used, and notes its version and run ID.
// It only reads, except for a final write and delete of one of the run's keys.
func (s *external) examine(ctx context.Context) error {
	addr := s.opt.Addr
	if err := checkListening(ctx, addr); err != nil {
		return explain(addr, err)
	}
	rdb := dialOnce(s.opt)
	defer func() { _ = rdb.Close() }()
	err := rdb.Ping(ctx).Err()
	if err == nil && s.opt.Password != "" {
		// go-redis ignores the error of a server that has no password; other
		// clients fail on it.
		err = rdb.Do(ctx, "auth", s.opt.Password).Err()
	}
	if err != nil {
		return explain(addr, err)
	}
	about, err := ask(ctx, rdb)
	if err != nil {
		return explain(addr, err)
	}
	if err := about.checkVersion(addr); err != nil {
		return err
	}
	s.version, s.runID, s.evictedKeys = about.product(), about["run_id"], about["evicted_keys"]
	if about["role"] == "slave" {
		return fmt.Errorf("%w: %s: it accepts no writes; its primary is %s:%s", ErrServerReplica, addr, about["master_host"], about["master_port"])
	}
	if !s.shared {
		if err := checkForeign(ctx, rdb, about); err != nil {
			return err
		}
	}
	return s.checkWrites(ctx, rdb)
}

// probeLife is how long the key of checkWrites lives if it cannot be deleted.
const probeLife = time.Second

// checkWrites fails if the server rejects writes, as a cluster without slots does, or if its ACL
// denies commands that locks need. Either would be blamed on the lock.
func (s *external) checkWrites(ctx context.Context, rdb *redis.Client) error {
	key := s.prefix + "trial"
	err := rdb.Set(ctx, key, "x", probeLife).Err()
	if err == nil {
		err = rdb.Del(ctx, key).Err()
	}
	if errors.As(err, new(redis.Error)) && !redis.HasErrorPrefix(err, "NOPERM") {
		return fmt.Errorf("%w: %s: %s", ErrServerWrites, s.opt.Addr, oneLine(err))
	} else if err != nil {
		return explain(s.opt.Addr, err)
	}
	const script = "return 1"
	for _, command := range [][]any{ // they change nothing, because the key does not exist
		{"eval", script, 1, key}, {"evalsha", redis.NewScript(script).Hash(), 1, key},
		{"get", key}, {"pttl", key}, {"pexpire", key, 1}, {"hdel", key, "x"}, {"zrem", key, "x"}, {"publish", key, "x"},
	} {
		if err := rdb.Do(ctx, command...).Err(); redis.HasErrorPrefix(err, "NOPERM") {
			return explain(s.opt.Addr, err)
		}
	}
	return nil
}

func (s *external) Addr() string            { return s.opt.Addr }
func (s *external) Options() *redis.Options { opt := s.opt; return &opt }

// Harm reports a restart or an eviction. A supervisor can restart a server so fast that no command of simrun fails.
func (s *external) Harm() (class, what string) {
	if s.runID == "" && s.evictedKeys == "" {
		return "", ""
	}
	ctx, cancel := context.WithTimeout(context.Background(), adminTimeout)
	defer cancel()
	switch about, err := ask(ctx, s.admin); {
	case err != nil:
		return history.ClassUnwatched, fmt.Sprintf("Redis at %s does not answer INFO after the run: %s", s.opt.Addr, oneLine(err))
	case about["run_id"] != s.runID:
		return history.ClassUnwatched, fmt.Sprintf("Redis at %s restarted during the run, or another server took its place; run again", s.opt.Addr)
	case about["evicted_keys"] != s.evictedKeys:
		return history.ClassUnwatched, fmt.Sprintf("Redis at %s evicted keys during the run, perhaps the lock's; use a server that has free memory", s.opt.Addr)
	}
	return "", ""
}

// unsupported is the error for a fault that would hit the server's other users.
func (s *external) unsupported() error {
	return fmt.Errorf("%s was not started by simrun: %w", s.opt.Addr, chaos.ErrUnsupported)
}

func (s *external) Stop(context.Context, bool) (string, error)   { return "", s.unsupported() }
func (s *external) Start(context.Context) (string, error)        { return "", s.unsupported() }
func (s *external) Promote(context.Context) (string, error)      { return "", s.unsupported() }
func (s *external) ServeReplica(context.Context) (string, error) { return "", s.unsupported() }
func (s *external) Replicate(context.Context, time.Duration, Linker) error {
	return s.unsupported()
}
func (s *external) Refuse(context.Context, chaos.Refusal) (func(), string, error) {
	return nil, "", s.unsupported()
}

// Close removes the run's keys. Only each command has a timeout, because a large database takes long to search.
func (s *external) Close() error {
	return errors.Join(remove(context.Background(), s.admin, s.prefix), s.admin.Close())
}
