//go:build ci

package redisconformance

import (
	"bufio"
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/base/dialect"
	"github.com/lockchaos/simrun/internal/base/topology"
	"github.com/lockchaos/simrun/internal/redis/miniserver"
)

const (
	loopback = "127.0.0.1"
	group    = "locks"
)

// deployment is a primary "first" and its replica "second", as a Cluster or with a "sentinel" and two "other" ones.
type deployment struct {
	dial     func(node string) (net.Conn, error)
	nodeAt   map[string]string // by port
	failOver func()            // returns when "second" is the primary
}

func (d deployment) open(t *testing.T, node, protocol string) *conn {
	t.Helper()
	raw, err := d.dial(node)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = raw.Close() })
	c := &conn{raw, bufio.NewReader(raw)}
	c.ask(t, "HELLO", protocol)
	return c
}

// await repeats a command until its reply contains a text.
func (d deployment) await(t *testing.T, node, command, want string) {
	t.Helper()
	c := d.open(t, node, "2")
	until(t, fmt.Sprintf("%s in %s at %s", want, command, node), func() bool {
		c.send(t, strings.Fields(command)...)
		return strings.Contains(c.next(t), want)
	})
}

func freePorts(t *testing.T, n int) []string {
	t.Helper()
	if n == 0 {
		return nil
	}
	l, err := net.Listen("tcp", loopback+":0")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = l.Close() }() // only after the others are chosen, so that they differ
	_, port, _ := net.SplitHostPort(l.Addr().String())
	return append(freePorts(t, n-1), port)
}

// realDeployment returns a deployment without nodes, and a function that starts one.
func realDeployment(t *testing.T, of *dialect.Dialect) (d deployment, start func(node, port, config string, options ...string)) {
	ports := map[string]string{}
	d.nodeAt = map[string]string{}
	d.dial = func(node string) (net.Conn, error) { return net.Dial("tcp", loopback+":"+ports[node]) }
	return d, func(node, port, config string, options ...string) {
		startConfigured(t, of, config, append(options, "--bind", loopback, "--port", port, "--hz", "10", "--repl-diskless-sync-delay", "0")...)
		ports[node], d.nodeAt[port] = port, node
	}
}

func (d deployment) awaitReplication(t *testing.T) {
	t.Helper()
	d.await(t, "second", "ROLE", `"connected"`)
	d.await(t, "first", "INFO replication", "state=online")
	d.await(t, "first", "SET replicated yes", "OK")
	d.await(t, "second", "DBSIZE", "1")
}

func startSentinels(t *testing.T, of *dialect.Dialect) deployment {
	d, start := realDeployment(t, of)
	ports := freePorts(t, 5)
	start("first", ports[0], "")
	start("second", ports[1], "", "--replicaof", loopback, ports[0])
	d.awaitReplication(t)
	for i, node := range []string{"sentinel", "other", "other"} {
		start(node, ports[2+i], fmt.Sprintln("sentinel monitor", group, loopback, ports[0], 2), "--sentinel")
	}
	d.await(t, "sentinel", "SENTINEL REPLICAS "+group, `"master-link-status", "ok"`)
	c := d.open(t, "sentinel", "2")
	until(t, "the other Sentinels", func() bool {
		return strings.Count(c.ask(t, "SENTINEL", "SENTINELS", group), `"flags", "sentinel"`) == 2
	})
	d.failOver = func() {
		d.await(t, "sentinel", "SENTINEL FAILOVER "+group, "+OK")
		d.await(t, "sentinel", "SENTINEL MASTER "+group, `"port", "`+ports[1])
	}
	return d
}

func startCluster(t *testing.T, of *dialect.Dialect) deployment {
	d, start := realDeployment(t, of)
	ports := freePorts(t, 4)
	for i, node := range []string{"first", "second"} {
		start(node, ports[i], "", "--cluster-enabled", "yes", "--cluster-port", ports[2+i], "--cluster-announce-ip", loopback)
	}
	awaitAgreement := func(primary, replica string) {
		for _, node := range []string{"first", "second"} {
			d.await(t, node, "CLUSTER SLOTS", fmt.Sprintf("16383, [%q, %s,", loopback, primary))
			d.await(t, node, "CLUSTER SLOTS", ", "+replica+",")
			d.await(t, node, "CLUSTER INFO", "cluster_state:ok")
		}
	}
	d.await(t, "first", "CLUSTER ADDSLOTSRANGE 0 16383", "+OK")
	d.await(t, "second", fmt.Sprintln("CLUSTER MEET", loopback, ports[0], ports[2]), "+OK")
	d.await(t, "second", "CLUSTER REPLICATE "+strings.Trim(d.open(t, "first", "2").ask(t, "CLUSTER", "MYID"), `"`), "+OK")
	d.awaitReplication(t)
	awaitAgreement(ports[0], ports[1])
	d.failOver = func() {
		d.await(t, "second", "CLUSTER FAILOVER", "+OK")
		awaitAgreement(ports[1], ports[0])
		d.await(t, "first", "ROLE", `"connected"`)
	}
	return d
}

func simulate(t *testing.T, of *dialect.Dialect, kind topology.Kind) deployment {
	s := newFake(t, of)
	t.Cleanup(s.close)
	s.EnsureReplica()
	sentinel, err := s.Sentinel()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(sentinel.Mini.Close)
	d, addresses := deployment{nodeAt: map[string]string{}}, map[string]topology.Address{}
	// The replica after a failover is a third node, where a real deployment uses the first again.
	for kind, nodes := range map[topology.Kind][]string{kind: {"first", "second", "first"}, topology.Sentinel: {"sentinel", "other", "other"}} {
		for number, node := range slices.Backward(nodes) {
			addresses[node] = topology.Address{Kind: kind, Number: number}
			d.nodeAt[strconv.Itoa(addresses[node].Port())] = node
		}
	}
	d.dial = func(node string) (net.Conn, error) {
		at := s
		if node == "sentinel" {
			at = &fakeServer{sentinel}
		}
		return at.dialWith(miniserver.Options{Discovers: true, Address: addresses[node], Group: group}), nil
	}
	d.failOver = func() {
		s.Demote(func(string) {})
		if _, _, err := s.Promote(); err != nil {
			t.Fatal(err)
		}
		s.Replicate(0)
		s.Announcement()()
	}
	return d
}
