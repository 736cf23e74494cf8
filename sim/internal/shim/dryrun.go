package shim

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/lockchaos/simrun/internal/base/host"
	"github.com/lockchaos/simrun/internal/base/secret"
	"github.com/lockchaos/simrun/internal/base/text"
	"github.com/lockchaos/simrun/internal/base/topology"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/redis/miniserver"
	"github.com/lockchaos/simrun/sim/internal/shim/wire"
	"github.com/lockchaos/simrun/sim/internal/strategy"
)

// trial is the first use of a lock, in real time and on a healthy Redis. It stops a test that would
// only repeat one mistake in each run.
type trial struct {
	in       *interpreter
	d        *description
	server   *miniserver.Server
	ctx      context.Context // ends its processes
	warning  string
	commands atomic.Int64
	written  atomic.Bool // the lock has sent a command that may change data
	unserved atomic.Bool // the server has rejected a command, or lacks the replica that one waits for

	seedsCluster bool // see [miniserver.Options]
	askedInfo    atomic.Bool
	acquired     bool
	hosts        []*dryHost // of its processes
}

// dryRun completes a description. Its warning may be empty.
func dryRun(in *interpreter, d *description) (warning string, err error) {
	if in.log, err = os.CreateTemp(in.files.Temp, "simrun-interpreter-"); err != nil {
		return "", err
	}
	_ = os.Remove(in.log.Name()) // it stays readable
	undescribed := *d
	t := &trial{in: in, d: d}
	err = t.run()
	if !t.acquired && d.Denied == "" && t.askedInfo.Load() { // the probe decides in the same way what the runs say
		atSeed := &trial{in: in, d: &undescribed, seedsCluster: true}
		if errAtSeed := atSeed.run(); atSeed.acquired || undescribed.Denied != "" {
			*d = undescribed
			return atSeed.warning, errAtSeed
		}
	}
	return t.warning, err
}

func (t *trial) run() (err error) {
	if t.server, err = miniserver.New(); err != nil {
		return err
	}
	defer t.server.Disconnect()
	t.server.OnWrite = func(string, []string) { t.written.Store(true) }
	var cancel context.CancelFunc
	t.ctx, cancel = context.WithCancel(context.Background())
	defer cancel()

	if err := t.load(); err != nil {
		return err
	}
	holder, err := t.build()
	if err == nil {
		t.notePackages(holder) // the process may not survive its use
		err = t.use(holder)
	}
	if t.d.Denied = t.denied(); t.d.Denied != "" { // all else may follow from that
		t.warning = ""
		return nil
	}
	if _, lack := t.server.Harm(); lack == miniserver.NoSentinel && !t.written.Load() {
		return errors.New(lack)
	}
	return err
}

// denied returns why a process was kept from a real file, or "".
func (t *trial) denied() string {
	for _, h := range t.hosts {
		if reason := h.denied.Load(); reason != nil {
			return *reason
		}
	}
	return ""
}

// notePackages warns of the unsupported packages that a lock has loaded. Only Python and Node list theirs.
func (t *trial) notePackages(l *locker) {
	if language := t.in.language.name; language == history.Python || language == history.Node {
		got, _ := call(l, wire.Input{Method: "packages"}, time.Second) // the next call meets the same failure
		t.d.Options.warnings = append(t.d.Options.warnings, unsupportedWarnings(language, got.Packages)...)
		t.d.Sources = got.Sources
	}
}

// handle passes a command to the server.
func (t *trial) handle(c *miniserver.Client, name string, args []string) {
	if !history.Housekeeping(name) {
		t.commands.Add(1)
	}
	if name == "info" {
		t.askedInfo.Store(true)
	}
	if name == "waitaof" || name == "wait" && len(args) > 0 && args[0] != "0" {
		t.unserved.Store(true)
	}
	secret.NoteCommand(name, args)
	c.Do(name, args)
}

// trialConn is the server's end of a connection. It notes the errors that the lock's own commands get.
type trialConn struct {
	net.Conn
	trial       *trial
	answersLock atomic.Bool
}

func (c *trialConn) handle(client *miniserver.Client, name string, args []string) {
	c.answersLock.Store(!history.Housekeeping(name))
	c.trial.handle(client, name, args)
}

// errorReply also matches an error among the replies of a transaction.
var errorReply = regexp.MustCompile(`(?m)^-[A-Z]+`)

