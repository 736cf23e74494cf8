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
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/lockchaos/simrun/internal/base/proc"
)

// node is one redis-server process: a primary or a replica.
type node struct {
	program string
	dir     string // its working directory, with its data
	addr    string // where it listens
	reaper  *proc.Reaper

	child   *proc.Child
	admin   *redis.Client // of this process; closed when it ends
	version string

	link Link   // to its primary; nil for a primary
	slow string // the proof that the link is slow
}

const (
	attempts     = 5                // ports to try, because another process may take a free port
	startTimeout = 10 * time.Second // for a server to answer, or a replica to catch up
	pollInterval = 5 * time.Millisecond
)

// open starts the process on a free port of the loopback interface.
func (n *node) open(ctx context.Context) (err error) {
	for range attempts {
		l, listenErr := net.Listen("tcp", "127.0.0.1:0")
		if listenErr != nil {
			return fmt.Errorf("%w: %w", ErrServerStart, listenErr)
		}
		n.addr = l.Addr().String()
		_ = l.Close() // it has no connections
		if err = n.start(ctx); !errors.Is(err, ErrServerPort) {
			return err
		}
	}
	return err
}

// start starts the process at its address and waits until it answers.
func (n *node) start(ctx context.Context) error {
	port := strings.TrimPrefix(n.addr, "127.0.0.1:")
	c, err := proc.Start(context.Background(), exec.Command(n.program,
		"--port", port, "--bind", "127.0.0.1", "--dir", n.dir,
		"--save", "", "--appendonly", "no", "--daemonize", "no"), proc.Options{Reaper: n.reaper})
	if err != nil {
		return fmt.Errorf("%w: %s", ErrServerStart, oneLine(err))
	}
	n.child = c
	admin := dialOnce(*quiet(&redis.Options{Addr: n.addr}))
	n.admin = admin
	go func() { // stops the wait for an answer if another program has the port
		<-c.Done()
		_ = admin.Close() // its server has ended
	}()
	if err := n.awaitAnswer(ctx); err != nil {
		n.kill()
		return err
	}
	return nil
}

// awaitAnswer waits until the process answers.
func (n *node) awaitAnswer(ctx context.Context) error {
	var err error
	late := n.poll(ctx, func(ctx context.Context) bool {
		err = n.check(ctx)
		return err == nil || errors.Is(err, ErrServerOld)
	})
	switch {
	case late == nil:
		return err
	case n.child.Ended() == nil:
		return fmt.Errorf("%w: no answer: %s: %w", ErrServerStart, oneLine(err), late)
	case strings.Contains(n.child.Log().String(), "Address already in use"):
		return fmt.Errorf("%w: %s", ErrServerPort, n.addr)
	default:
		return fmt.Errorf("%w: %w", ErrServerStart, n.child.Exit())
	}
}

// poll waits until done returns true. It fails if the process ends or time is up.
func (n *node) poll(ctx context.Context, done func(context.Context) bool) error {
	ctx, cancel := context.WithTimeout(ctx, startTimeout)
	defer cancel()
	for !done(ctx) {
		select {
		case <-time.After(pollInterval):
		case <-n.child.Done():
			return n.child.Exit()
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	return nil
}

// check fails if the version is too old, or if another program has taken the port.
func (n *node) check(ctx context.Context) error {
	if err := checkListening(ctx, n.addr); err != nil {
		return err
	}
	got, err := n.admin.ConfigGet(ctx, "dir").Result()
	if err != nil {
		return err
	}
	theirs, err := os.Stat(got["dir"])
	if err != nil {
		return err
	}
	if ours, err := os.Stat(n.dir); err != nil || !os.SameFile(ours, theirs) {
		return errors.New("another server answers")
	}
	about, err := ask(ctx, n.admin)
	if err != nil {
		return err
	}
	n.version = about.product()
	return about.checkVersion(n.addr)
}

// kill kills the process if it has started, and reports how it ended.
func (n *node) kill() (proof string) {
	if n.child == nil {
		return ""
	}
	_, _ = n.child.Kill() // fails only if it has already ended
	return fmt.Sprintf("redis-server process %d: %s", n.child.Pid(), n.child.Exit().Status)
}

// save has the server write its data and exit, with no command in between.
func (n *node) save(ctx context.Context) (proof string, err error) {
	refused := n.admin.ShutdownSave(ctx).Err()
	select {
	case <-n.child.Done():
		return fmt.Sprintf("redis-server process %d: told to save and end: %s", n.child.Pid(), n.child.Exit().Status), nil
	case <-ctx.Done():
		return "", ctx.Err()
	case <-time.After(adminTimeout):
		return "", fmt.Errorf("it does not end when told to save and end: %s", fmt.Sprint(refused))
	}
}

// forget removes the data of a process that has ended.
func (n *node) forget() error { return os.RemoveAll(filepath.Join(n.dir, "dump.rdb")) }

// follow makes the process a replica, waits until it has caught up, and then slows its link.
func (n *node) follow(ctx context.Context, primary *node, lag time.Duration, link Linker) error {
	// With a diskless sync, a primary first waits for further replicas. Then it holds its writes
	// back until the replica's next acknowledgement, which can add a second to the lag.
	if err := primary.admin.ConfigSet(ctx, "repl-diskless-sync", "no").Err(); err != nil {
		return err
	}
	made, err := link(primary.addr)
	if err != nil {
		return err
	}
	n.link = made
	host, port, err := net.SplitHostPort(made.Addr())
	if err != nil {
		return err
	}
	if err := n.admin.ReplicaOf(ctx, host, port).Err(); err != nil {
		return err
	}
	status := ""
	if err := n.poll(ctx, func(ctx context.Context) bool {
		about, _ := ask(ctx, n.admin) // asked again after an error
		status = about["master_link_status"]
		return status == "up"
	}); err != nil {
		return fmt.Errorf("the replica does not catch up: %s: %w", status, err)
	}
	n.slow, err = made.Delay(lag)
	return err
}

// unlink removes the link, so that nothing more arrives from the primary.
func (n *node) unlink() error {
	if n.link == nil {
		return nil
	}
	defer func() { n.link = nil }()
	return n.link.Close()
}

// failToSave makes a background save fail. Redis remembers that, and can then answer MISCONF.
func (n *node) failToSave(ctx context.Context) (err error) {
	failed := func(ctx context.Context) bool {
		about, _ := ask(ctx, n.admin) // asked again after an error
		return about["rdb_last_bgsave_status"] == "err"
	}
	if failed(ctx) {
		return nil
	}
	// A directory in place of the dump makes the save fail. Redis has already loaded the old dump.
	data := filepath.Join(n.dir, "dump.rdb")
	if err := errors.Join(os.RemoveAll(data), os.Mkdir(data, 0o700)); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.Remove(data)) }()
	if err := n.admin.BgSave(ctx).Err(); err != nil {
		return err
	}
	return n.poll(ctx, failed)
}
