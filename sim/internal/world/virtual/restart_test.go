package virtual_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/sim/internal/strategy"
)

func TestRestarts(t *testing.T) {
	const head = "name: x\nsummary: y\nclients: 1\nsections: 1\nlease: 3s\nwork: 1s\n"
	for _, tt := range []struct {
		name, rest string
		owners     []string // of the locks that are made
	}{
		{"a crash loop ends", "client: {restart: 1s}\nfaults: [crash: {on: entered, every: 1}]", slices.Repeat([]string{"A"}, 11)},
		{"threads get new names", "client: {restart: 1s, restart-name: new, threads: 2, lock-objects: own}\nfaults: [crash: {on: entered}]",
			[]string{"A.1", "A.2", "A~2.1", "A~2.2"}},
		{"in a partition", "client: {restart: 1s, restart-name: new}\nfaults: [partition: {on: entered, for: 4s}, crash: {on: releasing}]", []string{"A", "A~2"}},
		{"after the limit", "client: {restart: 1m}\nlimit: 10s\nfaults: [crash: {on: entered}]", []string{"A"}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			s := scenario(t, head+tt.rest)
			s.File = "x.yaml"
			var owners []string
			found := unforgiven(t, s, 1, func(e strategy.Env) lock.Locker {
				owners = append(owners, e.Owner)
				e.Owner += fmt.Sprint("/", len(owners), "/") // polling makes its tokens from it
				return &polling{e: e}
			})
			if len(found) > 0 || !slices.Equal(owners, tt.owners) {
				t.Errorf("found %v with the owners %v, want nothing with %v", found, owners, tt.owners)
			}
		})
	}
}
