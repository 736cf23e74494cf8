// Package topology has the addresses of the simulated Sentinels, and of the nodes that they or a Cluster name.
//
// The port alone says what a client has reached. A client that discovers nothing therefore meets neither a
// replica nor the rules of a Cluster.
package topology

import (
	"context"
	"fmt"
	"net"
	"slices"
	"strconv"
)

// Host is a broadcast address, to which TCP never connects. A client that bypasses the simulation therefore
// reaches no real server, and needs no DNS.
const Host = "255.255.255.255"

// Kind is a kind of address. Its value is its first port, which the Python shim knows too.
type Kind int

// The kinds of address.
const (
	Plain     Kind = 0 // leads to the present primary, as a hosted Redis's name does
	Sentinel  Kind = 26379
	Monitored Kind = 46400 // a node that Sentinel names
	Cluster   Kind = 46500 // a node of the Cluster
)

// The numbers of addresses. Each failover adds a node, and the oldest one gives up its port.
const (
	Sentinels = 3
	Nodes     = 100
)

// Address is where a client has connected. The zero value is the plain address.
type Address struct {
	Kind   Kind
	Number int // from 0
}

// At returns the address of a port. sentinels are further ports of the first Sentinel.
func At(port int, sentinels []int) Address {
	if slices.Contains(sentinels, port) {
		return Address{Kind: Sentinel}
	}
	for _, end := range []Address{{Sentinel, Sentinels}, {Monitored, Nodes}, {Cluster, Nodes}} {
		if first := int(end.Kind); first <= port && port < end.Port() {
			return Address{end.Kind, port - first}
		}
	}
	return Address{}
}

// Parse is like [At] for HOST:PORT. Any other text is the plain address.
func Parse(address string, sentinels []int) Address {
	_, service, _ := net.SplitHostPort(address)
	port, _ := strconv.Atoi(service)
	return At(port, sentinels)
}

// Port is 0 for the plain address.
func (a Address) Port() int { return int(a.Kind) + a.Number }

func (a Address) String() string { return Host + ":" + strconv.Itoa(a.Port()) }

// IsNode reports whether the address stays with one Redis through a failover.
func (a Address) IsNode() bool { return a.Kind == Monitored || a.Kind == Cluster }

// CheckSentinelPorts returns an error if a Sentinel cannot have one of the ports.
func CheckSentinelPorts(ports []int) error {
	for _, port := range ports {
		switch {
		case port < 1 || port > 65535:
			return fmt.Errorf("%d is no port; write a number from 1 to 65535", port)
		case port == 6379 || At(port, nil).IsNode():
			return fmt.Errorf("port %d belongs to the simulated Redis; let the client look for Sentinel at port %d", port, Sentinel)
		}
	}
	return nil
}

type groupKey struct{}

// WithGroup returns the context for a dial by a client that expects this name in Sentinel's list of primaries.
func WithGroup(ctx context.Context, group string) context.Context {
	return context.WithValue(ctx, groupKey{}, group)
}

// Group returns the name of [WithGroup], or "".
func Group(ctx context.Context) string {
	group, _ := ctx.Value(groupKey{}).(string)
	return group
}
