//go:build amd64 || arm64

package egress

import (
	"encoding/binary"
	"net/netip"
	"slices"
	"strings"

	"golang.org/x/sys/unix"
)

func endOf(address unix.Sockaddr, _ error) Address {
	switch a := address.(type) {
	case *unix.SockaddrInet4:
		return addressOf(netip.AddrFrom4(a.Addr), a.Port)
	case *unix.SockaddrInet6:
		return addressOf(netip.AddrFrom16(a.Addr), a.Port)
	case *unix.SockaddrUnix:
		return unixAddress(a.Name)
	}
	return Address{}
}

// parseAddress reads a struct sockaddr.
func parseAddress(raw []byte) Address {
	padded := append(slices.Clip(raw), make([]byte, unix.SizeofSockaddrInet6)...)
	switch port := int(binary.BigEndian.Uint16(padded[2:])); binary.NativeEndian.Uint16(padded) {
	case unix.AF_INET:
		return addressOf(netip.AddrFrom4([4]byte(padded[4:])), port)
	case unix.AF_INET6:
		return addressOf(netip.AddrFrom16([16]byte(padded[8:])), port)
	case unix.AF_UNIX:
		return unixAddress(strings.Replace(strings.TrimRight(string(padded[2:]), "\x00"), "\x00", "@", 1))
	}
	return Address{}
}

func socketOf(fd int) socket {
	s := socket{local: endOf(unix.Getsockname(fd)), peer: endOf(unix.Getpeername(fd)), isStream: !isDatagram(fd)}
	for _, other := range descriptors() {
		accepts, err := unix.GetsockoptInt(other, unix.SOL_SOCKET, unix.SO_ACCEPTCONN)
		if err == nil && (s.isStream && accepts == 1 || !s.isStream && isDatagram(other)) {
			s.listeners = append(s.listeners, endOf(unix.Getsockname(other)))
		}
	}
	return s
}

func isDatagram(fd int) bool {
	kind, err := unix.GetsockoptInt(fd, unix.SOL_SOCKET, unix.SO_TYPE)
	return err == nil && kind == unix.SOCK_DGRAM
}
