package egress

import (
	"context"
	"fmt"
	"net"
	"net/netip"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
)

// Address is one end of a socket. At most one field is set.
type Address struct {
	IP   netip.AddrPort
	Path string // of a Unix socket
}

func addressOf(ip netip.Addr, port int) Address {
	return Address{IP: netip.AddrPortFrom(ip.Unmap().WithZone(""), uint16(port))}
}

func unixAddress(name string) Address {
	if isUnnamed := name == "@"; isUnnamed {
		return Address{}
	}
	return Address{Path: name}
}

func (a Address) String() string {
	if a.IP.IsValid() {
		return a.IP.String()
	}
	return a.Path
}

// isServedBy reports whether a listener gets what is sent to an address of this machine.
func (a Address) isServedBy(listener Address) bool {
	return a == listener || listener.IP.Addr().IsUnspecified() && listener.IP.Port() == a.IP.Port()
}

// socket is a socket of this process at the moment of a write.
type socket struct {
	local, peer Address
	isStream    bool
	listeners   []Address // where this process receives, with the same kind of socket
}

// write describes the write. It reports false if that goes to no server, as a reply does.
func (s socket) write() (_ Write, isToServer bool) {
	peer := s.peer.IP.Addr()
	isOnThisMachine := peer == s.local.IP.Addr() || peer.IsLoopback() || peer.IsUnspecified()
	isReply := s.isStream && slices.ContainsFunc(s.listeners, s.local.isServedBy)
	w := Write{Server: s.peer, IsOwnServer: isOnThisMachine && slices.ContainsFunc(s.listeners, s.peer.isServedBy)}
	return w, s.peer != Address{} && !isReply
}

// CheckServer returns an error unless a text names a single server: HOST:PORT, or the path of a Unix socket.
func CheckServer(server string) error {
	if _, _, isHost := splitServer(server); !isHost && !isSocketPath(server) {
		return fmt.Errorf("%.100q is no single address; write HOST:PORT, such as localhost:5432, or the absolute path of a Unix socket", server)
	}
	return nil
}

func isSocketPath(server string) bool {
	return filepath.IsAbs(server) || strings.HasPrefix(server, "@")
}

func splitServer(server string) (host string, port int, ok bool) {
	host, digits, err := net.SplitHostPort(server)
	number, noPort := strconv.ParseUint(digits, 10, 16)
	return host, int(number), err == nil && noPort == nil && number > 0 && host != "" && !strings.ContainsAny(host, "*/@ ")
}

// Resolve returns the addresses of servers that pass [CheckServer]. A host that is not found has none.
func Resolve(servers []string) (all []Address) {
	for _, server := range servers {
		if isSocketPath(server) {
			all = append(all, unixAddress(server))
			continue
		}
		host, port, _ := splitServer(server)
		ips, _ := net.DefaultResolver.LookupNetIP(context.Background(), "ip", host) // the client's own lookup reports the error
		for _, ip := range ips {
			all = append(all, addressOf(ip, port))
		}
	}
	return all
}
