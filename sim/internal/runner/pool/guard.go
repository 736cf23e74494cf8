package pool

import (
	"cmp"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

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

// Any later change of the resolver would race with the goroutines of the user's TestMain.
func init() {
	if IsChild() {
		egress.RefuseInventedNames(net.DefaultResolver)
	}
}

// guard decides on each [egress.Write] of a child. A run that tries a forbidden one is unknown. A goroutine of the
// set-up may write for a run, so it waits instead. An error could make it end the process.
type guard struct {
	began time.Time           // of the test
	stop  func(check.Finding) // ends the run
	warn  func(string)

	mu            sync.Mutex
	servers       []egress.Address // that are allowed
	files         realfiles.Guard
	warned        []string
	waiting       []egress.Write   // of the set-up's goroutines
	refused       []egress.Address // to those goroutines, at any time
	isTearingDown bool
}

// allow replaces the settings with those of a strategy.
func (g *guard) allow(servers, files []string) {
	addresses, paths := egress.Resolve(servers), []string{ownTemp}
	for _, file := range files {
		if path, err := filepath.Abs(file); err == nil { // without a working folder, the lock cannot reach it either
			paths = append(paths, path)
		}
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	g.servers, g.files = addresses, realfiles.Guard{Began: g.began, Allowed: paths}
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
	case writer.Bubble != "" || len(writer.Frames) == 0:
		if isRedisPort(w.Server) {
			g.warnOnce("a command for the real Redis at " + w.Server.String() + " was not sent")
		}
		g.stop(forbidden(w, "a run", lineBehind(writer)))
	case writer.OnlySimrun(), storesHistory(writer): // a library writes the history, and a test may have called the child
		return true, true
	case g.isTearingDown: // a goroutine that has waited may still have the work of many runs
		return runsTest(writer) || !slices.Contains(g.refused, w.Server), true
	default:
		g.waiting, g.refused = append(g.waiting, w), append(g.refused, w.Server)
		g.warnOnce("a goroutine of the test's set-up waits while the runs last, because it would " + effectOf(w) + inParentheses(lineOf(writer)))
	}
	return false, false
}

func (g *guard) warnOnce(warning string) {
	if !slices.Contains(g.warned, warning) && !g.isTearingDown {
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

// beginTeardown lets the user's teardown do anything, apart from what the runs have left behind.
func (g *guard) beginTeardown() {
	g.mu.Lock()
	g.isTearingDown = true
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
	remedy := "replace that server with a fake, or list its address in Strategy.AllowServers"
	switch {
	case isRedisPort(w.Server): // in processes, that address reaches the simulated Redis
		return check.Finding{Class: check.Unfit, Code: check.OwnConnections, Detail: virtual.OwnConnections}
	case w.File.Path != "":
		return outsideBubble(w.File.Reason(line, "Strategy.AllowFiles"), w.Writer())
	case slices.ContainsFunc(w.Writer().Frames, stack.Frame.InRedisClient):
		remedy = "use e.Redis, or the Addr and the Dialer of e.Redis.Options(), or list the address in Strategy.AllowServers"
	}
	return outsideBubble(who+" tries to "+effectOf(w)+inParentheses(line)+"; "+remedy, w.Writer())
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
	if w.File.Path != "" {
		return fmt.Sprintf("%s the real file %q", w.File.Action, w.File.Path)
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
