package shop

import (
	"context"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"
	"github.com/redis/rueidis"
	"github.com/redis/rueidis/rueidislock"

	"github.com/lockchaos/simrun/internal/base/proc"
	"github.com/lockchaos/simrun/internal/dev/testneeds"
	"github.com/lockchaos/simrun/internal/redis/redisserver"
)

type seller func(context.Context, string, Sale) error

func open(t *testing.T) Shop {
	testneeds.RedisServer(t)
	must := func(err error) {
		if err != nil {
			t.Fatal(err)
		}
	}
	reaper, err := proc.StartReaper()
	must(err)
	t.Cleanup(func() { _ = reaper.Close() })
	server, err := redisserver.Open(t.Context(), redisserver.RedisServer, redisserver.Options{Reaper: reaper})
	must(err)
	t.Cleanup(func() { _ = server.Close() })
	s := Shop{Redis: redis.NewClient(server.Options()), Lease: 6 * time.Second} // long, for a busy machine
	t.Cleanup(func() { _ = s.Redis.Close() })
	s.Rueidis, err = rueidislock.NewLocker(rueidislock.LockerOption{
		ClientOption: rueidis.ClientOption{InitAddress: []string{server.Addr()}},
		KeyMajority:  1, KeyValidity: s.Lease, NoLoopTracking: true, TryNextAfter: s.Lease / 2,
	})
	must(err)
	t.Cleanup(s.Rueidis.Close)
	return s
}

// flaws tries a cancelled sale, a long sale and a lost key, and lists what went wrong.
func (s Shop) flaws(t *testing.T, item string, sell seller) (found []string) {
	keys := []string{item, "rueidislock:0:" + item}
	locked := func() bool { return s.Redis.Exists(t.Context(), keys...).Val() > 0 }
	note := func(flaw string, seen bool) {
		if seen {
			found = append(found, flaw)
		}
	}
	request, cancel := context.WithCancel(t.Context())
	defer cancel()
	err := sell(request, item, func(context.Context) error {
		cancel()
		time.Sleep(s.Lease / 4) // rolls back
		note("freed early", !locked())
		return nil
	})
	if err != nil {
		t.Errorf("%s: %v", item, err)
	}
	note("key left", locked())
	s.Redis.Del(t.Context(), keys...)
	ran := false
	err = sell(t.Context(), item, func(ctx context.Context) error {
		ran = true
		time.Sleep(s.Lease * 11 / 10)
		note("expired", !locked())
		s.Redis.Del(t.Context(), keys...)
		select {
		case <-ctx.Done():
		case <-time.After(s.Lease):
		}
		note("loss unnoticed", ctx.Err() == nil)
		return nil
	})
	if !ran {
		t.Errorf("%s: %v", item, err)
	}
	return found
}

func TestFlaws(t *testing.T) {
	s := open(t)
	var all sync.WaitGroup
	for name, tt := range map[string]struct {
		sell seller
		want string
	}{
		"lock":              {s.Lock, ""},
		"redsync":           {s.Redsync, ""},
		"redislock":         {s.Redislock, ""},
		"rueidislock":       {s.Rueidislock, ""},
		"redsync draft":     {s.RedsyncDraft, "key left, expired, loss unnoticed"},
		"redislock draft":   {s.RedislockDraft, "key left, expired, loss unnoticed"},
		"rueidislock draft": {s.RueidislockDraft, "freed early"},
	} {
		all.Go(func() {
			if got := strings.Join(s.flaws(t, name, tt.sell), ", "); got != tt.want {
				t.Errorf("%s: flaws %q, want %q", name, got, tt.want)
			}
		})
	}
	all.Wait()
}
