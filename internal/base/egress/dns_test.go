package egress

import (
	"net"
	"strings"
	"testing"
)

func TestOnlyTheHostsFileResolvesNames(t *testing.T) {
	usual := net.DefaultResolver
	t.Cleanup(func() { net.DefaultResolver = usual })
	LeaveDNS()
	if _, err := net.DefaultResolver.LookupHost(t.Context(), "redis.invalid"); err == nil || !strings.Contains(err.Error(), "has no DNS") {
		t.Errorf("got %v, want a refusal", err)
	}
}
