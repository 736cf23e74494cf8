//go:build ci

package live_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/internal/judge/explain"
	"github.com/lockchaos/simrun/sim/internal/strategy"
	"github.com/lockchaos/simrun/sim/internal/suites/kit"
	"github.com/lockchaos/simrun/sim/internal/world/live"
)

const (
	typo     = "third/takes-for-zero+no-undo"
	shortens = "third/lease-too-long+release-shortens"
	places   = "plain/never-tells+two-places+release-only-looks"
)

// The workers are copies of this program, and need the locks too.
func init() {
	kit.Register(typo, shortens)
	semaphore := kit.Lock(places)
	semaphore.Permits = 2
	strategy.Register(semaphore)
}

func TestLiveHistoriesHaveTheCause(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct{ lock, scenario, want string }{
		{typo, "sections: 1\nclient: {attempts: 1}", `Redis answers EVAL of client A with "ERR.*invalid expire time.*\n.*does not get the lock \("ERR`},
		{shortens, "sections: 1", `client A sets the life of its key`},
		{places, "sections: 2", `(?s)creates the key.*adds an entry to the key, which now has 2`},
		{"token", "sections: 1\nclient: {threads: 2}", `(?s)client A acquires the lock.*client A removes its key`},
	} {
		for _, server := range []string{"miniredis", "redis-server"} {
			t.Run(tt.lock+"/"+server, func(t *testing.T) {
				if server == "redis-server" {
					testneeds.RedisServer(t)
				}
				t.Parallel()
				file := filepath.Join(t.TempDir(), "cause.yaml")
				text := "name: cause\nsummary: One client.\nclients: 1\nlease: 60s\nwork: 100ms\nthink: 0s\n" + tt.scenario
				if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
					t.Fatal(err)
				}
				out := run(t, file, tt.lock, live.Options{Scale: 20, Redis: server})
				var told strings.Builder
				follower := explain.Follow(out.Header, out.Events)
				for i := range out.Events {
					told.WriteString(follower.Event(&out.Events[i]) + "\n")
				}
				if !regexp.MustCompile(tt.want).MatchString(told.String()) {
					t.Errorf("no %s in\n%s", tt.want, &told)
				}
			})
		}
	}
}
