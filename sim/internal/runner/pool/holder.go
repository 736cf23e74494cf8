package pool

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/lockchaos/simrun/internal/base/stack"
)

// A goroutine dump shows who waits for a mutex, but not who holds it. This file guesses the
// holder from the calls of the other goroutines.

// mutex is what a waiting goroutine reveals about its mutex.
type mutex struct {
	addresses []uint64    // the arguments of package sync: the mutex, or a value that contains it
	locker    stack.Frame // the call that locks it
}

func awaitedBy(g stack.Goroutine) (m mutex) {
	for _, f := range g.Frames {
		if !slices.Contains([]string{"sync", "internal/sync", "runtime", "internal/runtime/sync"}, f.Package()) {
			return mutex{m.addresses, f}
		}
		m.addresses = append(m.addresses, pointers(f)...)
	}
	return mutex{}
}

// clues suggest that a call holds a mutex. The strongest comes first.
var clues = []func(stack.Frame, mutex) bool{
	func(f stack.Frame, m mutex) bool { // the mutex is an argument, as in Once.Do
		return f.Package() == "sync" && slices.ContainsFunc(pointers(f), func(p uint64) bool { return slices.Contains(m.addresses, p) })
	},
	func(f stack.Frame, m mutex) bool { // the call has the same receiver as the locker
		a, b := pointers(f), pointers(m.locker)
		return f.Package() == m.locker.Package() && len(a) > 0 && len(b) > 0 && a[0] == b[0]
	},
	func(f stack.Frame, m mutex) bool { return f.Func != "" && family(f.Func) == family(m.locker.Func) },
	func(f stack.Frame, m mutex) bool { // the mutex lies near the start of the receiver
		args := pointers(f)
		inside := func(a uint64) bool { return a >= args[0] && a-args[0] < 512 }
		return len(args) > 0 && f.Package() == m.locker.Package() && slices.ContainsFunc(m.addresses, inside)
	},
}

// holders returns the goroutines that most likely block the waiters, and the holding call of
// the first. Their order does not depend on the runtime.
func holders(waiters, others []stack.Goroutine) (found []stack.Goroutine, call stack.Frame) {
	for _, clue := range clues {
		for _, g := range others {
			if holdingCall(g, waiters, clue) != nil {
				found = append(found, g)
			}
		}
		if len(found) > 0 {
			slices.SortFunc(found, func(a, b stack.Goroutine) int { return strings.Compare(stack.Scrub(a.Text), stack.Scrub(b.Text)) })
			return found, *holdingCall(found[0], waiters, clue)
		}
	}
	return nil, call
}

// holdingCall returns the innermost call of g that the clue ties to a waiter's mutex, or nil.
func holdingCall(g stack.Goroutine, waiters []stack.Goroutine, clue func(stack.Frame, mutex) bool) *stack.Frame {
	for _, w := range waiters {
		m := awaitedBy(w)
		i := slices.IndexFunc(g.Frames, func(f stack.Frame) bool {
			return !f.Created && f.Owner() != stack.Simrun && f.Owner() != stack.Bundled && clue(f, m)
		})
		// An inlined call shows no arguments, so only its family ties it to the mutex.
		for i > 0 && g.Frames[i-1].Args == "..." && family(g.Frames[i-1].Func) == family(g.Frames[i].Func) {
			i--
		}
		// The holder of a Once is the function that it calls.
		for i > 0 && g.Frames[i].Owner() == stack.Standard {
			i--
		}
		if i >= 0 {
			return &g.Frames[i]
		}
	}
	return nil
}

var pointerRE = regexp.MustCompile(`0x[0-9a-f]{6,}`)

// pointers returns the arguments of a call that look like addresses.
func pointers(f stack.Frame) (out []uint64) {
	for _, s := range pointerRE.FindAllString(f.Args, -1) {
		if p, err := strconv.ParseUint(s[2:], 16, 64); err == nil {
			out = append(out, p)
		}
	}
	return out
}

var closureRE = regexp.MustCompile(`(\.func\d+|\.\d+|\.gowrap\d+|-range\d+)+$`)

// family returns the receiver type of a method, or the function that encloses a closure.
func family(name string) string {
	name = closureRE.ReplaceAllString(name, "")
	if at := strings.LastIndex(name, ")."); at > 0 {
		return name[:at+1]
	}
	return name
}
