package pool

import (
	"bytes"
	"context"
	"net"
	"os"
	"regexp"
	"slices"
)

// HasTokenOfProcess reports whether the clients of a Go lock share a token only because they share a process. Such a
// token differs between two children, or contains the name or an address of the host.
func (p *Pool) HasTokenOfProcess(ctx context.Context, name string) (bool, error) {
	traits, err := p.Traits(ctx, name)
	if traits == nil {
		return false, err
	}
	var tokens [2][]byte
	for i := range tokens {
		got, err := p.probe(ctx, probeRequest{Strategy: name, Question: askToken, Traits: traits})
		if err != nil || len(got.Token) == 0 {
			return false, err
		}
		p.count(got.Cost)
		tokens[i] = got.Token
	}
	return !bytes.Equal(tokens[0], tokens[1]) || hasHostName(tokens[0]) || hasAddress(tokens[0]), nil
}

func hasHostName(token []byte) bool {
	host, err := os.Hostname()
	return err == nil && host != "" && regexp.MustCompile(`(^|\PL)`+regexp.QuoteMeta(host)+`($|\PL)`).Match(token)
}

func hasAddress(token []byte) bool {
	addresses, _ := net.InterfaceAddrs() // without them, no token has one
	return slices.ContainsFunc(addresses, func(address net.Addr) bool {
		own, isIP := address.(*net.IPNet)
		return isIP && !own.IP.IsLoopback() && bytes.Contains(token, []byte(own.IP.String()))
	})
}
