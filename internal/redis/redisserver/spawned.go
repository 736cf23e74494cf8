package redisserver

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync/atomic"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/base/proc"
)

// spawned is a redis-server process in a temporary directory, with an optional replica.
type spawned struct {
	realServer // admin dials whichever process is the primary

	reaper  *proc.Reaper
	dir     string
	undir   func()       // tells the reaper that dir has been removed
	addr    atomic.Value // string: the primary's
	primary *node
	replica *node // nil if none was asked for
}

func openSpawned(ctx context.Context, o Options) (Server, error) {
	program, err := exec.LookPath(RedisServer)
	if err != nil {
		return nil, fmt.Errorf("%w: install it, or do without it: -redis miniredis", ErrServerMissing)
	}
	dir, err := os.MkdirTemp("", "simrun-redis-")
	if err == nil { // $TMPDIR may be relative
		dir, err = filepath.Abs(dir)
	}
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrServerStart, err)
	}
	s := &spawned{reaper: o.Reaper, dir: dir, undir: o.Reaper.Dir(dir)}
	s.primary = &node{program: program, dir: dir, reaper: o.Reaper}
	if err := s.primary.open(ctx); err != nil {
		_ = s.sweep() // the first error matters more
		return nil, err
	}
	s.version = s.primary.version
	s.addr.Store(s.primary.addr)
	s.admin = redis.NewClient(s.Options())
	return s, nil
}

func (s *spawned) Addr() string { return s.addr.Load().(string) }

// Options dial whichever process is the primary at the time.
func (s *spawned) Options() *redis.Options {
	return quiet(&redis.Options{Addr: s.Addr(), Dialer: func(ctx context.Context, network, _ string) (net.Conn, error) {
		return (&net.Dialer{Timeout: adminTimeout}).DialContext(ctx, network, s.Addr())
	}})
}

// Stop ends the process. If data is kept, saving and exiting are one step.
func (s *spawned) Stop(ctx context.Context, keepData bool) (proof string, err error) {
	if keepData {
		proof, err = s.primary.save(ctx)
		return proof + ", data kept", err
	}
	return s.primary.kill() + ", data lost", s.primary.forget()
}

// Start starts a new process in the directory of the one that ended.
func (s *spawned) Start(ctx context.Context) (proof string, err error) {
	if err := s.primary.start(ctx); err != nil {
		return "", err
	}
	return fmt.Sprintf("redis-server process %d answers", s.primary.child.Pid()), nil
}

// Replicate starts a second process that follows the first.
func (s *spawned) Replicate(ctx context.Context, lag time.Duration, link Linker) error {
	if s.replica != nil {
		return errReplicated
	}
	dir, err := os.MkdirTemp(s.dir, "replica-")
	if err != nil {
		return err
	}
	r := &node{program: s.primary.program, dir: dir, reaper: s.reaper}
	if err = r.open(ctx); err == nil {
		err = r.follow(ctx, s.primary, lag, link)
	}
	if err != nil {
		r.kill()
		return errors.Join(err, r.unlink())
	}
	s.replica = r
	return nil
}

func (s *spawned) ServeReplica(context.Context) (addr string, err error) {
	if s.replica == nil {
		return "", ErrNoReplica
	}
	return s.replica.addr, nil
}

// Promote kills the primary and makes the replica the primary.
func (s *spawned) Promote(ctx context.Context) (string, error) {
	r := s.replica
	if r == nil {
		return "", ErrNoReplica
	}
	before, err := ask(ctx, r.admin)
	if err != nil {
		return "", err
	}
	if before["master_link_status"] != "up" {
		return "", fmt.Errorf("%w: its link is %s", ErrNoReplica, before["master_link_status"])
	}
	sent, err := ask(ctx, s.primary.admin)
	if err != nil {
		return "", err
	}
	// The link goes first, or data on it would arrive while the primary dies.
	if err := r.unlink(); err != nil {
		return "", err
	}
	dead := s.primary.kill()
	if err := r.admin.ReplicaOf(ctx, "NO", "ONE").Err(); err != nil {
		return "", err
	}
	after, err := ask(ctx, r.admin)
	if err != nil {
		return "", err
	}
	if after["role"] != "master" {
		return "", fmt.Errorf("the replica's role is %q after its promotion", after["role"])
	}
	s.primary, s.replica = r, nil
	s.addr.Store(r.addr)
	return fmt.Sprintf("%s, at replication offset %s; its replica, process %d (%s), master_link_status:%s before, role:%s after, took its place at %s at offset %s",
		dead, sent["master_repl_offset"], r.child.Pid(), r.slow, before["master_link_status"], after["role"], r.addr, before["slave_repl_offset"]), nil
}

// Close kills the processes and removes their directory.
func (s *spawned) Close() error { return errors.Join(s.sweep(), s.admin.Close()) }

func (s *spawned) sweep() (err error) {
	if s.replica != nil {
		s.replica.kill()
		err = s.replica.unlink()
	}
	s.primary.kill()
	if err = errors.Join(err, os.RemoveAll(s.dir)); err == nil {
		s.undir()
	}
	return err
}

// Refuse brings the process into the state in which a Redis refuses writes.
func (s *spawned) Refuse(ctx context.Context, r chaos.Refusal) (end func(), proof string, err error) {
	n := s.primary
	begin, back := []any{"config", "set"}, []any{"config", "set"}
	switch r.Error {
	case "OOM":
		begin, back = append(begin, "maxmemory", "1"), append(back, "maxmemory", "0")
	case "MISCONF":
		if err := n.failToSave(ctx); err != nil {
			return nil, "", err
		}
		begin, back = append(begin, "save", "3600 1"), append(back, "save", "")
	case "READONLY":
		if s.replica != nil {
			return nil, "", fmt.Errorf("become a replica: %w", errReplicated)
		}
		begin, back = []any{"replicaof", "127.0.0.1", "1"}, []any{"replicaof", "no", "one"} // nobody listens there
	default:
		return nil, "", chaos.ErrUnsupported
	}
	end = func() {
		ctx, cancel := context.WithTimeout(context.Background(), adminTimeout)
		defer cancel()
		_ = n.admin.Do(ctx, back...).Err() // fails only if the process has ended, and the refusal with it
	}
	if err := n.admin.Do(ctx, begin...).Err(); err != nil {
		return nil, "", err
	}
	answer := n.admin.Set(ctx, Root+"trial", "x", probeLife).Err()
	if !redis.HasErrorPrefix(answer, r.Error) {
		end()
		return nil, "", fmt.Errorf("after %s it answers SET with %v", fmt.Sprint(begin...), answer) //nolint:errorlint // the answer may be nil
	}
	return end, fmt.Sprintf("%s: redis-server answers SET with %.60s", strings.TrimSpace(fmt.Sprintln(begin...)), answer), nil
}