func (c *trialConn) Write(reply []byte) (int, error) {
	if code := errorReply.Find(reply); code != nil && string(code) != "-NOSCRIPT" && c.answersLock.Load() {
		c.trial.unserved.Store(true)
		if string(code) == "-CROSSSLOT" { // the runs find the line of that request
			c.trial.written.Store(true)
		}
	}
	return c.Conn.Write(reply)
}

// build starts a process and builds a lock in it.
func (t *trial) build() (*locker, error) {
	p, e, stop, err := t.start(t.in)
	if err != nil {
		return nil, err
	}
	defer stop()
	l, err := newLocker(p, e, t.d.Options)
	if errors.Is(err, errEnded) {
		return nil, neverReady(p)
	}
	if err != nil {
		return nil, explained(err, err.Error(), p)
	}
	return l, nil
}

// explained returns an error with a text. It adds the latest refusal if the failure is about a connection.
func explained(failure error, text string, p *process) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	if _, isNetwork := errors.AsType[networkError](failure); isNetwork && p.lastRefusal != nil {
		text += "; before that, " + p.lastRefusal.String()
	}
	return errors.New(text)
}

// use takes the free lock, lets a second client try it, and releases it.
func (t *trial) use(holder *locker) error {
	const enough = 2 * time.Second
	taken, err := t.acquire(holder, enough)
	if mistake := t.checkFirstAcquire(holder.process, taken, err); mistake != nil {
		return mistake
	}
	if t.raisesAgain(holder, taken, enough) {
		return explained(err, describe(err), holder.process)
	}
	if err != nil || taken.No {
		return nil
	}
	t.acquired = true
	t.dispense(taken)
	t.d.OwnClient = slices.Contains(taken.Methods, wire.OwnClient)

	began := time.Now()
	rival, err := t.build()
	if err != nil {
		return err
	}
	t.warning = loadingWarning(t.in.language, time.Since(began), rival.repeats)
	before := t.commands.Load()
	if _, err = t.acquire(rival, 20*time.Millisecond); isMistake(err) {
		return explained(err, describe(err), rival.process)
	}
	stoppedLocally := t.commands.Load() == before
	created := slices.DeleteFunc(slices.Clone(taken.files), isGone)

	released, err := call(holder, wire.Input{Method: "release", Lease: taken.Call}, enough)
	if isMistake(err) {
		return explained(err, describe(err), holder.process)
	}
	t.dispense(released)
	if i := slices.IndexFunc(created, isGone); i >= 0 && stoppedLocally {
		return guardError(created[i])
	}
	if files := slices.Concat(taken.files, released.files); len(files) > 0 {
		t.warning = sharedFile(files[0])
	}
	return nil
}

// checkFirstAcquire returns an error if the lock cannot work at all. One failure does not always show that:
// a lock that has written to Redis may lack a replica or a majority here.
func (t *trial) checkFirstAcquire(p *process, taken result, err error) error {
	p.mu.Lock()
	refused := p.lastRefusal
	p.mu.Unlock()
	usedRedis := t.written.Load() || t.d.Options.Quorum
	switch {
	case len(taken.files) > 0 && !usedRedis && (taken.No || taken.Error != ""): // an earlier test may have left it
		return guardError(taken.files[0])
	case isMistake(err), taken.Error != "" && !taken.No && !usedRedis:
		return explained(err, describe(err), p)
	case refused != nil && !usedRedis:
		return errors.New("the lock wrote nothing to the simulated Redis; " + refused.String())
	case taken.Null:
		return errors.New("the lock was free, but the adapter's function to take it returned no value; return true when it has the lock")
	}
	return nil
}

// raisesAgain reports whether the exception of the first acquire recurs on an empty Redis that does all that the lock
// asks. No client would then ever reach its work. A few exceptions may come from a slow start, or by chance.
func (t *trial) raisesAgain(l *locker, first result, wait time.Duration) bool {
	if first.Error == "" || t.unserved.Load() || t.d.Options.Quorum {
		return false
	}
	// A Go lock also returns an error if it refuses.
	if mayBeOrdinary := first.Network || l.process.isGo(); mayBeOrdinary && len(first.refusals) == 0 {
		return false
	}
	const tries = 20
	for range tries {
		t.server.Mini.FlushAll() // the lock may have left its key
		t.server.Note()
		again, _ := t.acquire(l, wait) // the result has the exception
		if again.Error == "" || again.Stack != first.Stack {
			return false
		}
	}
	return true
}

func (t *trial) acquire(l *locker, wait time.Duration) (result, error) {
	if !l.waits() {
		return call(l, wire.Input{Method: "try"}, wait)
	}
	return call(l, wire.Input{Method: "acquire", Time: l.inUnit(time.Minute)}, wait)
}

