package egress

import (
	"context"
	"errors"
	"net"
)

// LeaveDNS resolves names by the hosts file alone. go-redis looks up the host of each new client, and for a
// Sentinel client even the word FailoverClient.
func LeaveDNS() {
	net.DefaultResolver = &net.Resolver{PreferGo: true, Dial: func(context.Context, string, string) (net.Conn, error) {
		return nil, errors.New("a simulated run has no DNS; use an IP address or a name of the hosts file")
	}}
	// The first lookup makes channels for all later ones, so it must not happen in a bubble.
	_, _ = net.DefaultResolver.LookupIPAddr(context.Background(), "simrun.invalid")
}
