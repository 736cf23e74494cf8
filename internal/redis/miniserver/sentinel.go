package miniserver

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/lockchaos/simrun/internal/base/topology"
)

// usualGroups are the names in SENTINEL MASTERS, unless [Options].Group is set. A client that asks by name may use any.
var usualGroups = []string{"mymaster", "master"}

// Sentinel returns the server that plays all Sentinels of s. The first call starts it.
func (s *Server) Sentinel() (*Server, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.sentinel.Load() == nil {
		sentinel, err := New()
		if err != nil {
			return nil, err
		}
		sentinel.monitored, sentinel.dialect = s, s.dialect
		s.sentinel.Store(sentinel)
	}
	return s.sentinel.Load(), nil
}

// HasSentinel reports whether a client has used Sentinel.
func (s *Server) HasSentinel() bool { return s.sentinel.Load() != nil }

// asSentinel answers a command at a Sentinel. It returns "" if the answer is that of any Redis.
func (s *Server) asSentinel(c *Client, name string, args []string) reply {
	switch {
	case name == "sentinel" && len(args) > 0:
		return s.discover(c, strings.ToLower(args[0]), args[1:])
	case name == "sentinel":
		return failure("ERR wrong number of arguments for 'sentinel' command")
	case name == "role":
		return list(bulk("sentinel"), array(c.groups(), bulk))
	case ofConnection(name), name == "ping", name == "client", name == "info", name == "command":
		return ""
	}
	return unknownCommand(name, args)
}

func (c *Client) groups() []string {
	if c.Group == "" {
		return usualGroups
	}
	return []string{c.Group}
}

// discover answers a subcommand of SENTINEL.
func (s *Server) discover(c *Client, subcommand string, args []string) reply {
	switch subcommand {
	case "masters":
		return array(c.groups(), func(group string) reply { return s.describe(c, "master", group) })
	case "myid":
		return bulk(nodeID(c.Address))
	case "get-master-addr-by-name", "master", "replicas", "slaves", "sentinels":
		if len(args) != 1 {
			return failure("ERR wrong number of arguments for 'sentinel|%s' command", subcommand)
		}
		return s.describe(c, subcommand, args[0])
	}
	what := fmt.Sprintf("the simulated Sentinel has no subcommand %.40q", strings.ToUpper(subcommand))
	s.monitored.lackTopology(what + "; let the adapter leave that call out")
	return failure("ERR %s", what)
}

// describe answers a subcommand of SENTINEL about one group.
func (s *Server) describe(c *Client, subcommand, group string) reply {
	if !slices.Contains(s.asked, group) {
		s.asked = append(s.asked, group)
	}
	primary, replica := s.node(topology.Monitored, 0), s.node(topology.Monitored, 1)
	switch port := strconv.Itoa(primary.Port()); subcommand {
	case "get-master-addr-by-name":
		return list(bulk(topology.Host), bulk(port))
	case "master":
		return c.instance(group, primary, "master", "role-reported", "master", "config-epoch", strconv.Itoa(s.epoch()),
			"num-slaves", "1", "num-other-sentinels", strconv.Itoa(topology.Sentinels-1), "quorum", "2")
	case "replicas", "slaves":
		return list(c.instance(replica.String(), replica, "slave", "role-reported", "slave", "master-link-status", "ok",
			"master-host", topology.Host, "master-port", port, "slave-priority", "100", "slave-repl-offset", strconv.Itoa(offset)))
	}
	var others []reply
	for number := range topology.Sentinels {
		if other := (topology.Address{Kind: topology.Sentinel, Number: number}); other != c.Address {
			others = append(others, c.instance(nodeID(other), other, "sentinel"))
		}
	}
	return list(others...)
}

// instance encodes what Sentinel knows of a server.
func (c *Client) instance(name string, a topology.Address, flags string, more ...string) reply {
	var fields []reply
	for _, word := range append([]string{"name", name, "ip", topology.Host, "port", strconv.Itoa(a.Port()), "runid", nodeID(a), "flags", flags}, more...) {
		fields = append(fields, bulk(word))
	}
	return c.mapOf(fields...)
}

// Announcement returns a function that tells Sentinel's subscribers of the latest failover. It returns nil if no
// client has used Sentinel.
func (s *Server) Announcement() func() {
	sentinel := s.sentinel.Load()
	if sentinel == nil {
		return nil
	}
	spaced := func(failovers int) string {
		return fmt.Sprint(topology.Host, " ", s.node(topology.Monitored, failovers).Port())
	}
	old, primary, replica := spaced(-1), spaced(0), s.node(topology.Monitored, 1).String()+" "+spaced(1)
	return func() {
		sentinel.broadcast(func() (messages []publication) {
			for _, group := range sentinel.asked {
				messages = append(messages,
					publication{"+switch-master", group + " " + old + " " + primary},
					publication{"+slave", "slave " + replica + " @ " + group + " " + primary})
			}
			return messages
		})
	}
}
