package stack

import (
	"fmt"
	"runtime"
	"slices"
	"sync"
)

// counters are the program counters of a stack, and then zeros. A client library has about 20 frames.
type counters [48]uintptr

// A trace reads the frames of a stack once. A lock sends thousands of commands from the same few stacks.
type trace struct {
	all, inLock func() []Frame // the innermost first; callers must not change them
	own         func() []Frame // the first of inLock that is the user's, or none
	inLibrary   func() bool
	text        func() string // of inLock
}

var traces = struct {
	sync.Mutex
	byCounters map[counters]*trace
	byFrames   map[string]*trace
}{byCounters: map[counters]*trace{}, byFrames: map[string]*trace{}}

// traceOf returns the trace of the first n counters.
func traceOf(pcs *counters, n int) *trace {
	traces.Lock()
	defer traces.Unlock()
	t := traces.byCounters[*pcs]
	if t == nil {
		own := slices.Clone(pcs[:n])
		t = newTrace(func() []Frame { return resolve(own) })
		traces.byCounters[*pcs] = t
	}
	return t
}

// traceOfFrames returns the trace of frames that are known already.
func traceOfFrames(frames []Frame) *trace { return newTrace(func() []Frame { return frames }) }

// sharedTraceOf is traceOfFrames for a stack that recurs. Equal frames get one trace, by which [Ancestors] knows them.
func sharedTraceOf(frames []Frame) *trace {
	for i := range frames {
		frames[i].Args = "" // their addresses would make each stack a new one
	}
	key := fmt.Sprint(frames)
	traces.Lock()
	defer traces.Unlock()
	if traces.byFrames[key] == nil {
		traces.byFrames[key] = traceOfFrames(frames)
	}
	return traces.byFrames[key]
}

func newTrace(read func() []Frame) *trace {
	all := sync.OnceValue(read)
	inLock := sync.OnceValue(func() []Frame {
		return slices.DeleteFunc(slices.Clone(all()), func(f Frame) bool { return !f.InLock() })
	})
	inLibrary := sync.OnceValue(func() bool { return len(inLock()) > 0 && inLock()[0].library().Package != "" })
	text := sync.OnceValue(func() (text string) {
		for _, f := range inLock() {
			text += f.Func + "\n\t" + f.Place + "\n"
		}
		return text
	})
	own := sync.OnceValue(func() []Frame {
		if i := slices.IndexFunc(inLock(), Frame.IsUsers); i >= 0 {
			return inLock()[i : i+1]
		}
		return nil
	})
	return &trace{all, inLock, own, inLibrary, text}
}

func resolve(pcs []uintptr) (frames []Frame) {
	for callers, more := runtime.CallersFrames(pcs), len(pcs) > 0; more; {
		var f runtime.Frame
		f, more = callers.Next()
		frames = append(frames, Frame{Func: f.Function, Place: fmt.Sprint(f.File, ":", f.Line)})
	}
	return frames
}
