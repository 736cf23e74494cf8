package miniserver

import (
	"fmt"
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/base/dialect"
	"github.com/lockchaos/simrun/internal/base/topology"
)

// This file is a Cluster of one shard. The plain address serves as its seed.

func (c *Client) inCluster() bool { return c.Address.Kind == topology.Cluster }

// cluster answers the commands by which a client learns about the Cluster.
func (s *Server) cluster(c *Client, q call) reply {
	if !c.Discovers {
		return s.pass(c, q)
	}
	worksAnywhere := q.Word == "PUBSUB" || s.dialect == dialect.Valkey && strings.HasPrefix(q.Name, "read")
	if c.Address.Kind == topology.Monitored && !worksAnywhere {
		return failure("ERR This instance has cluster support disabled")
	}
	primary, replica := s.node(topology.Cluster, 0), s.node(topology.Cluster, 1)
	self := primary
	if c.inCluster() {
		self = c.Address
	}
	first, last := integer(0), integer(topology.Slots-1)
	switch q.Name {
	case "cluster|slots":
		return list(list(first, last, c.slotNode(primary), c.slotNode(replica)))
	case "cluster|shards":
		return list(c.mapOf(bulk("slots"), list(first, last), bulk("nodes"), list(c.shardNode(primary, "master"), c.shardNode(replica, "replica"))))
	case "cluster|nodes":
		return c.verbatim(s.clusterNodes(primary, replica, self))
	case "asking": // no slot migrates
		return okay
	case "cluster|myid":
		return bulk(nodeID(self))
	case "cluster|keyslot":
		return integer(int64(topology.Slot(q.args[1])))
	case "cluster|info":
		return c.verbatim(fmt.Sprintf("cluster_state:ok\r\ncluster_slots_assigned:%d\r\ncluster_slots_ok:%[1]d\r\ncluster_slots_pfail:0\r\n"+
			"cluster_slots_fail:0\r\ncluster_known_nodes:2\r\ncluster_size:1\r\ncluster_current_epoch:%d\r\n", topology.Slots, s.epoch()+1))
	case "pubsub|shardnumsub": // Redisson looks for sharded channels so, and does without them
		return failure("ERR unknown subcommand '%s'. Try PUBSUB HELP.", q.args[0])
	}
	c.readsReplica = q.Name == "readonly"
	return okay
}

func (c *Client) slotNode(a topology.Address) reply {
	return list(bulk(topology.Host), integer(int64(a.Port())), bulk(nodeID(a)), c.mapOf())
}

func (c *Client) shardNode(a topology.Address, role string) reply {
	return c.mapOf(bulk("id"), bulk(nodeID(a)), bulk("port"), integer(int64(a.Port())), bulk("ip"), bulk(topology.Host),
		bulk("endpoint"), bulk(topology.Host), bulk("role"), bulk(role), bulk("replication-offset"), integer(offset), bulk("health"), bulk("online"))
}

// clusterNodes returns the text of CLUSTER NODES. Only a former primary itself lists that node.
func (s *Server) clusterNodes(primary, replica, self topology.Address) string {
	const toBusPort = 10000
	nodes := []topology.Address{primary, replica}
	if !slices.Contains(nodes, self) {
		nodes = append(nodes, self)
	}
	var b strings.Builder
	for _, a := range nodes {
		role, slots := "slave "+nodeID(primary), ""
		if a == primary {
			role, slots = "master -", fmt.Sprint(" 0-", topology.Slots-1)
		}
		if a == self {
			role = "myself," + role
		}
		fmt.Fprintf(&b, "%s %v@%d %s 0 0 %d connected%s\n", nodeID(a), a, a.Port()+toBusPort, role, s.epoch()+1, slots)
	}
	return b.String()
}

// route returns the error of a command that this node of the Cluster does not serve, or "".
func (s *Server) route(c *Client, q call) reply {
	if q.Name == "select" && q.args[0] != "0" {
		return failure("ERR SELECT is not allowed in cluster mode")
	}
	calls := []call{q}
	if q.Name == "exec" && c.tx != nil {
		calls = c.tx.queue
	}
	var slots []int
	needsPrimary := !c.readsReplica
	for _, each := range calls {
		needsPrimary = needsPrimary || s.request(each).Flags.Has(dialect.Write)
		for _, key := range each.Keys(each.args) {
			slots = append(slots, topology.Slot(key))
		}
	}
	switch slots = slices.Compact(slots); {
	case len(slots) > 1:
		s.noteAtomic(nil, calls, nil)
		return failure("CROSSSLOT Keys in request don't hash to the same slot")
	case len(slots) == 0 || !needsPrimary || !c.follows():
		return ""
	}
	moved := fmt.Sprintf("MOVED %d %v", slots[0], s.Primary(topology.Cluster))
	if c.demoted != nil {
		return c.demoted.hitAs("MOVED", c, q.Name, moved)
	}
	return failure("%s", moved)
}
