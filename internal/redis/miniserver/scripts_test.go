package miniserver

import (
	"context"
	"net"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"
)

// A script that calls Redis without end is ended, whatever it catches and in whichever
// command it runs; Redis goes on.
func TestAnEndlessScriptIsEnded(t *testing.T) {
	for name, send := range map[string]func(*redis.Client) error{
		"alone": func(r *redis.Client) error {
			return r.Eval(t.Context(), `while true do redis.call("GET", KEYS[1]) end`, []string{"k"}).Err()
		},
		"catching": func(r *redis.Client) error {
			return r.Eval(t.Context(), `while true do pcall(redis.call, "GET", KEYS[1]) end`, []string{"k"}).Err()
		},
		"in a transaction": func(r *redis.Client) error {
			_, err := r.TxPipelined(t.Context(), func(p redis.Pipeliner) error {
				return p.Eval(t.Context(), `while true do redis.pcall("GET", KEYS[1]) end`, []string{"k"}).Err()
			})
			return err
		},
	} {
		t.Run(name, func(t *testing.T) {
			s, err := New()
			if err != nil {
				t.Fatal(err)
			}
			defer s.Disconnect()
			rdb := redis.NewClient(&redis.Options{
				Protocol: 2, DisableIdentity: true, MaxRetries: -1, ReadTimeout: time.Minute,
				Dialer: func(ctx context.Context, _, _ string) (net.Conn, error) {
					near, far := net.Pipe()
					s.Serve(far, Options{})
					return near, nil
				},
			})
			defer rdb.Close()
			spins := func() bool { class, _ := s.Harm(); return class == "spin" }
			if err := rdb.Eval(t.Context(), `for i = 1, 1000 do redis.call("GET", KEYS[1]) end`, []string{"k"}).Err(); err != redis.Nil || spins() {
				t.Errorf("a long script: %v", err)
			}
			if err := send(rdb); err == nil || !spins() {
				t.Errorf("an endless script: error %v, endless %t", err, spins())
			}
			if err := rdb.Eval(t.Context(), `return 1`, nil).Err(); err != nil {
				t.Error(err)
			}
			if err := rdb.Set(t.Context(), "k", "v", 0).Err(); err != nil {
				t.Error(err)
			}
		})
	}
}
