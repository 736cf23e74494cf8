package redisserver

import (
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/history"
)

func TestAClockJumpFindsUnknownKeysUnlessTheServerIsShared(t *testing.T) {
	s := open(t, open(t, RedisServer, Options{}).Addr(), Options{})
	rdb, ctx, key := client(t, s), t.Context(), s.Prefix()+"built-by-a-script"
	must[string](t)(rdb.Set(ctx, key, "x", hour).Result())
	must[string](t)(s.JumpClock(ctx, 2*hour, nil))
	if left := keys(t, rdb); len(left) > 0 {
		t.Errorf("%v outlived the jump", left)
	}
}

func TestARestartIsHarmUnlessSimrunCausedIt(t *testing.T) {
	home := open(t, RedisServer, Options{})
	s := open(t, home.Addr(), Options{})
	if class, what := s.Harm(); class != "" {
		t.Errorf("before the restart: %s: %s", class, what)
	}
	restart(t, home, true)
	if class, what := s.Harm(); class != history.ClassUnwatched || !strings.Contains(what, "restarted") {
		t.Errorf("after the restart: %q: %s", class, what)
	}
	if class, what := home.Harm(); class != "" {
		t.Errorf("after simrun's own restart: %s: %s", class, what)
	}
}

func TestAServerThatBeginsToRefuseInfoMayHaveRestarted(t *testing.T) {
	s := open(t, open(t, RedisServer, Options{}).Addr(), Options{})
	must[any](t)(client(t, s).Do(t.Context(), "acl", "setuser", "default", "-info").Result())
	if class, what := s.Harm(); class != history.ClassUnwatched || !strings.Contains(what, "NOPERM") {
		t.Errorf("%q: %s", class, what)
	}
}

func TestAServerWithoutARunIDCanBeUsed(t *testing.T) {
	if class, what := open(t, stub(t, "", modern).Addr(), Options{}).Harm(); class != "" {
		t.Errorf("%s: %s", class, what)
	}
}
