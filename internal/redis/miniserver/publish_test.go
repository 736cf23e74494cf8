package miniserver

import (
	"context"
	"net"
	"testing"
	"testing/synctest"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/lockchaos/simrun/internal/base/topology"
)

func TestMessagesReachALaggingReplicaLateAndInOrder(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		start := func() (*Server, *redis.Client) {
			s, err := New()
			if err != nil {
				t.Fatal(err)
			}
			t.Cleanup(s.Disconnect)
			dial := func(context.Context, string, string) (net.Conn, error) {
				near, far := net.Pipe()
				s.Serve(far, Options{})
				return near, nil
			}
			rdb := redis.NewClient(&redis.Options{Addr: topology.Address{}.String(), Protocol: 2, DisableIdentity: true, Dialer: dial})
			t.Cleanup(func() { _ = rdb.Close() })
			return s, rdb
		}
		primary, writer := start()
		follower, reader := start()
		primary.Replicate(time.Second)
		follower.Follow(primary)
		news, began, texts := reader.Subscribe(t.Context(), "news"), time.Now(), []string{"a", "b", "c"}
		_, _ = news.Receive(t.Context()) // the confirmation
		for _, text := range texts {
			writer.Publish(t.Context(), "news", text)
		}
		for _, want := range texts {
			if got, err := news.ReceiveMessage(t.Context()); err != nil || got.Payload != want || time.Since(began) != time.Second {
				t.Errorf("got %v (%v) after %v, want %q after the lag", got, err, time.Since(began), want)
			}
		}
	})
}
