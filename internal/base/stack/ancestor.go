package stack

import (
	"slices"
	"strings"
)

// Ancestors completes the sites of a library's own goroutines with the user's call that waits for them. That takes a
// dump, so it looks once for each stack and call into the lock. It is not safe for concurrent use.
type Ancestors map[descendant]*Site

type descendant struct {
	trace *trace
	call  string
}

// Complete takes the site of the calling goroutine, and the name of the call that has started it.
func (known Ancestors) Complete(s *Site, call string) *Site {
	key := descendant{s.trace, call}
	if known[key] == nil {
		if known[key] = s; s.InLibrary() && len(s.own()) == 0 {
			known[key] = withAncestors(s)
		}
	}
	return known[key]
}

// withAncestors appends the frames of the goroutines that have started the caller's, while they are in a library too.
func withAncestors(s *Site) *Site {
	byID := map[string]string{}
	for block := range strings.SplitSeq(All(), "\n\n") {
		byID[idIn(block)] = block
	}
	for block := byID[CurrentID()]; len(s.own()) == 0; {
		block = byID[Goroutine{Text: block}.ParentID()]
		parent := &Site{trace: sharedTraceOf(Frames(block))}
		if !parent.InLibrary() { // it has ended, or moved on
			break
		}
		s = &Site{trace: sharedTraceOf(slices.Concat(s.all(), parent.all())), running: true}
	}
	return s
}

// ParentID returns the ID of the goroutine that has started g, or "".
func (g Goroutine) ParentID() string {
	_, rest, _ := strings.Cut(g.Text, " in goroutine ")
	id, _, _ := strings.Cut(rest, "\n")
	return id
}

// InOtherClient reports whether a Redis client other than go-redis v9 is running.
func (s *Site) InOtherClient() bool {
	return slices.ContainsFunc(s.all(), func(f Frame) bool { return f.Owner() == Lock && !f.InLock() })
}
