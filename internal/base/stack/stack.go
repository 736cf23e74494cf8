// Package stack parses goroutine dumps and finds out whose code a frame belongs to.
package stack

import (
	"path/filepath"
	"reflect"
	"regexp"
	"runtime"
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/base/limits"
	"github.com/lockchaos/simrun/internal/base/secret"
)

// Goroutine is one goroutine of a dump.
type Goroutine struct {
	State   string  // what it does: "running", "sync.Mutex.Lock", ...
	Durable bool    // only another goroutine of its bubble can wake it
	Bubble  string  // number of its synctest bubble; empty outside of any
	Frames  []Frame // innermost first; the last may be the go statement that started it
	Text    string  // as in the dump
}

// Frame is one call of a goroutine.
type Frame struct {
	Func    string // with its package's path and without arguments
	Args    string // as in the dump
	Place   string // file:line
	Created bool   // Func started the goroutine
}

var headerRE = regexp.MustCompile(`^goroutine \d+(?: gp=\S+ m=\S+(?: mp=\S+)?)? \[([^\]]*)\]`)

// Parse lists the goroutines of a dump in order, and skips other text.
func Parse(dump string) []Goroutine {
	var out []Goroutine
	for block := range strings.SplitSeq(dump, "\n\n") {
		block = strings.TrimSpace(block)
		m := headerRE.FindStringSubmatch(block)
		if m == nil {
			continue
		}
		state, rest, _ := strings.Cut(m[1], ",")
		g := Goroutine{Frames: Frames(block), Text: block}
		g.State, g.Durable = strings.CutSuffix(state, " (durable)")
		_, g.Bubble, _ = strings.Cut(rest, "synctest bubble ")
		out = append(out, g)
	}
	return out
}

// Frames parses the frames of one goroutine, with or without its header line.
func Frames(goroutine string) []Frame {
	var out []Frame
	lines := strings.Split(goroutine, "\n")
	for i := 0; i+1 < len(lines); i++ {
		place, ok := strings.CutPrefix(lines[i+1], "\t")
		if !ok || strings.HasPrefix(lines[i], "\t") {
			continue
		}
		place, _, _ = strings.Cut(place, " +0x")
		f := Frame{Place: place}
		if f.Func, f.Created = strings.CutPrefix(lines[i], "created by "); f.Created {
			f.Func, _, _ = strings.Cut(f.Func, " in goroutine ")
		} else if at := strings.LastIndexByte(f.Func, '('); at > 0 && strings.HasSuffix(f.Func, ")") {
			f.Func, f.Args = f.Func[:at], f.Func[at+1:len(f.Func)-1]
		}
		out = append(out, f)
	}
	return out
}

// Culprit returns the frame to blame for a panic: the innermost frame outside the standard
// library that led to the first panic. If there is none, it returns the zero Frame.
func (g Goroutine) Culprit() Frame {
	frames := g.Frames
	for i, f := range frames {
		if f.Func == "panic" {
			frames = g.Frames[i+1:] // a deferred function may have panicked again
		}
	}
	for _, f := range frames {
		if f.Owner() != Standard {
			return f
		}
	}
	return Frame{}
}

// Creator returns the go statement that started the goroutine, or the zero Frame.
func (g Goroutine) Creator() Frame {
	if n := len(g.Frames); n > 0 && g.Frames[n-1].Created {
		return g.Frames[n-1]
	}
	return Frame{}
}

// Origin returns the outermost frame outside the standard library. That is the go statement, unless
// the standard library started the goroutine for its caller, as [time.AfterFunc] does. If all frames
// belong to the standard library, Origin returns the go statement.
func (g Goroutine) Origin() Frame {
	for _, f := range slices.Backward(g.Frames) {
		if f.Owner() != Standard {
			return f
		}
	}
	return g.Creator()
}

// Calls reports whether the goroutine is inside f, a function or a method value.
func (g Goroutine) Calls(f any) bool {
	name := strings.TrimSuffix(runtime.FuncForPC(reflect.ValueOf(f).Pointer()).Name(), "-fm")
	return slices.ContainsFunc(g.Frames, func(f Frame) bool { return !f.Created && f.Func == name })
}

// OnlySimrun reports whether the goroutine runs simrun's code, and is in no call of a lock, its
// adapter or its client library.
func (g Goroutine) OnlySimrun() bool {
	own := false
	for _, f := range g.Frames {
		owner := f.Owner()
		if owner == Lock || owner == Redis || f.within(module+"/sim/internal/strategy") || f.within(module+"/sim/adapter") {
			return false
		}
		own = own || owner != Standard
	}
	return own
}

// InRedis reports whether the frame belongs to the simulated Redis.
func (f Frame) InRedis() bool { return f.within(module+"/internal/redis") || f.within(miniredis) }

