//go:build ci

package processes

import (
	"context"
	"crypto/tls"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"runtime"
	"strings"

	"github.com/redis/go-redis/v9"
)

// These variables have the addresses of servers that the outer test has started.
const serverEnv, nameServerEnv = "SUBJECT_SERVER", "SUBJECT_NAME_SERVER"

// allowedEnv has the subject's AllowServers, and unguardedEnv sets Unguarded.
const allowedEnv, unguardedEnv = "SUBJECT_ALLOWED", "SUBJECT_UNGUARDED"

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
	// The probe provokes some errors, but only the sweep provokes BUSY.
	for name, word := range map[string]string{"client-after-error": "", "client-after-busy": "BUSY"} {
		changes[name] = func(h *handler) {
			set := h.set
			h.set = func(ctx context.Context, token string) (bool, error) {
				won, err := set(ctx, token)
				if err != nil && strings.Contains(err.Error(), word) {
					push(redis.Options{})
				}
				return won, err
			}
		}
	}
	if os.Getenv(lockEnv) == "early-connection" {
		conn, _ := net.Dial("tcp", address)
		changes["early-connection"] = always(func() { _, _ = (&net.Buffers{[]byte("*1\r\n"), []byte("$8\r\nFLUSHALL\r\n")}).WriteTo(conn) })
	}
	if nameServer := os.Getenv(nameServerEnv); nameServer != "" {
		net.DefaultResolver = &net.Resolver{PreferGo: true, Dial: func(context.Context, string, string) (net.Conn, error) {
			return net.Dial("udp", nameServer)
		}}
	}
	addOtherSenders(address)
	addWorkers(address)
	changes["web-service"] = asks(http.DefaultClient, address)
	switch os.Getenv(lockEnv) {
	case "kept-alive":
		server := httptest.NewServer(http.NotFoundHandler())
		changes["kept-alive"] = asks(server.Client(), server.Listener.Addr().String())
	case "batch": // as a client of a queue, it sends at its Close
		conn, _ := net.Dial("tcp", address)
		var batch []byte
		changes["batch"] = always(func() { batch = append(batch, charge...) })
		flushWorker = func() { _, _ = conn.Write(batch) }
	case "new-log": // each process empties it, and writes at its own offset
		log, _ := os.Create(os.Getenv(filesEnv) + "/test.log")
		changes["new-log"] = always(func() { _, _ = log.WriteString(charge) })
	}
}

func asks(client *http.Client, address string) func(*handler) {
	return func(h *handler) {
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

const charge = "charge a card"

func dialAnd(network, address string, use func(net.Conn)) {
	if conn, err := net.Dial(network, address); err == nil {
		use(conn)
		_ = conn.Close()
	}
}

func sendCharge(conn net.Conn) { _, _ = io.WriteString(conn, charge) }

func addOtherSenders(address string) {
	changes["datagram"] = always(func() { dialAnd("udp", address, sendCharge) })
	changes["eight-bytes"] = always(func() { dialAnd("udp", address, func(conn net.Conn) { _, _ = io.WriteString(conn, charge[:8]) }) })
	changes["datagram-without-dial"] = always(func() {
		to, _ := net.ResolveUDPAddr("udp", address)
		if conn, err := net.ListenUDP("udp", &net.UDPAddr{IP: to.IP}); err == nil {
			_, _, _ = conn.WriteMsgUDP([]byte(charge), nil, to)
			_ = conn.Close()
		}
	})
	changes["upload"] = always(func() {
		if file, err := os.Open("testdata/tiny.yaml"); err == nil {
			dialAnd("tcp", address, func(conn net.Conn) { _, _ = io.Copy(conn, file) })
			_ = file.Close()
		}
	})
	changes["lookup"] = always(func() {
		host, _, _ := net.SplitHostPort(address)
		if _, err := net.LookupHost(host); err != nil {
			panic(err)
		}
	})
	if os.Getenv(lockEnv) == "own-server" {
		server := httptest.NewServer(http.NotFoundHandler())
		changes["own-server"] = always(func() {
			dialAnd("tcp", server.Listener.Addr().String(), func(conn net.Conn) {
				_, _ = io.WriteString(conn, "GET / HTTP/1.0\r\n\r\n")
				if _, err := io.ReadFull(conn, make([]byte, 1)); err != nil {
					panic(err)
				}
			})
		})
	}
}

// flushWorker lets the set-up's worker finish, as a teardown does.
var flushWorker = func() {}

// addWorkers adds the changes in which a goroutine of the set-up writes for the runs.
func addWorkers(address string) {
	name, _, _ := strings.Cut(os.Getenv(lockEnv), "+")
	if !strings.HasPrefix(name, "worker") {
		return
	}
	jobs, answers, ended := make(chan chan struct{}, 1000), make(chan struct{}), make(chan struct{})
	go func() {
		defer close(ended)
		for answer := range jobs {
			if dialAnd("tcp", address, sendCharge); answer != nil {
				answer <- struct{}{}
			}
			if name == "worker-that-exits" {
				os.Exit(1)
			}
		}
	}()
	changes["worker"] = always(func() {
		select {
		case jobs <- nil:
			runtime.Gosched()
		default:
		}
	})
	changes["worker-that-exits"] = changes["worker"]
	flushWorker = func() {
		if name == "worker" {
			close(jobs)
			<-ended
		}
	}
	changes["worker-awaited"] = always(func() { jobs <- answers; <-answers })
	changes["worker-awaited-in-run"] = always(func() {
		answer := make(chan struct{})
		jobs <- answer
		<-answer
	})
}
