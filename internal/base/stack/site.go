package stack

import (
	"cmp"
	"os"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
)

// Site is a goroutine's stack at one moment. It is cheap to take, and is read only for a finding.
type Site struct {
	*trace
	in      Interpreter // may be nil
	running bool        // it sends a request, and is not blocked
	costly  bool        // see IsCostly
}

// Interpreter is a lock whose source is no Go code.
type Interpreter interface {
	// Line is the line of [Site.Place] for a goroutine that runs the interpreter.
	Line(g Goroutine, command string) string
}

// Here returns the caller's site. in is nil unless the lock is an interpreter.
func Here(in Interpreter) *Site {
	var pcs counters
	n := runtime.Callers(2, pcs[:])
	if n > 2 && sendsForCreator(pcs[n-2]) { // the last frame is the runtime's
		if creator := creatorSite(); creator != nil {
			creator.costly = true
			return creator
		}
	}
	return &Site{trace: traceOf(&pcs, n), in: in, running: true}
}

// IsCostly reports whether it took a look at all goroutines to find the site.
func (s *Site) IsCostly() bool { return s.costly }

const withConn = "github.com/go-redis/redis/v8.(*baseClient).withConn"

// sendsForCreator reports whether a goroutine began in go-redis v8's function that sends one command while its
// caller waits for the context.
func sendsForCreator(entry uintptr) bool {
	return strings.HasPrefix(runtime.FuncForPC(entry-1).Name(), withConn+".")
}

// creatorSite returns where the goroutine stands that started the caller's, or nil if it has ended.
func creatorSite() *Site {
	if only := onlyCreator(); only != nil {
		return &Site{trace: only, running: true}
	}
	_, rest, _ := strings.Cut(string(debug.Stack()), " in goroutine ")
	id, _, _ := strings.Cut(rest, "\n")
	for block := range strings.SplitSeq(All(), "\n\n") {
		if idIn(block) == id {
			return &Site{trace: sharedTraceOf(Frames(block)), running: true}
		}
	}
	return nil
}

// onlyCreator returns the stack of the goroutines that wait for such a command, or nil if theirs differ. A profile
// does not say which goroutine is which, but it costs a fraction of a dump.
func onlyCreator() (only *trace) {
	records, _ := profile()
	for i := range records {
		var pcs counters
		t := traceOf(&pcs, copy(pcs[:], records[i].Stack()))
		if !slices.ContainsFunc(t.all(), func(f Frame) bool { return f.Func == withConn }) {
			continue
		}
		if only != nil && !slices.Equal(only.inLock(), t.inLock()) || len(t.inLock()) == 0 {
			return nil
		}
		only = t
	}
	return only
}

// Site returns where a goroutine of a dump stands. in is as for [Here].
func (g Goroutine) Site(in Interpreter) *Site { return &Site{trace: traceOfFrames(g.Frames), in: in} }

// ParseSite returns the site of frames in the format of a goroutine's stack, as an interpreter reports them.
func ParseSite(frames string) *Site { return &Site{trace: traceOfFrames(Frames(frames))} }

// ParseSender returns the site of a request from its [Site.Text], or nil if that is empty.
func ParseSender(text string) *Site {
	if text == "" {
		return nil
	}
	return &Site{trace: traceOfFrames(Frames(text)), running: true}
}

// ID returns the number of a goroutine of a dump.
func (g Goroutine) ID() string { return idIn(g.Text) }

// CurrentID returns the number that the caller's goroutine has in a dump.
func CurrentID() string {
	var header [32]byte
	return idIn(string(header[:runtime.Stack(header[:], false)]))
}

func idIn(dump string) string {
	id, _, _ := strings.Cut(strings.TrimPrefix(dump, "goroutine "), " ")
	return id
}

// clients are the Redis clients besides go-redis v9. A finding stands at the line that calls them.
var clients = []string{"github.com/go-redis/redis", "github.com/gomodule/redigo", "github.com/garyburd/redigo", "github.com/valkey-io/valkey-go"}

// InLock reports whether the frame belongs to a lock, and not to its Redis client.
func (f Frame) InLock() bool { return f.Owner() == Lock && !f.InRedisClient() }

// InRedisClient reports whether the frame belongs to a known Redis client.
func (f Frame) InRedisClient() bool {
	if f.within("github.com/redis/rueidis/rueidislock") || f.within("github.com/valkey-io/valkey-go/valkeylock") {
		return false
	}
	return f.Owner() == Redis || f.within("github.com/redis/rueidis") || slices.ContainsFunc(clients, f.within)
}

// wrappers are the names that a wrapper of a Redis client gives its functions.
var wrappers = strings.Fields("Del Do Eval EvalSha Expire Get GetSet PExpire Set SetEX SetEx SetNEX SetNX SetNx")

// forwards reports whether a function only passes its caller's command on.
func (f Frame) forwards() bool {
	return slices.Contains(wrappers, f.Func[strings.LastIndexByte(f.Func, '.')+1:])
}

// callsLease reports whether a function of package lock only calls a method of the lease that it is given.
func (f Frame) callsLease() bool {
	return f.Func == module+"/lock.Held" || f.Func == module+"/lock.Extend"
}

func (f Frame) inTest() bool { return strings.Contains(f.Place, "_test.go:") }

// InTest reports whether the site's line is in a Go test file. The site may be nil.
func (s *Site) InTest() bool { return Frame{Place: s.Place("").Line}.inTest() }

// Text returns the lock's frames in the format of a goroutine's stack. It is empty if the site is nil, or the
// lock is an [Interpreter].
func (s *Site) Text() string {
	if s == nil || s.in != nil {
		return ""
	}
	return s.text()
}

