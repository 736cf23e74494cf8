package golang

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"runtime"
	"strconv"
	"strings"

	"github.com/tetratelabs/wazero"
	"github.com/tetratelabs/wazero/api"
	"github.com/tetratelabs/wazero/experimental"
	"github.com/tetratelabs/wazero/experimental/sysfs"

	"github.com/lockchaos/simrun/sim/internal/shim/wire"
)

// The bounds of memory, in bytes.
const (
	// Memory is for a program with its processes.
	Memory = 1 << 30
	// MaxSnapshots is for all snapshots, which are on the heap.
	MaxSnapshots = 128 << 20

	maxMemory = 512 << 20 // of one process
	maxIdle   = 384 << 20 // of all instances that wait for their next process
	pageSize  = 64 << 10
)

// Test says how to reach the lock in a compiled test.
type Test struct {
	File  string   // has the result of [Build]
	Cache string   // a folder for its machine code
	Dir   string   // in which the test starts
	Args  []string // its flags
	Call  string   // see [wire.CallVariable]
}

// Program is a test in machine code. Only one goroutine at a time may use it and its processes.
type Program struct {
	test    Test
	cache   wazero.CompilationCache
	runtime wazero.Runtime
	code    wazero.CompiledModule

	running   *Process
	idle      []api.Module
	snapshots map[wire.Machine]*snapshot
	spun      string // why a process was ended as a busy loop, or ""
}

// Load compiles a test to machine code, unless the cache has that. Call it outside of a bubble.
func Load(ctx context.Context, t Test) (*Program, error) {
	binary, err := os.ReadFile(t.File)
	if err != nil {
		return nil, err
	}
	g := &Program{test: t, snapshots: map[wire.Machine]*snapshot{}}
	if g.cache, err = wazero.NewCompilationCacheWithDir(t.Cache); err != nil {
		return nil, err
	}
	config := wazero.NewRuntimeConfig().WithCompilationCache(g.cache).WithMemoryLimitPages(maxMemory / pageSize).WithDebugInfoEnabled(false)
	g.runtime = wazero.NewRuntimeWithConfig(ctx, config)
	if err = g.defineImports(ctx); err == nil {
		g.code, err = g.runtime.CompileModule(experimental.WithCompilationWorkers(ctx, runtime.GOMAXPROCS(0)), binary)
	}
	if err != nil {
		return nil, errors.Join(err, g.Close())
	}
	return g, nil
}

// Close frees the program. Its processes must have ended.
func (g *Program) Close() error {
	return errors.Join(g.runtime.Close(context.Background()), g.cache.Close(context.Background()))
}

// instantiate returns a new instance, which sees the real files and the environment of the test.
func (g *Program) instantiate(m wire.Machine, temp string) (api.Module, error) {
	volume := filepath.VolumeName(g.test.Dir)
	root := volume + string(filepath.Separator)
	config := wazero.NewModuleConfig().WithName("").WithStartFunctions().
		WithArgs(append([]string{"test"}, g.test.Args...)...).
		WithFSConfig(wazero.NewFSConfig().(sysfs.FSConfig).WithSysFSMount(guardedFS{sysfs.DirFS(root), root, g}, "/"))
	for _, entry := range os.Environ() {
		if name, value, _ := strings.Cut(entry, "="); isInherited(name) {
			config = config.WithEnv(name, value)
		}
	}
	config = config.WithEnv("PWD", filepath.ToSlash(g.test.Dir[len(volume):])).WithEnv(wire.CallVariable, g.test.Call).
		WithEnv(wire.HostVariable, m.Host).WithEnv(wire.AddressVariable, m.Address).WithEnv(wire.PIDVariable, strconv.Itoa(m.PID))
	// The memory profiler draws from the same generator as select, at moments that depend on the environment's size.
	config = config.WithEnv("GODEBUG", "memprofilerate=0")
	if temp != "" {
		config = config.WithEnv("TMPDIR", filepath.ToSlash(temp[len(filepath.VolumeName(temp)):]))
	}
	return g.runtime.InstantiateModule(withAllocator(context.Background()), g.code, config)
}

// isInherited reports whether a process gets a variable. Those that tune Go's runtime would change its histories.
func isInherited(name string) bool {
	switch name {
	case "", "GOGC", "GOMEMLIMIT", "GOMAXPROCS", "GODEBUG", "GOTRACEBACK":
		return false
	}
	return true
}
