package pool

import (
	"cmp"
	"fmt"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/lockchaos/simrun/internal/base/egress"
	"github.com/lockchaos/simrun/internal/base/realfiles"
	"github.com/lockchaos/simrun/internal/base/stack"
	"github.com/lockchaos/simrun/internal/base/topology"
	"github.com/lockchaos/simrun/internal/judge/check"
	"github.com/lockchaos/simrun/sim/internal/world/virtual"
)

// The bubble isolates neither the network nor the files. This file keeps a user's Go code from the real ones.

// ownTemp is the temporary folder that the parent has made for this child. The user's set-up may name another.
var ownTemp = os.TempDir()

// Any later change of these defaults would race with the goroutines of the user's TestMain.
func init() {
	if IsChild() {
		egress.RefuseInventedNames(net.DefaultResolver)
		if t, isPlain := http.DefaultTransport.(*http.Transport); isPlain { // see [keptAlive]
			t.DisableKeepAlives = true
		}
	}
}

// guard decides on each [egress.Write] of a child. A run that tries a forbidden one is unknown. A goroutine of the
// set-up may write for a run, so it waits instead. An error could make it end the process.
type guard struct {
	stop func(check.Finding) // ends the run
	warn func(string)

	mu            sync.Mutex
	servers       []egress.Address // that are allowed
	files         realfiles.Guard
	warned        []string
	waiting       []egress.Write // of the set-up's goroutines
	refused       []egress.Write // of a run
	isTearingDown bool
}

// start binds this process to the rule for files, and has the guard decide on each write. logs are those of the parent,
// whose set-up was the same. Other children may have added to them since this one opened them.
func (g *guard) start(exempt *os.File, files, logs []string) error {
	g.files.Allowed, logs = []string{ownTemp}, append(logs, egress.OpenLogs()...)
	for _, file := range files {
		if path, err := filepath.Abs(file); err == nil && file != "" { // without a working folder, the lock cannot reach it either
			g.files.Allowed = append(g.files.Allowed, path)
		}
	}
	for _, log := range logs {
		g.files.NoteLog(realfiles.Change{Action: realfiles.Append, Path: log})
	}
	egress.PrepareLookups()
	if err := egress.Start(exempt, logs, g.before); err != nil {
		return err
	}
	egress.ReopenReadOnly(func(path string) bool { return g.files.Refuses(realfiles.Change{Action: realfiles.Append, Path: path}) })
	return g.files.Confine()
}

// allowServers replaces those to which a run may send.
func (g *guard) allowServers(servers []string) {
	addresses := egress.Resolve(servers)
	g.mu.Lock()
	defer g.mu.Unlock()
	g.servers = addresses
}

func (g *guard) before(w egress.Write) {
	g.mu.Lock()
	isAllowed, isDecided := g.decide(w)
	g.mu.Unlock()
	if isDecided {
		w.Resume(isAllowed)
	}
}

func (g *guard) decide(w egress.Write) (isAllowed, isDecided bool) {
	const limits = "; no fault hits it, and it keeps its state from run to run"
	switch isFile := w.File.Path != ""; {
	case w.StartsProgram:
	case w.Server == egress.Address{} && (!isFile || !g.files.Refuses(w.File)):
		return true, true
	case isFile:
	case w.IsOwnServer: // each child has another port
		g.warnOnce("the test uses a real server that it has started" + limits)
		return true, true
	case slices.Contains(g.servers, w.Server):
		g.warnOnce("the test uses the real server at " + w.Server.String() + limits)
		return true, true
	case w.IsLookup():
		return true, true
	}
	switch writer := w.Writer(); {
	case g.isTearingDown: // it may have the work of many runs
		if writer.Bubble == "" {
			g.warnOnce("the teardown of a child was not allowed to " + effectOf(w) + inParentheses(lineOf(writer)) + "; " + remedyFor(w))
		}
		return false, true
	case writer.Bubble != "" || len(writer.Frames) == 0:
		if isRedisPort(w.Server) {
			g.warnOnce("a command for the real Redis at " + w.Server.String() + " was not sent")
		}
		g.refused = append(g.refused, w)
		g.stop(forbidden(w, "a run", lineBehind(writer)))
	case writer.OnlySimrun():
		return true, true
	default:
		g.waiting = append(g.waiting, w)
		g.warnOnce("a goroutine of the test's set-up waits while the runs last, because it would " + effectOf(w) + inParentheses(lineOf(writer)))
	}
	return false, false
}

func (g *guard) warnOnce(warning string) {
	if !slices.Contains(g.warned, warning) {
		g.warned = append(g.warned, warning)
		g.warn(warning)
	}
}

// suspect returns the finding for a run that waits for a goroutine of the set-up, or nil if the guard holds none.
func (g *guard) suspect() *check.Finding {
	g.mu.Lock()
	defer g.mu.Unlock()
	if len(g.waiting) == 0 {
		return nil
	}
	all := stack.Parse(stack.All())
	// Of several, the one that shares its code with a run is the likeliest.
	w := g.waiting[max(0, slices.IndexFunc(g.waiting, func(w egress.Write) bool { return lineOfCaller(w.Writer(), all) != "" }))]
	return new(forbidden(w, "a run waits for a goroutine of the set-up, which", lineBehind(w.Writer())))
}

