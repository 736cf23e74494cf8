package virtual

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/lockchaos/simrun/chaos"
	"github.com/lockchaos/simrun/internal/base/topology"
	"github.com/lockchaos/simrun/internal/redis/miniserver"
)

func (w view) Replicate(lag time.Duration) error {
	switch has, ok := w.redis.mini.Lag(); {
	case !ok, has == 0:
		w.redis.mini.Replicate(lag)
	case has != lag:
		return fmt.Errorf("a replica that is %v behind: there is one that is %v behind", lag, has)
	}
	return nil
}

func (w view) EnsureReplica() error {
	w.redis.mini.EnsureReplica()
	return nil
}

func (w view) StallReplica() (func(), string, error) {
	if _, ok := w.redis.mini.Lag(); !ok {
		return nil, "", errNoReplica
	}
	return w.redis.mini.Stall(), "the replica gets no more writes", nil
}

func (w view) Promote() (string, error) {
	return w.promote(func() string {
		w.leaveBehind(nil)
		return fmt.Sprintf("Redis is dead, %d connections closed", w.hangUp())
	})
}

func (w view) Demote(hangs bool, met func(string)) (string, error) {
	return w.promote(func() string {
		if hangs {
			return fmt.Sprintf("Redis hangs with %d open connections", w.abandon(met))
		}
		w.leaveBehind(w.asReplica(met))
		for _, c := range w.primaryConns() {
			c.obstacles.add(w.firing, refusals)
		}
		return fmt.Sprintf("Redis is read-only, with %d open connections", w.redis.mini.Demote(met))
	})
}

// asReplica serves a new connection to a former primary that follows its successor.
func (w view) asReplica(met func(string)) func(*conn, miniserver.Options) {
	return func(c *conn, o miniserver.Options) {
		c.obstacles.add(w.firing, refusals)
		o.Demoted = met
		w.redis.mini.Serve(serverEnd{c.far, c}, o)
	}
}

func (w view) Split(d time.Duration, met func(string)) (string, error) {
	var failure error
	proof, err := w.promote(func() string {
		old, n, err := w.redis.mini.Split()
		if failure = err; err != nil {
			return ""
		}
		w.keepServing(old, d, met)
		if redirected := w.redis.mini.Demote(met); redirected > 0 {
			return fmt.Sprintf("Redis hands its slots over, and redirects %d open connections", redirected)
		}
		return fmt.Sprintf("Redis goes on as a second primary, with %d open connections", n)
	})
	return proof, cmp.Or(err, failure)
}

// keepServing lets the old primary serve its connections and its address for d. A node of a Cluster is a replica at once.
func (w view) keepServing(old *miniserver.Server, d time.Duration, met func(string)) {
	inCluster := func(c *conn) bool { return c.address.Kind == topology.Cluster }
	for _, c := range w.primaryConns() {
		if inCluster(c) {
			c.obstacles.add(w.firing, refusals)
		}
	}
	w.closeLater(d, met, slices.DeleteFunc(w.primaryConns(), inCluster)...)
	end := time.Now().Add(d)
	w.leaveBehind(func(c *conn, o miniserver.Options) {
		if inCluster(c) || !time.Now().Before(end) {
			w.asReplica(met)(c, o)
			return
		}
		w.closeLater(o.Stretch(time.Until(end)), met, c)
		old.Serve(serverEnd{c.far, c}, o)
	})
}

// closeLater resets connections after d, as Sentinel does when it demotes their server.
func (w view) closeLater(d time.Duration, met func(string), old ...*conn) {
	for _, c := range old { // their replies say nothing about the new primary
		c.obstacles.add(w.firing, toClient)
	}
	time.AfterFunc(d, func() {
		breakConns(w.firing, old...)
		closed := 0
		for _, c := range old {
			if c.reset() {
				closed++
			}
		}
		if closed > 0 {
			met(fmt.Sprintf("the old primary becomes a replica, and closes %d connections", closed))
		}
	})
}

// promote puts the replica in the server's place. retire deals with the connections, and says how.
func (w view) promote(retire func() string) (string, error) {
	r := w.redis
	if _, ok := r.mini.Lag(); !ok {
		return "", errNoReplica
	}
	if r.down.Load() {
		return "", errDown
	}
	retired := retire()
	lag, loss, err := r.mini.Promote()
	if err != nil {
		return "", err
	}
	r.mini.Replicate(lag)
	r.watch.Replaced()
	r.announceFailover()
	return fmt.Sprintf("%s; its replica, %v behind, has taken its place: %s", retired, lag, loss), nil
}

// abandon leaves all connections open only at their clients, and returns how many those are.
func (w view) abandon(met func(string)) (n int) {
	w.redis.endHalfOpen(func(h *halfOpen) bool { return h.atRedis })
	hang := func(c *conn) {
		c.hung.Store(&met)
		breakConns(w.firing, c)
		c.leaveHalfOpen(chaos.Message{Open: chaos.AtClient})
	}
	for _, c := range w.primaryConns() {
		if c.half.Load() == nil && c.far.Open() {
			n++
			hang(c)
		}
	}
	w.leaveBehind(func(c *conn, o miniserver.Options) { // its kernel still accepts connections
		hang(c)
		w.redis.mini.Serve(serverEnd{c.far, c}, o)
	})
	w.redis.cut() // commands may still be on their way from clients that have closed
	return n
}

// meetHang reports the first command that a client sends to a server that hangs. No caller waits for
// the health check of a subscription.
func (c *conn) meetHang(b []byte) {
	if bytes.Contains(b, []byte("subscribe\r\n")) {
		c.listens.Store(true)
	}
	if isHealthCheck := c.listens.Load() && string(b) == ping; c.hung.Load() != nil && !isHealthCheck {
		if met := c.hung.Swap(nil); met != nil {
			(*met)("client " + c.client + " sends a command to the old primary, which hangs")
		}
	}
}
