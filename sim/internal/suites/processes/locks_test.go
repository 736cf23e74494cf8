//go:build ci

package processes

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	mathrand "math/rand/v2"
	"net"
	"os"
	"os/signal"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"
	_ "unsafe" // for nanotime

	"github.com/redis/go-redis/v9"

	"github.com/lockchaos/simrun/examples/gotest"
	"github.com/lockchaos/simrun/lock"
	"github.com/lockchaos/simrun/sim/simtest"
)

// The environment chooses the lock of TestSubject, because init needs it too. Most names have the form CHANGE+CHANGE.
const lockEnv, scenariosEnv, tokenEnv = "SUBJECT_LOCK", "SUBJECT_SCENARIOS", "SUBJECT_TOKEN"

const leaseEnv = "SUBJECT_LEASE"

// nowhere is an address to which TCP never connects, so the native test reaches no server.
const nowhere = "255.255.255.255:6379"

var (
	global      *redis.Client
	tokens      sync.Map // by key
	mutex       sync.Mutex
	instanceID  = rand.Text()
	startWorker = sync.OnceFunc(func() { go time.Sleep(1000 * time.Hour) })
	initErr     error
)

func init() {
	if strings.HasPrefix(os.Getenv(lockEnv), "init-dials") {
		global = redis.NewClient(&redis.Options{Addr: nowhere, MaxRetries: -1, DialerRetries: 1})
		initErr = global.Ping(context.Background()).Err()
	}
}

// handler is a sound lock for short work. Its fields take changes.
type handler struct {
	e      simtest.Env
	rdb    func() redis.UniversalClient
	token  func() string
	set    func(ctx context.Context, token string) (bool, error)
	remove func(ctx context.Context, token string)
	before func() error // of each try
	close  func() error
}

const removeScript = `return redis.call('get', KEYS[1]) == ARGV[1] and redis.call('del', KEYS[1])`

func newHandler(e simtest.Env) *handler {
	h := &handler{e: e, rdb: func() redis.UniversalClient { return e.Redis }, token: rand.Text, before: func() error { return nil }}
	h.set = func(ctx context.Context, token string) (bool, error) {
		return h.rdb().SetNX(ctx, e.Key, token, e.Lease).Result()
	}
	h.remove = func(ctx context.Context, token string) {
		h.rdb().Eval(context.WithoutCancel(ctx), removeScript, []string{e.Key}, token)
	}
	return h
}

func (h *handler) do(ctx context.Context, work func(context.Context) error) error {
	if err := h.before(); err != nil {
		return err
	}
	token := h.token()
	if won, err := h.set(ctx, token); !won {
		return errors.Join(lock.ErrNotAcquired, err)
	}
	defer h.remove(ctx, token)
	return work(ctx)
}

func (h *handler) useGlobal() { h.rdb = func() redis.UniversalClient { return global } }

func (h *handler) use(rdb redis.UniversalClient) { h.rdb = func() redis.UniversalClient { return rdb } }

// always runs f before each try.
func always(f func()) func(*handler) {
	return func(h *handler) {
		before := h.before
		h.before = func() error { f(); return before() }
	}
}

