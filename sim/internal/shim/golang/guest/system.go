//go:build wasip1

package guest

import (
	"os"
	"runtime"
	"runtime/debug"
	"strconv"
	"strings"
	"syscall"
	"time"
	"unsafe"

	"github.com/lockchaos/simrun/internal/base/stack"
	"github.com/lockchaos/simrun/sim/internal/shim/wire"
)

// This file makes wasip1 look like a machine with Linux.

func variable(name string) string {
	value, _ := syscall.Getenv(name)
	return value
}

func getpid() int {
	pid, _ := strconv.Atoi(variable(wire.PIDVariable))
	return pid
}

// exit shows the host who ends the process. This package may not be initialized yet.
func exit(code int) {
	sentBy(0, string(debug.Stack()))
	syscall.Exit(code)
}

func sysctl(key string) (string, error) {
	if key == "kern.hostname" {
		return variable(wire.HostVariable), nil
	}
	return "", syscall.ENOSYS
}

// notify does nothing, because no signal ever comes. wasip1 would wait for one in a busy loop.
func notify(chan<- os.Signal, ...os.Signal) {}

// syscallError has the words of Linux, for which some locks look.
func syscallError(e *os.SyscallError) string {
	return strings.TrimPrefix(e.Syscall, "fd_") + ": " + strings.ToLower(e.Err.Error())
}

func openFile(path string, mode int, permissions uint32) (int, error) {
	if mode&(syscall.O_CREATE|syscall.O_TRUNC) != 0 && mode&syscall.O_APPEND == 0 {
		report(wire.OutFile, path)
	}
	return syscall.Open(path, mode, permissions)
}

func mkdir(path string, permissions uint32) error {
	report(wire.OutFile, path)
	return syscall.Mkdir(path, permissions)
}

//go:linkname timeSeconds time.(*Time).sec
func timeSeconds(*time.Time) int64

//go:wasmimport simrun isSkewed
func isSkewed() bool

//go:wasmimport simrun readWall
func readWall()

// seconds notes if the lock uses a wrong wall clock. time.Now reads both clocks, but package time asks for a
// time's seconds only where the monotonic one will not do.
func seconds(t *time.Time) int64 {
	if isFromNow(t) && ancestors != nil && isSkewed() && lockCallsTime() {
		readWall()
	}
	return timeSeconds(t)
}

// isFromNow reports whether a time has a reading of the monotonic clock.
func isFromNow(t *time.Time) bool { return *(*uint64)(unsafe.Pointer(t))>>63 == 1 }

// lockCallsTime reports whether the lock itself has called package time, and not its Redis client or package log.
func lockCallsTime() bool {
	var counters [8]uintptr
	frames := runtime.CallersFrames(counters[:runtime.Callers(3, counters[:])])
	for {
		f, more := frames.Next()
		if !more || !strings.HasPrefix(f.Function, "time.") {
			return stack.Frame{Func: f.Function, Place: f.File + ":0"}.InLock()
		}
	}
}