// Owner says whose code a frame is.
type Owner uint8

// The owners.
const (
	Lock     Owner = iota // a lock, or a library that it uses
	Standard              // the runtime and the standard library
	Simrun                // this module, except its locks
	Bundled               // miniredis, Toxiproxy and wazero
	Redis                 // go-redis
)

// module is the path of this module.
var module = strings.TrimSuffix(reflect.TypeFor[Frame]().PkgPath(), "/internal/base/stack")

// adapters is the folder of package simtest, as stacks spell it.
var adapters = func() string {
	_, file, _, _ := runtime.Caller(0)
	return strings.TrimSuffix(file, "internal/base/stack/stack.go") + "sim/simtest/"
}()

const miniredis = "github.com/alicebob/miniredis/v2"

// prefixes maps import paths to owners. The first match wins.
var prefixes = []struct {
	path  string
	owner Owner
}{
	{module + "/lock", Lock},
	{module + "/examples", Lock},
	{module + "/sim/internal/suites/hostile", Lock},
	{module + "/sim/internal/suites/kit", Lock},
	{module, Simrun},
	{miniredis, Bundled},
	{"github.com/tetratelabs/wazero", Bundled},
	{"github.com/Shopify/toxiproxy/v2", Bundled},
	{"github.com/redis/go-redis", Redis},
}

// Package returns the import path of the frame's package, or "" for a built-in function.
func (f Frame) Package() string {
	dir := f.Func[:strings.LastIndexByte(f.Func, '/')+1]
	pkg, _, ok := strings.Cut(f.Func[len(dir):], ".")
	if !ok {
		return ""
	}
	return dir + pkg
}

// Owner returns the owner of the frame's code. Code in a test file counts as the lock's.
func (f Frame) Owner() Owner {
	if f.isForeign() {
		return Lock
	}
	pkg := f.Package()
	isLinked := pkg == "time" || pkg == "sync" || strings.HasPrefix(pkg, "internal/") // package runtime has some of their functions
	if pkg == "" || f.standard(pkg+"/") || isLinked && f.standard("runtime/") {
		return Standard
	}
	if file, _, _ := strings.Cut(f.Place, ".go:"); strings.HasSuffix(file, "_test") {
		return Lock
	}
	if strings.HasPrefix(f.Place, adapters) { // a closure that is inlined gets the name of its caller's package
		return Simrun
	}
	for _, p := range prefixes {
		if f.within(p.path) {
			return p.owner
		}
	}
	return Lock
}

// foreignTypes are the extensions of source files that an interpreter runs.
var foreignTypes = []string{".py", ".js", ".mjs", ".cjs", ".ts", ".mts", ".cts", ".tsx", ".jsx", ".java", ".kt", ".groovy"}

// isForeign reports whether an interpreter runs the frame. Its stacks have only the lock's frames.
func (f Frame) isForeign() bool {
	file, _ := SplitLine(f.Place)
	return slices.Contains(foreignTypes, filepath.Ext(file))
}

// within reports whether the frame's package has this import path, or lies below it.
func (f Frame) within(path string) bool {
	rest, ok := strings.CutPrefix(f.Package(), path)
	return ok && (rest == "" || rest[0] == '/')
}

// All returns a dump of all goroutines, starting with the caller.
func All() string {
	for size := 1 << 16; ; size *= 2 {
		buf := make([]byte, size)
		if n := runtime.Stack(buf, true); n < size {
			return string(buf[:n])
		}
	}
}

var scrubbed = []struct {
	re   *regexp.Regexp
	with string
}{
	{regexp.MustCompile(`(?m)(goroutine|bubble) \d+`), "$1 N"},
	{regexp.MustCompile(`, \d+ minutes`), ""},
	{regexp.MustCompile(`(?m)^(goroutine N [^\]\n]*\]) \{.*\}:$`), "$1:"},
	{regexp.MustCompile(`(?m)^(\S.*)\([^()\n]*0x[^()\n]*\)$`), "$1(...)"},
	{regexp.MustCompile(`0x[0-9a-f]+`), "0x…"},
}

// Scrub removes goroutine numbers, labels, addresses and arguments from a dump, because they differ
// between runs of one seed. It masks secrets, and cuts the result to [limits.Stack].
func Scrub(dump string) string {
	// Bound the work. Scrubbing never shrinks a dump sixteenfold.
	long := len(dump) > 16*limits.Stack
	dump = secret.Mask(dump[:min(len(dump), 16*limits.Stack)])
	for _, s := range scrubbed {
		dump = s.re.ReplaceAllString(dump, s.with)
	}
	if long || len(dump) > limits.Stack {
		dump = strings.ToValidUTF8(dump[:min(len(dump), limits.Stack)], "") + "\n… cut"
	}
	return strings.TrimSpace(dump)
}
