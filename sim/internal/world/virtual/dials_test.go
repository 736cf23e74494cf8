package virtual

import (
	"errors"
	"fmt"
	"net"
	"syscall"
	"testing"
)

func TestAFailedDialIsKnownWithoutItsType(t *testing.T) {
	for _, failed := range []*net.OpError{
		{Addr: &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1), Port: 6380}, Err: syscall.ECONNREFUSED},
		{Addr: &net.TCPAddr{IP: net.IPv6loopback, Port: 6379}, Err: syscall.ECONNREFUSED},
		{Addr: &net.TCPAddr{Port: 6379}, Err: syscall.ECONNREFUSED},
		{Err: &net.DNSError{Name: "redis", Server: "192.0.2.1:53", Err: "no such host"}},
		{Err: &net.DNSError{Name: "redis", Err: "no such host"}}, // of the system's resolver
	} {
		failed.Op, failed.Net = "dial", "tcp"
		if !dialsItself(fmt.Errorf("connect: %w", failed)) || !dialsItself(errors.New(failed.Error())) {
			t.Errorf("%q does not count as a dial", failed)
		}
	}
	if other := errors.New("config.yaml:12: dial tcp is no option of version 1.2.3"); dialsItself(other) {
		t.Errorf("%q counts as a dial", other)
	}
}