// Place returns the innermost line of the lock's code. It is empty if the site is nil or has no such line.
//
// command is what the goroutine was sending, or "". Each of unlike is the site of another kind of request,
// or nil. A function that several of those go through is a helper, so its caller gets the blame.
func (s *Site) Place(command string, unlike ...*Site) Place {
	if s == nil {
		return Place{}
	}
	if s.in != nil {
		return Place{Line: s.in.Line(Goroutine{Frames: s.all()}, command)}
	}
	frames := s.inLock()
	// A lock's own function is a better place than the test that calls it, or that sends its commands.
	if i := slices.IndexFunc(frames, func(f Frame) bool { return !f.inTest() && !f.callsLease() }); i > 0 && s.running {
		frames = frames[i:]
	}
	var called Library
	for len(frames) > 1 && frames[0].inTest() == frames[1].inTest() && (frames[0].forwards() || frames[0].isShared(unlike)) {
		called, frames = cmp.Or(frames[0].library(), called), frames[1:]
	}
	place := placeOf(frames)
	if place.Library = cmp.Or(place.Library, called); place.Library.Package != "" {
		place.Library.Func = entryInto(place.Library.Package, s.inLock())
	}
	return place
}

// isShared reports whether several of the sites pass one line of the frame's function. A handler has a line for
// each kind of request instead.
func (f Frame) isShared(sites []*Site) bool {
	through := map[string][]Frame{} // by line
	for _, s := range sites {
		if s == nil {
			continue
		}
		i := slices.IndexFunc(s.inLock(), f.sameFunction)
		if i < 0 {
			continue
		}
		line := s.inLock()[i].Place
		other, known := through[line]
		// In an interpreter, renewals may have the acquire's stack.
		if known && (!f.isForeign() || line == f.Place && !slices.Equal(other, s.all())) {
			return true
		}
		through[line] = s.all()
	}
	return false
}

// sameFunction reports whether two frames are in one function. In Python and Node, a function's name does
// not include its module.
func (f Frame) sameFunction(other Frame) bool {
	file, _ := SplitLine(f.Place)
	otherFile, _ := SplitLine(other.Place)
	return f.Func == other.Func && file == otherFile
}

// ForkFrom returns the outermost frame of the user's whose function the other site is in too, but at another line.
// For a release and an acquire, that is the line at which a handler releases.
func (s *Site) ForkFrom(other *Site) (fork Frame, found bool) {
	for _, f := range slices.Backward(s.inLock()) {
		sameLine := func(g Frame) bool { return g.Place == f.Place }
		if !f.inLibrary() && !slices.ContainsFunc(other.inLock(), sameLine) && slices.ContainsFunc(other.inLock(), f.sameFunction) {
			return f, true
		}
	}
	return Frame{}, false
}

// LineBeside returns the user's line at which the site leaves the path to another, or else its innermost one. For an
// exception and a release, that is the step which has skipped the release. Both may be nil.
func (s *Site) LineBeside(other *Site) string {
	if s.OwnLine() != "" && other.OwnLine() != "" {
		if fork, found := s.ForkFrom(other); found {
			return fork.shortPlace()
		}
	}
	return s.OwnLine()
}

// Functions lists the lock's functions through which the site has passed, each after its file. The site may be nil.
func (s *Site) Functions() (names []string) {
	if s == nil {
		return nil
	}
	for _, f := range s.inLock() {
		file, _ := SplitLine(f.Place)
		names = append(names, file+" "+f.Func)
	}
	return names
}

// Innermost returns the site's innermost frame in the function of f, or in one of its closures. A deferred call
// stands there, and not at the return.
func (s *Site) Innermost(f Frame) Frame {
	for _, inner := range s.inLock() {
		if strings.HasPrefix(inner.Func, f.Func+".") {
			return inner
		}
	}
	return f
}

// Short returns the frame in the format of a goroutine's stack, with the path that a finding has.
func (f Frame) Short() string { return f.Func + "\n\t" + f.shortPlace() + "\n" }

// IsInside reports whether the calling goroutine is in a call of the function f.
func IsInside(f any) bool {
	all := Here(nil).all()
	if len(all) >= len(counters{})-1 { // a site has only the inner frames
		all = Frames(string(debug.Stack()))
	}
	return Goroutine{Frames: all}.Calls(f)
}

// PlaceIn is [Site.Place] for the first goroutine of a dump that is in a lock's code.
func PlaceIn(dump string) Place {
	for block := range strings.SplitSeq(dump, "\n\n") {
		g := Goroutine{Frames: Frames(block)}
		if i := slices.IndexFunc(g.Frames, func(f Frame) bool { return f.Func == "panic" }); i >= 0 {
			g.Frames = g.Frames[i+1:] // deferred functions are not to blame
		}
		if place := g.Site(nil).Place(""); place.Line != "" {
			return place
		}
	}
	return Place{}
}

// shortPlace returns a frame's file and line as the go command prints them: relative to the working
// directory or to the module cache. simrun's own locks have their path in its module.
func (f Frame) shortPlace() string {
	full := f.fullPlace()
	place := filepath.ToSlash(full)
	if inCache := f.inModuleCache(); inCache != "" {
		return inCache
	}
	if pkg, own := strings.CutPrefix(f.Package(), module+"/"); own && f.within(module+"/lock") {
		return pkg + place[strings.LastIndexByte(place, '/'):]
	}
	if dir, err := os.Getwd(); err == nil {
		// An interpreter's packages may be installed anywhere, and are easier to find by their full path.
		if relative, err := filepath.Rel(dir, full); err == nil && (filepath.IsLocal(relative) || !f.isForeign()) {
			return filepath.ToSlash(relative)
		}
	}
	return place
}
