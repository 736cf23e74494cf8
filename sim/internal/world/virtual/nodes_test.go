package virtual_test

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/lockchaos/simrun/internal/base/topology"
	"github.com/lockchaos/simrun/sim/internal/strategy"
)

// clientAt returns a client that makes one try for each command.
func clientAt(e strategy.Env, kind topology.Kind, number int) *redis.Client {
	o := *e.Redis.Options()
	o.Addr, o.MaxRetries, o.DialerRetries = topology.Address{Kind: kind, Number: number}.String(), -1, 1
	return redis.NewClient(&o)
}

func TestWhatEachAddressReachesAfterAFault(t *testing.T) {
	const failover, write, read = "failover: {lag: 1ms, at: 1s, old: ", "set", "exists"
	const restart, ask = "redis-restart: {data: kept, at: 1s, for: 5s}", "sentinel"
	commands := map[string][]any{write: {write, "foo", 1}, read: {read, "foo"}, ask: {ask, "get-master-addr-by-name", "any"}}
	for _, c := range []struct {
		fault         string
		kind          topology.Kind
		number        int
		command, want string
	}{
		{failover + "dies}", topology.Monitored, 0, write, "refused"},
		{failover + "hangs}", topology.Monitored, 0, write, "timeout"},
		{failover + "replica}", topology.Monitored, 0, write, "READONLY"},
		{failover + "primary}", topology.Monitored, 0, write, "OK"},
		{failover + "primary}", topology.Cluster, 0, write, "MOVED 12182 255.255.255.255:46501"},
		{failover + "dies}", topology.Monitored, 1, write, "OK"},
		{failover + "dies}", topology.Monitored, 2, write, "READONLY"},
		{failover + "dies}", topology.Monitored, 3, write, "refused"},
		{failover + "hangs}", topology.Sentinel, 0, ask, "46401"},
		{restart, topology.Monitored, 0, read, "refused"},
		{restart, topology.Monitored, 1, read, "0 <nil>"},
		{restart, topology.Sentinel, 2, ask, "46400"},
		{"refuse: {error: LOADING, at: 1s, for: 5s}", topology.Monitored, 1, read, "0 <nil>"},
	} {
		var got string
		during(t, c.fault, func(ctx context.Context, e strategy.Env) {
			time.Sleep(2 * time.Second)
			rdb := clientAt(e, c.kind, c.number)
			defer func() { _ = rdb.Close() }()
			got = fmt.Sprintln(rdb.Do(ctx, commands[c.command]...).Result())
		})
		if !strings.Contains(got, c.want) {
			t.Errorf("%+v: got %s", c, got)
		}
	}
}

func TestASubscriptionAtTheReplicaOutlivesItsPromotion(t *testing.T) {
	var heard []string
	during(t, "failover: {lag: 1ms, at: 2s}", func(ctx context.Context, e strategy.Env) {
		replica := clientAt(e, topology.Monitored, 1)
		defer func() { _ = replica.Close() }()
		news := replica.Subscribe(ctx, "news")
		_, _ = news.Receive(ctx) // the confirmation
		for range 2 {
			counted := e.Redis.Publish(ctx, "news", "a").Val()
			_, err := news.ReceiveTimeout(ctx, time.Second)
			heard = append(heard, fmt.Sprint(counted, err))
			time.Sleep(3 * time.Second)
		}
	})
	if got, want := strings.Join(heard, ", "), "0 <nil>, 1 <nil>"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
