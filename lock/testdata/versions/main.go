// Program versions lets the released and the present package lock share a key while connections are reset.
// TestTheReleasedLockSharesAKey builds it beside a copy of each. Its arguments are the server's
// address, and the number of sections for each key.
package main

import (
	"context"
	"fmt"
	"io"
	"log"
	"math/rand/v2"
	"net"
	"os"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/redis/go-redis/v9"
	"github.com/redis/go-redis/v9/logging"

	today "github.com/lockchaos/simrun/lock"
	released "github.com/lockchaos/simrun/released"
)

const (
	versions = 2
	life     = 2 * time.Second
)

func main() {
	logging.Disable()
	sections, err := strconv.Atoi(os.Args[2])
	if err != nil {
		log.Fatal(err)
	}
	fenced, fair := &resource{left: sections}, &resource{left: sections}
	for range 4 {
		fenced.use(0, adapt(released.NewFenced(client(), "fenced", released.WithLease(life))))
		fenced.use(1, adapt(today.NewFenced(client(), "fenced", today.WithLease(life))))
		fair.use(0, adapt(released.NewFair(client(), "fair", released.WithLease(life))))
		fair.use(1, adapt(today.NewFair(client(), "fair", today.WithLease(life))))
	}
	fenced.users.Wait()
	fair.users.Wait()
	fmt.Printf("sections by version: fenced %v, fair %v; %d resets\n", fenced.done, fair.done, resets.Load())
	for version := range versions {
		if fenced.done[version] == 0 || fair.done[version] == 0 {
			log.Fatal("a version never got the lock")
		}
	}
}

type lease interface {
	Fence() int64
	TimeLeft() time.Duration
	Release(context.Context) error
}

func adapt[L any](l interface {
	Acquire(context.Context) (L, error)
}, err error) func() lease {
	if err != nil {
		log.Fatal(err)
	}
	return func() lease {
		held, err := l.Acquire(context.Background())
		if err != nil {
			log.Fatal(err)
		}
		return any(held).(lease)
	}
}

// resource ends the program at an overlap, or at a fencing token that does not grow.
type resource struct {
	users sync.WaitGroup
	mu    sync.Mutex
	last  lease
	done  [versions]int
	left  int // sections
}

func (r *resource) use(version int, acquire func() lease) {
	r.users.Go(func() {
		for more := true; more; time.Sleep(rand.N(4 * time.Millisecond)) {
			held := acquire()
			more = r.enter(version, held)
			time.Sleep(rand.N[time.Duration](2) * time.Millisecond)
			_ = held.Release(context.Background()) // a reset may hide the answer
		}
	})
}

func (r *resource) enter(version int, held lease) (more bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	switch {
	case held.TimeLeft() == 0: // the machine stood still for a whole lease
		return true
	case r.last == nil:
	case r.last.TimeLeft() > 0:
		log.Fatalf("tokens %d and %d hold the lock together", r.last.Fence(), held.Fence())
	case held.Fence() <= r.last.Fence():
		log.Fatalf("token %d follows token %d", held.Fence(), r.last.Fence())
	}
	r.last = held
	r.done[version]++
	r.left--
	return r.left > 0
}

func client() *redis.Client {
	return redis.NewClient(&redis.Options{
		Addr: os.Args[1],
		Dialer: func(ctx context.Context, network, addr string) (net.Conn, error) {
			conn, err := new(net.Dialer).DialContext(ctx, network, addr)
			if err != nil {
				return nil, err
			}
			return brittle{conn}, nil
		},
	})
}

var resets atomic.Int64

// brittle is a connection that now and then ends in place of a reply or a message.
type brittle struct{ net.Conn }

func (c brittle) Read(p []byte) (int, error) {
	if rand.N(300) > 0 {
		return c.Conn.Read(p)
	}
	resets.Add(1)
	_ = c.Close()
	return 0, io.EOF
}
