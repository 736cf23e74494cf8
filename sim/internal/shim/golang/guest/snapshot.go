//go:build wasip1

package guest

import (
	"bufio"
	"os"
	"runtime"
	"runtime/debug"
	"unsafe"

	"github.com/lockchaos/simrun/sim/internal/shim/wire"
)

// The linker puts all that never changes below these two symbols.

//go:linkname moduleData runtime.firstmoduledata
var moduleData byte

//go:linkname plainData runtime.noptrdata
var plainData byte

//go:linkname memorySize runtime.blocMax
var memorySize uintptr

//go:linkname currentThread runtime.getm
func currentThread() uintptr

//go:linkname seedThread runtime.mrandinit
func seedThread(thread uintptr)

//go:wasmimport simrun random
func random() uint64

// loaded lets the host copy the memory from an address on. The host then calls resume.
//
//go:wasmimport simrun loaded
func loaded(from uint32)

// emergencyHeap is the growth of the heap at which the runtime collects by itself.
const emergencyHeap = 64 << 20

// offerSnapshot ends the loading, and never returns. A collection reorders goroutines, and its time would depend on
// such things as the size of the environment. So the host decides when to collect.
func offerSnapshot() {
	runtime.KeepAlive(append(replacements(), resume))
	runtime.GC()
	debug.SetGCPercent(-1)
	debug.SetMemoryLimit(int64(memorySize) + emergencyHeap)
	loaded(uint32(min(uintptr(unsafe.Pointer(&moduleData)), uintptr(unsafe.Pointer(&plainData)))))
}

// resume continues a copy of the memory, in an instance whose memory has this size.
//
//go:wasmexport resume
func resume(size uint32) {
	memorySize = uintptr(size)
	reseed()
	go read(bufio.NewReader(os.NewFile(wire.Control, "control")))
	select {}
}

// reseed gives the run's seed to math/rand, to maps and to select.
func reseed() { seedThread(currentThread()) }

// bootstrapRand runs before the scheduler does.
//
//go:nosplit
func bootstrapRand() uint64 { return random() }
