//go:build amd64 || arm64

package egress

import (
	"net/netip"
	"os"
	"slices"
	"strconv"

	"golang.org/x/sys/unix"
)

// endpoint is one end of a socket.
type endpoint struct {
	ip   netip.AddrPort
	path string
}

func endpointOf(address unix.Sockaddr, _ error) endpoint {
	switch a := address.(type) {
	case *unix.SockaddrInet4:
		return endpoint{ip: netip.AddrPortFrom(netip.AddrFrom4(a.Addr), uint16(a.Port))}
	case *unix.SockaddrInet6:
		return endpoint{ip: netip.AddrPortFrom(netip.AddrFrom16(a.Addr).Unmap(), uint16(a.Port))}
	case *unix.SockaddrUnix:
		if isUnnamed := a.Name == "@"; !isUnnamed {
			return endpoint{path: a.Name}
		}
	}
	return endpoint{}
}

// isServedBy reports whether a listener accepts the connections to an endpoint of this machine.
func (e endpoint) isServedBy(listener endpoint) bool {
	return e == listener || listener.ip.Addr().IsUnspecified() && listener.ip.Port() == e.ip.Port()
}

// describe says where a socket leads, and whether this process is its client.
func describe(fd int) (w Write, isOfClient bool) {
	local, peer, own := endpointOf(unix.Getsockname(fd)), endpointOf(unix.Getpeername(fd)), listeners()
	if w.Address = peer.path; peer.ip.IsValid() {
		w.Address, w.port = peer.ip.String(), int(peer.ip.Port())
	}
	isOnThisMachine := local.ip.Addr() == peer.ip.Addr()
	w.IsOwnServer = isOnThisMachine && slices.ContainsFunc(own, peer.isServedBy)
	return w, w.Address != "" && !slices.ContainsFunc(own, local.isServedBy)
}

func isStream(fd int) bool {
	kind, err := unix.GetsockoptInt(fd, unix.SOL_SOCKET, unix.SO_TYPE)
	return err == nil && kind == unix.SOCK_STREAM
}

// listeners returns where this process listens.
func listeners() (all []endpoint) {
	for _, fd := range descriptors() {
		if listens, err := unix.GetsockoptInt(fd, unix.SOL_SOCKET, unix.SO_ACCEPTCONN); err == nil && listens == 1 {
			all = append(all, endpointOf(unix.Getsockname(fd)))
		}
	}
	return all
}

// writableFiles returns the descriptors that are open for writing and are no connections, such as that of a log.
func writableFiles() []int {
	return slices.DeleteFunc(descriptors(), func(fd int) bool {
		flags, err := unix.FcntlInt(uintptr(fd), unix.F_GETFL, 0)
		return err != nil || fd <= unix.Stderr || flags&unix.O_ACCMODE == unix.O_RDONLY || isStream(fd)
	})
}

func descriptors() (all []int) {
	entries, _ := os.ReadDir("/proc/self/fd") // without it, no server or file is exempt
	for _, entry := range entries {
		fd, _ := strconv.Atoi(entry.Name())
		all = append(all, fd)
	}
	return all
}
