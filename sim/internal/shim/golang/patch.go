package golang

import (
	"bytes"
	"fmt"
	"regexp"
	"runtime"
	"slices"
	"strings"
)

// The compiled test is patched, and not its source, because go build's -overlay reaches neither the module cache
// nor a toolchain in it.

const guest = "github.com/lockchaos/simrun/sim/internal/shim/golang/guest."

// redirections pairs each function with its replacement in package guest.
var redirections = []struct{ original, replacement string }{
	{"github.com/redis/go-redis/v9.NewClient", "newClient"},
	{"net.(*Dialer).DialContext", "dialContext"},
	{"net.(*Resolver).LookupHost", "lookupHost"},
	{"net.(*Resolver).lookupIPAddr", "lookupIPAddr"},
	{"net.(*netFD).Write", "write"},
	{"net.interfaceAddrTable", "interfaceAddrTable"},
	{"net.interfaceTable", "interfaceTable"},
	{"os.(*SyscallError).Error", "syscallError"},
	{"os/signal.Notify", "notify"},
	{"runtime.bootstrapRand", "bootstrapRand"},
	{"syscall.Exit", "exit"},
	{"syscall.Getpid", "getpid"},
	{"syscall.Mkdir", "mkdir"},
	{"syscall.Open", "openFile"},
	{"syscall.Sysctl", "sysctl"},
	{"time.(*Time).sec", "seconds"},
}

// Instructions. Those with an operand lack it.
const (
	block, loop, ifThen, end = "\x02\x40", "\x03\x40", "\x04\x40", "\x0b"
	call, drop               = "\x10", "\x1a"
	localGet                 = "\x20"
	globalGet, globalSet     = "\x23", "\x24"
	isZero                   = "\x45"
	add65536                 = "\x41\x80\x80\x04\x6a"
	// goCall ends each direct call in Go: it stores the return address, and enters the callee at its start.
	goCall = "\x37\x03\x00\x41\x00" + call
	// loadSP begins a function that uses Go's stack, and follows each call.
	loadSP = globalGet + "\x00\x21\x01"
)

// patch prepares a compiled test. standard lists the packages of the standard library.
func patch(file []byte, standard []string) ([]byte, error) {
	m, err := parseModule(file)
	if err != nil {
		return nil, err
	}
	for _, r := range redirections {
		if !m.redirect(r.original, guest+r.replacement) {
			return nil, fmt.Errorf("simrun's hook for %s is gone in %s", r.original, runtime.Version())
		}
	}
	if !m.yieldInLoops(standard) {
		return nil, fmt.Errorf("simrun's hook for loops is gone in %s", runtime.Version())
	}
	// A snapshot needs the globals in which Go keeps the stack pointer and the goroutine.
	m.section(exportSection).add("\x02sp\x03\x00")
	m.section(exportSection).add("\x01g\x03\x02")
	m.joinData()
	return m.encode(), nil
}

// joinData joins the segments of the initial memory. Go's linker writes up to 100,000 to leave out zeros, and each
// slows down every new instance.
func (m *module) joinData() {
	const atAddress, maxGap = "\x00\x41", 4096
	var starts []int
	var segments [][]byte
	data, next := reader(m.section(dataSection).content), -maxGap
	for data.number(); len(data) > 0; {
		if string(data.take(len(atAddress))) != atAddress {
			return
		}
		start, _, content := data.number(), data.take(len(end)), data.block()
		if start < next || start >= next+maxGap {
			starts, segments, next = append(starts, start), append(segments, nil), start
		}
		last := &segments[len(segments)-1]
		*last, next = append(append(*last, make([]byte, start-next)...), content...), start+len(content)
	}
	joined := number(len(segments))
	for i, content := range segments {
		joined = append(joined, slices.Concat([]byte(atAddress), signed(starts[i]), []byte(end), number(len(content)), content)...)
	}
	m.section(dataSection).content = joined
}

var notInNames = regexp.MustCompile(`[^\w.]`)

// linkedName spells a name as Go's linker does.
func linkedName(name string) string { return notInNames.ReplaceAllString(name, "_") }

// find returns a function and the operand that calls it, or nil.
func (m *module) find(name string) (f *function, operand string) {
	name = linkedName(name)
	i := slices.IndexFunc(m.functions, func(f function) bool { return f.name == name })
	if i < 0 {
		return nil, ""
	}
	return &m.functions[i], string(signed(len(m.imports) + i)) // as Go's linker writes it
}

// redirect lets the original jump to its replacement, which finds the arguments on Go's stack. If the replacement
// calls the original, the other direct calls are changed instead.
func (m *module) redirect(original, replacement string) (done bool) {
	from, fromIndex := m.find(original)
	to, toIndex := m.find(replacement)
	if from == nil || to == nil {
		return false
	}
	if !bytes.Contains(to.code, []byte(call+fromIndex+loadSP)) {
		from.code = []byte(localGet + "\x00" + call + toIndex + end)
		return true
	}
	old := []byte(goCall + fromIndex)
	for i := range m.functions {
		if f := &m.functions[i]; f != to && bytes.Contains(f.code, old) {
			f.code, done = bytes.ReplaceAll(f.code, old, []byte(goCall+toIndex)), true
		}
	}
	return done
}

// yieldInLoops lets each 65,536th jump outside the standard library call the host, which can then end a loop that
// never waits. All jumps of a Go function pass the head of its only loop. wazero's own check would double the
// cost of a command.
func (m *module) yieldInLoops(standard []string) (done bool) {
	yield := slices.Index(m.imports, "wasi_snapshot_preview1.sched_yield")
	if yield < 0 {
		return false
	}
	counter := string(number(m.section(globalSection).add("\x7f\x01\x41\x00" + end))) // a variable i32, which begins at 0
	check := globalGet + counter + add65536 + globalSet + counter +
		globalGet + counter + isZero + ifThen + call + string(number(yield)) + drop + end
	isStandard := map[string]bool{}
	for _, path := range standard {
		isStandard[linkedName(path)] = true
	}
	for i, f := range m.functions {
		pkg, _, hasPackage := strings.Cut(f.name, ".")
		rest := bytes.TrimPrefix(bytes.TrimPrefix(f.code, []byte(loadSP)), []byte(block))
		if rest, loops := bytes.CutPrefix(rest, []byte(loop)); loops && hasPackage && !isStandard[pkg] {
			m.functions[i].code, done = slices.Concat(f.code[:len(f.code)-len(rest)], []byte(check), rest), true
		}
	}
	return done
}
