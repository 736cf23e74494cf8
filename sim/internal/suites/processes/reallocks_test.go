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

// These variables have the addresses of servers that the outer test has started.
const serverEnv, nameServerEnv = "SUBJECT_SERVER", "SUBJECT_NAME_SERVER"

// These changes use those servers.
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
	if os.Getenv(lockEnv) == "background-client" {
		asked, answered := make(chan struct{}), make(chan struct{})
		go func() {
			rdb := redis.NewClient(&redis.Options{Addr: address})
			for range asked { // so that it reads during a run, however fast the machine is
				rdb.Get(context.Background(), "settings")
				answered <- struct{}{}
			}
		}()
		changes["background-client"] = func(*handler) { asked <- struct{}{}; <-answered }
	}
	if nameServer := os.Getenv(nameServerEnv); nameServer != "" {
		net.DefaultResolver = &net.Resolver{PreferGo: true, Dial: func(context.Context, string, string) (net.Conn, error) {
			return net.Dial("udp", nameServer)
		}}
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
