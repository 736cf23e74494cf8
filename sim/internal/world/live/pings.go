package live

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"net"
	"time"

	"github.com/redis/go-redis/v9"
)

// This file finds the stalls of a run's clients and servers. A busy machine can delay one process alone.

// ping returns once a process has shown that it runs. See [proc.Child.Ping] for excused.
type ping func(ctx context.Context) (excused time.Duration, err error)

// pingsPerStall is how many pings fall into the shortest stall that spoils a run.
const pingsPerStall = 4

// pingAll watches the servers and the first process of each client, until the world's monitor is closed.
func (w *world) pingAll() {
	for _, s := range w.servers {
		w.pingRegularly("Redis", (&redisPinger{to: s.admin.Options()}).ping)
	}
	for _, c := range w.Processes() {
		w.pingClient(c)
	}
}

func (w *world) pingClient(c *client) { w.pingRegularly("client "+c.Name, c.proc.Ping) }

func (w *world) pingRegularly(process string, p ping) {
	d := &pingDetector{process: process, ping: p, answered: time.Now()}
	w.stalls.add(w.tolerance/pingsPerStall, d.look)
}

// lateAnswer is how long a ping waits at least if its process stalls for maxSchedulerDelay.
const lateAnswer = maxSchedulerDelay - maxSchedulerDelay/pingsPerStall

// pingDetector notes when a process answers a ping late. The stall may have begun right after the
// previous answer, so it counts from there.
type pingDetector struct {
	process  string
	ping     ping
	answered time.Time
	excused  time.Duration // at that answer
}

func (d *pingDetector) look(ctx context.Context, m *monitor, _, asked time.Time) {
	if ctx.Err() != nil {
		return
	}
	excused, err := d.ping(ctx)
	now, newlyExcused := time.Now(), excused-d.excused
	gone := err != nil && ctx.Err() == nil // the history shows a crash or a restart
	if !gone && now.Sub(asked)-newlyExcused >= lateAnswer {
		m.note(failure{from: d.answered.Add(newlyExcused), to: now, process: d.process})
	}
	d.answered, d.excused = now, excused
}

// redisPinger pings a server on a connection of its own, which no fault of a client hits. It does not
// use go-redis, which would log each failed dial during a restart.
type redisPinger struct {
	to      *redis.Options
	conn    net.Conn // nil before the first ping, and after an error
	replies *bufio.Reader
	unwatch func() bool
}

// ping takes any reply for an answer, because a server that refuses commands still runs.
func (p *redisPinger) ping(ctx context.Context) (excused time.Duration, err error) {
	request := "*1\r\n$4\r\nPING\r\n"
	if p.conn == nil {
		conn, err := p.to.Dialer(ctx, p.to.Network, p.to.Addr)
		if err != nil {
			return 0, err
		}
		p.conn, p.replies = conn, bufio.NewReader(conn)
		p.unwatch = context.AfterFunc(ctx, func() { _ = conn.Close() })
		if password := p.to.Password; password != "" {
			request = fmt.Sprintf("*2\r\n$4\r\nAUTH\r\n$%d\r\n%s\r\n", len(password), password)
		}
	}
	if _, err = io.WriteString(p.conn, request); err == nil {
		_, err = p.replies.ReadString('\n')
	}
	if err != nil {
		p.unwatch()
		_ = p.conn.Close()
		p.conn = nil
	}
	return 0, err
}
