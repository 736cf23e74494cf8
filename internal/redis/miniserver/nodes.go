package miniserver

import (
	"cmp"
	"fmt"
	"strconv"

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
	var replicas []reply
	if s.replica.Load() != nil {
		replicas = append(replicas, array([]string{topology.Host, strconv.Itoa(replica.Port()), strconv.Itoa(offset)}, bulk))
	}
	return list(bulk("master"), integer(offset), list(replicas...))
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