var changes = map[string]func(*handler){
	"lease-of-variable": func(h *handler) {
		lease, _ := time.ParseDuration(os.Getenv(leaseEnv))
		h.set = func(ctx context.Context, token string) (bool, error) {
			return h.rdb().SetNX(ctx, h.e.Key, token, lease).Result()
		}
	},

	"overlapping-dials": always(overlapDials),

	// The forms that the bubble cannot run.
	"address": func(h *handler) {
		rdb := redis.NewClient(&redis.Options{Addr: h.e.Redis.Options().Addr})
		h.rdb = func() redis.UniversalClient { return rdb }
	},
	"package-client": func(h *handler) { global = h.e.Redis; h.useGlobal() },
	"init-dials":     func(h *handler) { h.useGlobal(); h.before = func() error { return initErr } },
	"package-state":  keepsTokensInPackage,
	"mutex": func(h *handler) {
		set := h.set
		h.set = func(ctx context.Context, token string) (bool, error) {
			mutex.Lock()
			defer mutex.Unlock()
			return set(ctx, token)
		}
	},
	"mutex-in-release": func(h *handler) {
		remove := h.remove
		h.remove = func(ctx context.Context, token string) {
			mutex.Lock()
			defer mutex.Unlock()
			remove(ctx, token)
		}
	},
	"instance-token": func(h *handler) { h.token = func() string { return instanceID } },
	"machine-token": func(h *handler) {
		h.token = func() string { return "token-of-" + os.Expand(os.Getenv(tokenEnv), fact) }
	},

	// Clients that discover their servers. With the dialer, they begin in the bubble.
	"sentinel": func(h *handler) {
		h.use(redis.NewFailoverClient(&redis.FailoverOptions{MasterName: "orders", SentinelAddrs: []string{"sentinel.invalid:26379"}, Password: "a"}))
	},
	"sentinel-with-dialer": func(h *handler) {
		h.use(redis.NewFailoverClient(&redis.FailoverOptions{MasterName: "orders", SentinelAddrs: []string{h.e.SentinelAddr}, Dialer: h.e.Redis.Options().Dialer}))
	},
	"cluster": func(h *handler) {
		h.use(redis.NewClusterClient(&redis.ClusterOptions{Addrs: []string{nowhere}, Password: "a", ClusterStateReloadInterval: time.Second}))
	},
	"cluster-with-dialer": func(h *handler) {
		h.use(redis.NewClusterClient(&redis.ClusterOptions{Addrs: []string{nowhere}, Dialer: h.e.Redis.Options().Dialer}))
	},

	// Mistakes. A comment names the defect at its line.
	"plain-delete": func(h *handler) {
		h.remove = func(ctx context.Context, _ string) {
			h.rdb().Del(context.WithoutCancel(ctx), h.e.Key) // unchecked-release
		}
	},
	"callers-context": func(h *handler) {
		h.remove = func(ctx context.Context, token string) {
			h.rdb().Eval(ctx, removeScript, []string{h.e.Key}, token) // release-under-ended-context
		}
	},
	"no-ttl": func(h *handler) {
		h.set = func(ctx context.Context, token string) (bool, error) {
			return h.rdb().SetNX(ctx, h.e.Key, token, 0).Result() // no-expiry
		}
	},
	"wall-clock": func(h *handler) {
		h.set = func(ctx context.Context, token string) (bool, error) {
			return h.rdb().Do(ctx, "set", h.e.Key, token, "nx", "pxat", time.Now().Add(h.e.Lease).UnixMilli()).Err() == nil, nil // trusts-client-clock
		}
	},
	"blocks": always(func() {
		select {} // ignores-context
	}),
	"leak":             always(func() { go time.Sleep(1000 * time.Hour) }),
	"panic":            func(h *handler) { h.remove = func(context.Context, string) { panic("boom") } },
	"exit":             func(h *handler) { h.remove = func(context.Context, string) { os.Exit(2) } },
	"background-panic": always(func() { time.AfterFunc(time.Millisecond, func() { panic("boom") }) }),

	// What differs between wasip1 and Linux, and what is not simulated.
	"one-worker": always(func() { startWorker() }),
	"signals":    always(func() { signal.Notify(make(chan os.Signal, 1), os.Interrupt) }),
	"monotonic":  always(func() { time.Sleep(time.Until(time.Now().Add(time.Millisecond))) }),
	"linux":      func(h *handler) { h.before = needsLinux },
	"races":      always(race),
	"spin": always(func() {
		for never := new(atomic.Bool); !never.Load(); {
		}
	}),
	"yield": func(h *handler) {
		h.close = func() error {
			var answered atomic.Bool
			go func() { h.rdb().Ping(context.Background()); answered.Store(true) }()
			for !answered.Load() {
				runtime.Gosched()
			}
			return nil
		}
	},
	"database": func(h *handler) {
		h.before = func() error { _, err := net.Dial("tcp", "255.255.255.255:5432"); return err }
	},
	"rule": func(h *handler) { always(func() { simtest.Shared(h.e, "order", func(*int) {}) })(h) },
	"two-hosts": func(h *handler) {
		rdb := redis.NewClient(&redis.Options{Addr: fact("HOST") + ".invalid:6379"})
		h.rdb = func() redis.UniversalClient { return rdb }
	},
	"guard-file": func(h *handler) {
		guard := os.Getenv(tokenEnv)
		h.before, h.remove = func() error { return os.Mkdir(guard, 0o700) }, func(context.Context, string) { os.Remove(guard) }
	},
}

