package miniserver

import (
	"bufio"
	"cmp"
	"fmt"
	"strconv"
	"strings"

	mini "github.com/alicebob/miniredis/v2/server"

	"github.com/lockchaos/simrun/internal/base/topology"
)

// This file gives each node its role. One server plays the primary and a replica without lag, so a connection
// to that replica outlives its promotion.

// Primary returns the address of the present primary.
func (s *Server) Primary(kind topology.Kind) topology.Address { return s.node(kind, 0) }

// IsReplica reports whether the address is that of the replica which the next failover promotes.
func (s *Server) IsReplica(a topology.Address) bool { return a.IsNode() && a == s.node(a.Kind, 1) }

// node returns the address of the node that is the primary after a further number of failovers.
func (s *Server) node(kind topology.Kind, failovers int) topology.Address {
	return topology.Address{Kind: kind, Number: (s.epoch() + failovers) % topology.Nodes}
}

// epoch counts the failovers so far.
func (s *Server) epoch() int {
	return int(cmp.Or(s.primary, s.successor, s.monitored, s).failovers.Load())
}

func nodeID(a topology.Address) string { return fmt.Sprintf("%040d", a.Port()) }

func (c *Client) atReplica() bool { return c.server.Load().IsReplica(c.Address) }

// follows reports whether the connection's node is a replica of any kind.
func (c *Client) follows() bool {
	return c.demoted != nil || c.atReplica() || c.server.Load().primary != nil
}

// relatives returns the addresses by which the connection's node knows the primary and its replica.
func (s *Server) relatives(c *Client) (primary, replica topology.Address) {
	kind := cmp.Or(c.Address.Kind, topology.Monitored)
	return s.node(kind, 0), s.node(kind, 1)
}

// offset stands for each replication offset. Some clients take a replica at 0 for one that is still loading.
const offset = 1

func (s *Server) role(c *Client, _ call) reply {
	primary, replica := s.relatives(c)
	if c.follows() {
		return list(bulk("slave"), bulk(topology.Host), integer(int64(primary.Port())), bulk("connected"), integer(offset))
	}
	if s.replica.Load() == nil {
		return list(bulk("master"), integer(0), list())
	}
	return list(bulk("master"), integer(offset), list(array([]string{topology.Host, strconv.Itoa(replica.Port()), strconv.Itoa(offset)}, bulk)))
}

var modes = map[topology.Kind]string{topology.Sentinel: "sentinel", topology.Monitored: "standalone", topology.Cluster: "cluster"}

// mode is empty at the plain address.
func (c *Client) mode() string { return modes[c.Address.Kind] }

// hello lets miniredis apply HELLO, and answers with the node's own mode and role.
func (s *Server) hello(c *Client, q call) reply {
	var answer strings.Builder
	peer := mini.NewPeer(bufio.NewWriter(&answer))
	peer.Resp3, peer.ClientName = c.resp3, c.peer.ClientName
	c.forwardAs(peer, q.Name, q.args)
	if r := reply(answer.String()); r.failed() {
		return r
	}
	c.resp3, c.peer.Resp3, c.peer.ClientName = peer.Resp3, peer.Resp3, peer.ClientName
	protocol, role := integer(2), "master"
	if c.resp3 {
		protocol = integer(3)
	}
	if c.follows() {
		role = "replica"
	}
	fields := []reply{
		bulk("server"), bulk(strings.ToLower(s.dialect.Product)), bulk("version"), bulk(s.dialect.Release + ".0"),
		bulk("proto"), protocol, bulk("id"), integer(int64(c.id)), bulk("mode"), bulk(c.mode()),
	}
	if s.monitored == nil {
		fields = append(fields, bulk("role"), bulk(role))
	}
	return c.mapOf(append(fields, bulk("modules"), list())...)
}

// verbatim encodes a text for people as a node does.
func (c *Client) verbatim(text string) reply {
	if c.resp3 && c.Address.IsNode() {
		return "=" + bulk("txt:" + text)[1:]
	}
	return bulk(text)
}

// replication returns that section of INFO. Only a client that has discovered its node learns further addresses.
func (s *Server) replication(c *Client) string {
	primary, replica := s.relatives(c)
	role, replicas, details := "master", 0, ""
	if c.follows() {
		role = "slave"
		details = fmt.Sprintf("master_host:%s\r\nmaster_port:%d\r\nmaster_link_status:up\r\n", topology.Host, primary.Port())
	} else if s.replica.Load() != nil {
		replicas = 1
		details = fmt.Sprintf("slave0:ip=%s,port=%d,state=online,offset=%d,lag=0\r\n", topology.Host, replica.Port(), offset)
	}
	section := fmt.Sprintf("# Replication\r\nrole:%s\r\nconnected_slaves:%d\r\n", role, replicas)
	if c.Address.IsNode() {
		section += fmt.Sprintf("%smaster_repl_offset:%d\r\n", details, offset)
	}
	return section
}

// waitAOF answers only the form that waits for nothing, by which Redisson looks for the command.
func (s *Server) waitAOF(c *Client, q call) reply {
	if q.args[0] == "0" && q.args[1] == "0" {
		return list(integer(0), integer(0))
	}
	return s.pass(c, q)
}