// dispense notes that a call has succeeded despite its refusals.
func (t *trial) dispense(r result) {
	for _, refused := range r.refusals {
		t.d.Dispensable = append(t.d.Dispensable, refused.id())
	}
}

// call calls a method, and leaves it running if it waits for too long.
func call(l *locker, in wire.Input, limit time.Duration) (result, error) {
	type outcome struct {
		result
		err error
	}
	done := make(chan outcome, 2)
	defer afterWaiting(limit, func() { done <- outcome{err: context.DeadlineExceeded} })()
	go func() {
		got, err := l.call(context.Background(), in)
		done <- outcome{got, err}
	}()
	first := <-done
	return first.result, first.err
}

// afterWaiting calls f when the interpreter has been idle for a time, so loading does not count.
func afterWaiting(limit time.Duration, f func()) (stop func()) {
	const tick = 5 * time.Millisecond
	ctx, stop := context.WithCancel(context.Background())
	go func() {
		for idle := time.Duration(0); ctx.Err() == nil; time.Sleep(tick) {
			if !Waiting() {
				idle += tick
			}
			if idle > limit {
				f()
				return
			}
		}
	}()
	return stop
}

// isMistake reports whether an error would recur in each run: a wrong name or type, a misuse of the
// adapter, or an operation that is not simulated.
func isMistake(err error) bool {
	_, isAbandoned := errors.AsType[host.AbandonedError](err)
	raised, _ := errors.AsType[foreignError](err)
	return isAbandoned || isSlip.MatchString(raised.text)
}

// isSlip matches the exceptions for a wrong name or type.
var isSlip = regexp.MustCompile(`^(Name|UnboundLocal|Attribute|Type|Import|ModuleNotFound|Reference|NoClassDefFound|NoSuchMethod)Error\b`)

// describe returns an error's text. An exception gets its line.
func describe(err error) string {
	raised, _ := errors.AsType[foreignError](err)
	return placed(err.Error(), raised.stack)
}

// loadingWarning says where a test's time will go, if each client takes long to start.
func loadingWarning(l language, each time.Duration, repeats string) string {
	slow := 500 * time.Millisecond
	if l.prepare != nil { // a JVM becomes much faster after its first clients
		slow *= 4
	}
	if each < slow {
		return ""
	}
	warning := fmt.Sprintf("each client takes %.1f s to load its code, and a whole test starts about 3,000 clients", each.Seconds())
	if !l.forks {
		return warning + "; " + l.load + " no more of the project than the lock needs"
	}
	return placed(warning+"; each repeats all that follows this line, so let the adapter import the project before it; "+
		"if the line is part of a framework's start-up, skip that start-up, and import only the lock's module", repeats)
}

func (t *trial) dial(ctx context.Context, _, address string) (net.Conn, error) {
	near, far := net.Pipe()
	o := miniserver.Options{Discovers: true, SeedsCluster: t.seedsCluster, Address: topology.Parse(address, nil), Group: topology.Group(ctx)}
	if o.Address.Kind == topology.Sentinel {
		sentinel, err := t.server.Sentinel()
		if err != nil {
			return nil, err
		}
		sentinel.Serve(far, o)
		return near, nil
	}
	if o.Address.IsNode() {
		t.server.EnsureReplica()
	}
	conn := &trialConn{Conn: far, trial: t}
	o.Handle = conn.handle
	t.server.Serve(conn, o)
	return near, nil
}

func (t *trial) env(h host.Process) strategy.Env {
	rdb := redis.NewClient(&redis.Options{Addr: topology.Address{}.String(), Dialer: t.dial})
	_ = rdb.Close() // only its dialer is used
	return strategy.Env{
		Host: h, Redis: rdb, Servers: []*redis.Client{rdb}, Replica: rdb, Key: "lock:item", Owner: "A",
		Lease: 30 * time.Second, Renew: 10 * time.Second, Now: time.Now, Jitter: func() float64 { return 0 },
	}
}

// withOutput adds the last line that an interpreter has printed to its error.
func withOutput(err error, log *os.File) error {
	const most = 1 << 20
	output, _ := io.ReadAll(io.NewSectionReader(log, 0, most)) // the error stands without it
	lines := strings.Split(strings.TrimSpace(string(output)), "\n")
	if last := lines[len(lines)-1]; last != "" {
		return fmt.Errorf("%w: %s", err, text.OneLine(last))
	}
	return err
}
