//go:build wasip1

package guest

import (
	"cmp"
	"context"
	"errors"
	"net"
	"os"
	"strconv"
	"strings"
	"syscall"
	"time"
	"unsafe"

	"github.com/lockchaos/simrun/sim/internal/shim/wire"
)

// open begins a connection, and returns its descriptor. A write fails with EAGAIN until it is established.
//
//go:wasmimport simrun open
//go:noescape
func open(host string, port int32) (fd int32)

func dialContext(d *net.Dialer, ctx context.Context, network, address string) (net.Conn, error) {
	if strings.HasPrefix(network, "udp") {
		return datagrams{new(net.UDPConn)}, nil
	}
	host, service, _ := net.SplitHostPort(address)
	port, err := strconv.Atoi(service)
	if err != nil || port == 0 || !strings.HasPrefix(network, "tcp") {
		report(wire.OutRefused, "a connection to "+strconv.Quote(address))
		return nil, &net.OpError{Op: "dial", Net: network, Err: os.NewSyscallError("connect", syscall.ECONNREFUSED)}
	}
	var cancel context.CancelFunc
	if d.Timeout != 0 {
		ctx, cancel = context.WithTimeout(ctx, d.Timeout)
		defer cancel()
	}
	if !d.Deadline.IsZero() {
		ctx, cancel = context.WithDeadline(ctx, d.Deadline)
		defer cancel()
	}
	return connect(ctx, host, port)
}

// connect returns a true TCPConn, on a descriptor of the host.
func connect(ctx context.Context, host string, port int) (net.Conn, error) {
	if ctx.Err() != nil {
		return nil, dialError(ctx.Err())
	}
	nameSender()
	f := os.NewFile(uintptr(open(host, int32(port))), "")
	c, err := net.FileConn(f)
	// The connection keeps the descriptor open. Go's poller forgets its first entry for a descriptor, and that is
	// the file's only until another connection closes, so this must not wait for the dial.
	_ = f.Close()
	if err != nil {
		return nil, dialError(err)
	}
	stop := context.AfterFunc(ctx, func() { _ = c.SetWriteDeadline(time.Unix(1, 0)) })
	if err = awaitOpen(c.(*net.TCPConn)); stop() && err == nil {
		return c, nil
	}
	_ = c.Close()
	if errno, ok := errors.AsType[syscall.Errno](err); ok {
		return nil, dialError(os.NewSyscallError("connect", errno))
	}
	return nil, dialError(ctx.Err())
}

func awaitOpen(c *net.TCPConn) (result error) {
	raw, err := c.SyscallConn()
	if err == nil {
		err = raw.Write(func(fd uintptr) bool {
			_, result = syscall.Write(int(fd), nil)
			return !errors.Is(result, syscall.EAGAIN)
		})
	}
	return cmp.Or(err, result)
}

func dialError(err error) error { return &net.OpError{Op: "dial", Net: "tcp", Err: err} }

//go:linkname netWrite net.(*netFD).Write
func netWrite(fd unsafe.Pointer, b []byte) (int, error)

func write(fd unsafe.Pointer, b []byte) (int, error) {
	nameSender()
	return netWrite(fd, b)
}

// datagrams is a UDP socket whose packets get lost. Programs dial one to learn their own address.
type datagrams struct{ *net.UDPConn }

func (datagrams) LocalAddr() net.Addr         { return &net.UDPAddr{IP: ownAddress()} }
func (datagrams) Write(b []byte) (int, error) { return len(b), nil }
func (datagrams) Close() error                { return nil }

func ownAddress() net.IP { return net.ParseIP(variable(wire.AddressVariable)) }

// resolve gives each other name an address, because any host reaches the simulated Redis.
func resolve(host string) net.IP {
	if ip := net.ParseIP(host); ip != nil {
		return ip
	}
	if host == variable(wire.HostVariable) {
		return ownAddress()
	}
	return net.IPv4(127, 0, 0, 1)
}

func lookupIPAddr(_ *net.Resolver, _ context.Context, _, host string) ([]net.IPAddr, error) {
	return []net.IPAddr{{IP: resolve(host)}}, nil
}

func lookupHost(_ *net.Resolver, _ context.Context, host string) ([]string, error) {
	return []string{resolve(host).String()}, nil
}

func interfaceTable(int) ([]net.Interface, error) {
	hardware := append(net.HardwareAddr{2, 0}, ownAddress().To4()...)
	return []net.Interface{{Index: 1, MTU: 1500, Name: "eth0", HardwareAddr: hardware, Flags: net.FlagUp | net.FlagRunning}}, nil
}

func interfaceAddrTable(*net.Interface) ([]net.Addr, error) {
	return []net.Addr{&net.IPNet{IP: ownAddress(), Mask: net.CIDRMask(24, 32)}}, nil
}
