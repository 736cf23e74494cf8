package processes

import (
	"context"
	"crypto/tls"
	"io"
	"net"
	"net/http"
	"os"

	"github.com/redis/go-redis/v9"
)

// serverEnv has the address of a server that the outer test has started.
const serverEnv = "SUBJECT_SERVER"

// These changes use that server.
func init() {
	address := os.Getenv(serverEnv)
	push := func(o redis.Options) {
		o.Addr, o.MaxRetries, o.DialerRetries = address, -1, 1
		queue := redis.NewClient(&o)
		queue.RPush(context.Background(), "mails", "paid")
		_ = queue.Close()
	}
	changes["fixed-address"] = func(h *handler) {
		rdb := redis.NewClient(&redis.Options{Addr: address})
		h.rdb = func() redis.UniversalClient { return rdb }
	}
	changes["second-client"] = always(func() { push(redis.Options{}) })
	changes["tls-client"] = always(func() { push(redis.Options{TLSConfig: new(tls.Config)}) })
	changes["client-after-error"] = func(h *handler) {
		set := h.set
		h.set = func(ctx context.Context, token string) (bool, error) {
			won, err := set(ctx, token)
			if err != nil {
				push(redis.Options{})
			}
			return won, err
		}
	}
	if os.Getenv(lockEnv) == "early-connection" {
		conn, _ := net.Dial("tcp", address)
		changes["early-connection"] = always(func() { _, _ = (&net.Buffers{[]byte("*1\r\n"), []byte("$8\r\nFLUSHALL\r\n")}).WriteTo(conn) })
	}
	changes["web-service"] = func(h *handler) {
		client := http.Client{Transport: &http.Transport{DisableKeepAlives: true}}
		h.before = func() error {
			answer, err := client.Get("http://" + address)
			if err != nil {
				return err
			}
			_, _ = io.Copy(io.Discard, answer.Body)
			return answer.Body.Close()
		}
	}
}
