//go:build wasip1

package guest

import (
	"maps"
	"net"
	"os"
	"os/signal"
	"runtime"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/lockchaos/simrun/sim/internal/shim/wire"
)

// replacements lists the functions to which package golang redirects others, so that the linker keeps them. Each has
// the parameters of its original, with the receiver first.
func replacements() []any {
	return []any{
		bootstrapRand, dialContext, exit, getpid, interfaceAddrTable, interfaceTable, lookupHost, lookupIPAddr,
		mkdir, newClient, notify, openFile, seconds, syscallError, sysctl, write,
	}
}

// checkHooks ends the first trial unless the redirections work. A version of Go may inline or bypass an original.
func checkHooks() {
	host, _ := os.Hostname()
	ips, _ := net.LookupIP(host)
	names, _ := net.LookupHost(host)
	interfaces, _ := net.Interfaces()
	addresses, _ := net.InterfaceAddrs()
	conn, _ := net.Dial("udp", "192.0.2.254:9")
	_, isDialed := conn.(datagrams)
	before := runtime.NumGoroutine()
	signal.Notify(make(chan os.Signal, 1), os.Interrupt)
	works := map[string]bool{
		"signals":        runtime.NumGoroutine() == before,
		"the host name":  host == variable(wire.HostVariable),
		"the process ID": os.Getpid() == getpid(),
		"lookups":        slices.ContainsFunc(ips, ownAddress().Equal) && slices.Contains(names, ownAddress().String()),
		"interfaces":     len(interfaces) == 1 && len(addresses) == 1,
		"dials":          isDialed,
		"errors":         strings.HasSuffix(dialError(os.NewSyscallError("connect", syscall.ECONNREFUSED)).Error(), "connection refused"),
		"the wall clock": isFromNow(new(time.Now())) && !isFromNow(new(time.Now().Round(0))),
		"labels":         byLabel[currentLabel()] != nil,
	}
	for _, hook := range slices.Sorted(maps.Keys(works)) {
		if !works[hook] {
			abandon("simrun's hook for " + hook + " does not work in " + runtime.Version())
		}
	}
}