// keepsTokensInPackage spares Redis the tries for a key that this process has asked for.
func keepsTokensInPackage(h *handler) {
	set, remove := h.set, h.remove
	h.set = func(ctx context.Context, token string) (won bool, err error) {
		if _, taken := tokens.LoadOrStore(h.e.Key, token); taken {
			return false, nil
		}
		if won, err = set(ctx, token); !won {
			tokens.Delete(h.e.Key)
		}
		return won, err
	}
	h.remove = func(ctx context.Context, token string) {
		defer tokens.Delete(h.e.Key)
		remove(ctx, token)
	}
}

func needsLinux() error {
	if _, err := net.Dial("tcp", "255.255.255.255:8125"); !strings.HasSuffix(err.Error(), "connect: connection refused") {
		return err
	}
	_, zoneErr := time.LoadLocation("Asia/Shanghai")
	_, fileErr := os.ReadFile("testdata/tiny.yaml")
	return errors.Join(zoneErr, fileErr)
}

// race sleeps for a time that depends on a map's order, on select, on goroutines and on both kinds of random numbers.
func race() {
	a, b := make(chan int, 4), make(chan int, 4)
	for n := range map[int]bool{1: true, 2: true, 3: true, 4: true} {
		go func() { a <- n; b <- mathrand.N(100) + int(rand.Text()[0]) }()
	}
	for i := range 8 {
		var n int
		select {
		case n = <-a:
		case n = <-b:
		}
		time.Sleep(time.Duration(i*n) * time.Microsecond)
	}
}

//go:linkname nanotime runtime.nanotime
func nanotime() int64

// fact spells the words of package contract.
func fact(word string) string {
	host, _ := os.Hostname()
	addresses, _ := net.InterfaceAddrs()
	return fmt.Sprint(map[string]any{
		"PID": os.Getpid(), "HOST": host, "ADDRESS": addresses, "DAY": nanotime() / int64(24*time.Hour),
		"VARIABLE": os.Getenv("HOSTNAME"), "COPIED": os.ExpandEnv("$HOSTNAME"),
	}[word])
}

// watchdog is the manual's sound lock. If it is asked only once, nothing but its timer reports a loss.
func watchdog(asksOnce bool) simtest.Strategy {
	return simtest.Strategy{Processes: true, New: func(e simtest.Env) (lock.Locker, error) {
		l := &gotest.Lock{Redis: e.Redis, Key: e.Key, Lease: e.Lease}
		m := &simtest.Methods{Lock: l.Lock, Unlock: l.Unlock, Lost: l.Lost}
		if asksOnce {
			m.Lock = func(ctx context.Context) error { m.Lost = sync.OnceValue(l.Lost); return l.Lock(ctx) }
		}
		return m, nil
	}}
}

func subject(name string) simtest.Strategy {
	if name == "timer" || name == "clock" {
		return watchdog(name == "timer")
	}
	return simtest.Strategy{Lease: 30 * time.Second, MaxWork: 2 * time.Second, Accept: []string{"minor"}, AllowFiles: allowedFiles(), New: func(e simtest.Env) (lock.Locker, error) {
		h := newHandler(e)
		for change := range strings.SplitSeq(name, "+") {
			changes[change](h)
		}
		return &simtest.Methods{Do: h.do, Close: h.close}, nil
	}}
}

// TestSubject is a user's test. The other tests start it.
func TestSubject(t *testing.T) {
	name := os.Getenv(lockEnv)
	if name == "" {
		t.Skip("the other tests start this one")
	}
	s := subject(name)
	s.AllowServers, s.Unguarded = strings.Fields(os.Getenv(allowedEnv)), os.Getenv(unguardedEnv) != ""
	simtest.Test(t, s, strings.Fields(os.Getenv(scenariosEnv))...)
}
