package egress

import (
	"bytes"
	"context"
	"errors"
	"net"
)

var errInvented = errors.New("no such host")

// RefuseInventedNames keeps Go's own resolver from asking for a name that no server knows: one under .invalid, or
// the word FailoverClient, which go-redis looks up for each Sentinel client. Call it before r is in use.
func RefuseInventedNames(r *net.Resolver) {
	dial := r.Dial
	if dial == nil {
		dial = new(net.Dialer).DialContext
	}
	r.Dial = func(ctx context.Context, network, address string) (net.Conn, error) {
		conn, err := dial(ctx, network, address)
		if udp, isUDP := conn.(*net.UDPConn); isUDP {
			return nameServer{udp}, err
		}
		return conn, err
	}
}

type nameServer struct{ *net.UDPConn }

func (s nameServer) Write(query []byte) (int, error) {
	// Each label begins with its length, and a search domain may follow.
	if bytes.Contains(query, []byte("\x0eFailoverClient")) || bytes.Contains(query, []byte("\x07invalid")) {
		return 0, errInvented
	}
	return s.UDPConn.Write(query)
}

// PrepareLookups lets package net make the channels that all lookups share, which must not belong to a bubble. It
// asks no name server.
func PrepareLookups() {
	offline := net.Resolver{PreferGo: true, Dial: func(context.Context, string, string) (net.Conn, error) { return nil, errInvented }}
	_, _ = offline.LookupIPAddr(context.Background(), "simrun.invalid")
	_, _ = new(net.Resolver).LookupPort(context.Background(), "tcp", "http") // for the system's resolver
}
