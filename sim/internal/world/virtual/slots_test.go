package virtual

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/lockchaos/simrun/scenarios"
	"github.com/lockchaos/simrun/sim/internal/world/virtual/memnet"
)

// No two messages of different connections, nor a message and the end of a context, may share an
// instant, as no seed decides which of them comes first.
func TestInstantsAreApart(t *testing.T) {
	rdb := redis.NewClient(&redis.Options{}) // never dials
	defer rdb.Close()
	for _, tt := range []struct{ clients, servers, connections int }{{31, 1, 32}, {6, 5, 32}, {200, 1, 8}, {40, 5, 8}} {
		synctest.Test(t, func(t *testing.T) {
			s := &scenarios.Scenario{Clients: tt.clients, Servers: tt.servers}
			taken := map[int64]bool{}
			for client := range tt.clients {
				p := &process{place: client, scenario: s}
				for server := range tt.servers {
					l := &pool{client: p, rdb: rdb, server: &redisServer{place: server}}
					for n := range tt.connections {
						up, down := l.slots(int64(n + 1))
						if taken[up] || taken[down] {
							t.Fatalf("%+v: connection %d of client %d to server %d shares an instant", tt, n+1, client, server)
						}
						taken[up], taken[down] = true, true
					}
				}
			}
			for client := range tt.clients {
				d := &driver{p: &process{place: client, scenario: s}}
				if at := time.Now().Add(d.alone(time.Second)).UnixNano() % memnet.Slots; taken[at] {
					t.Errorf("%+v: a context of client %d ends when a message can arrive", tt, client)
				}
			}
		})
	}
}
