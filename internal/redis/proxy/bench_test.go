package proxy

import (
	"testing"

	"github.com/alicebob/miniredis/v2"
)

// BenchmarkSet is a round trip without a proxy, with one, and with one that
// watches the key. The difference is what a proxy costs a command.
func BenchmarkSet(b *testing.B) {
	m := miniredis.NewMiniRedis()
	if err := m.Start(); err != nil {
		b.Fatal(err)
	}
	defer m.Close()
	for _, path := range []struct{ name, key string }{{"bare", ""}, {"proxy", "other"}, {"watched", "lock"}} {
		b.Run(path.name, func(b *testing.B) {
			addr := m.Addr()
			if path.key != "" {
				proxy, err := New("A", m.Addr, silent(path.key))
				if err != nil {
					b.Fatal(err)
				}
				defer func() { _ = proxy.Close() }()
				addr = proxy.Addr()
			}
			rdb := dial(b, addr)
			for b.Loop() {
				if err := rdb.Set(b.Context(), "lock", "x", 0).Err(); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}
