// Program versions lets all released versions of package lock share a key while connections are reset.
// TestAllVersionsShareAKey builds it beside copies of those versions. Its arguments are the server's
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

	first "github.com/lockchaos/simrun/24929e4"
	fifth "github.com/lockchaos/simrun/2e7ee16b"
	fourth "github.com/lockchaos/simrun/39674926"
	second "github.com/lockchaos/simrun/59c4a14"
	third "github.com/lockchaos/simrun/7fe02201"
	today "github.com/lockchaos/simrun/lock"
)

const (
	versions = 6
	life     = 2 * time.Second // long enough for the hand-over of 59c4a14
)

func main() {
	logging.Disable()
	sections, err := strconv.Atoi(os.Args[2])
	if err != nil {
		log.Fatal(err)
	}
	fenced, fair := &resource{left: sections}, &resource{left: sections}
	for range 2 {
		fenced.use(0, adapt(first.NewFenced(client(), "fenced", first.WithLease(life))))
		fenced.use(1, adapt(second.NewFenced(client(), "fenced", second.WithLease(life))))
		fenced.use(2, adapt(third.NewFenced(client(), "fenced", third.WithLease(life))))
		fenced.use(3, adapt(fourth.NewFenced(client(), "fenced", fourth.WithLease(life))))
		fenced.use(4, adapt(fifth.NewFenced(client(), "fenced", fifth.WithLease(life))))
		fenced.use(5, adapt(today.NewFenced(client(), "fenced", today.WithLease(life))))
		fair.use(0, adapt(first.NewFair(client(), "fair", first.WithLease(life))))
		fair.use(1, adapt(second.NewFair(client(), "fair", second.WithLease(life))))
		fair.use(2, adapt(third.NewFair(client(), "fair", third.WithLease(life))))
		fair.use(3, adapt(fourth.NewFair(client(), "fair", fourth.WithLease(life))))
		fair.use(4, adapt(fifth.NewFair(client(), "fair", fifth.WithLease(life))))
		fair.use(5, adapt(today.NewFair(client(), "fair", today.WithLease(life))))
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