// failWaiting lets the writes of the set-up's goroutines fail.
func (g *guard) failWaiting() {
	g.mu.Lock()
	waiting := g.waiting
	g.waiting = nil
	g.mu.Unlock()
	for _, w := range waiting {
		w.Resume(false)
	}
}

// beginTeardown lets each write fail that would wait. A refused run goes on too, because it may hold a mutex that the
// teardown needs.
func (g *guard) beginTeardown() {
	g.mu.Lock()
	g.isTearingDown, g.waiting = true, append(g.waiting, g.refused...)
	g.mu.Unlock()
	g.failWaiting()
}

// runsTest reports whether a goroutine runs TestMain or a test function.
func runsTest(g stack.Goroutine) bool {
	return slices.ContainsFunc(g.Frames, func(f stack.Frame) bool { return f.Func == "main.main" || f.Func == "testing.tRunner" })
}

func isRedisPort(a egress.Address) bool {
	port := int(a.IP.Port())
	return port == 6379 || topology.At(port, nil).Kind == topology.Sentinel
}

// forbidden returns the finding for a write. line may be empty.
func forbidden(w egress.Write, who, line string) check.Finding {
	if isRedisPort(w.Server) { // in processes, that address reaches the simulated Redis
		return check.Finding{Class: check.Unfit, Code: check.OwnConnections, Detail: virtual.OwnConnections}
	}
	return outsideBubble(who+" tries to "+effectOf(w)+inParentheses(line)+"; "+remedyFor(w), w.Writer())
}

func remedyFor(w egress.Write) string {
	switch {
	case w.StartsProgram:
		return "replace that step with a fake"
	case w.File.Path != "":
		return w.File.Remedy("Strategy.AllowFiles")
	case slices.ContainsFunc(w.Writer().Frames, stack.Frame.InRedisClient):
		return "use e.Redis, or the Addr and the Dialer of e.Redis.Options(), or list the address in Strategy.AllowServers"
	}
	return "replace that server with a fake, or list its address in Strategy.AllowServers"
}

// keptAlive returns the finding for a goroutine that serves an idle HTTP connection. It waits at a real socket, which
// stops virtual time, and no later run could use its channels.
func keptAlive(goroutines ...stack.Goroutine) (_ check.Finding, found bool) {
	servesConnection := func(f stack.Frame) bool {
		return strings.HasPrefix(f.Func, "net/http") && (strings.Contains(f.Func, "(*persistConn)") || strings.Contains(f.Func, "ClientConn)"))
	}
	i := slices.IndexFunc(goroutines, func(g stack.Goroutine) bool { return slices.ContainsFunc(g.Frames, servesConnection) })
	if i < 0 {
		return check.Finding{}, false
	}
	return outsideBubble("an HTTP client keeps a connection open, which stops virtual time; set DisableKeepAlives: true in its http.Transport", goroutines[i]), true
}

func outsideBubble(detail string, goroutines ...stack.Goroutine) check.Finding {
	f := blame(check.Unfit, detail, goroutines)
	f.Code = check.OutsideBubble
	return f
}

// unguarded returns the finding for a lock that must not run.
func unguarded(why error) check.Finding {
	return outsideBubble(fmt.Sprintf("nothing has run, because simrun cannot keep the lock from real servers and files here (%v); "+
		"if it uses none, set Strategy.Unguarded", why))
}

func effectOf(w egress.Write) string {
	switch {
	case w.StartsProgram:
		return "start a program"
	case w.File.Path != "":
		return w.File.Effect()
	}
	return "send to the real server at " + w.Server.String()
}

func inParentheses(line string) string {
	if line == "" {
		return ""
	}
	return " (" + line + ")"
}

// lineBehind returns the user's line that has caused a write, or "".
func lineBehind(writer stack.Goroutine) string {
	return cmp.Or(writer.Site(nil).OwnLine(), lineOfCaller(writer, stack.Parse(stack.All())), lineOf(writer))
}

// lineOfCaller returns the user's line at which a run is in the package that has started the writer, or "". A
// client such as that of net/http writes in another goroutine than its caller's.
func lineOfCaller(writer stack.Goroutine, all []stack.Goroutine) string {
	var lines []string
	inClient := func(f stack.Frame) bool {
		return !f.Created && strings.HasPrefix(writer.Creator().Package()+"/", f.Package()+"/")
	}
	for _, g := range all {
		if line := g.Site(nil).OwnLine(); g.Bubble != "" && line != "" && slices.ContainsFunc(g.Frames, inClient) {
			lines = append(lines, line)
		}
	}
	if len(lines) == 0 {
		return ""
	}
	return slices.Min(lines)
}
