package miniserver

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"

	"github.com/lockchaos/simrun/internal/base/dialect"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/redis/keyobserver"
)

// databases is Redis's default number of databases.
const databases = 16

func (s *Server) selectDB(c *Client, q call) reply {
	if what := keyobserver.Leaves(q.Name, q.args); what != "" && !c.Exempt && q.args[0] != strconv.Itoa(s.watchedDB) {
		s.lack.CompareAndSwap(nil, &harm{history.ClassElsewhere, what})
	}
	n, valid := parseInt(q.args[0])
	if !valid {
		return errInteger
	}
	if n < 0 || n >= databases {
		return failure("ERR DB index is out of range")
	}
	c.use(int(n))
	return okay
}

func (s *Server) identify(c *Client, q call) reply {
	switch q.Name {
	case "client|id":
		return integer(int64(c.id))
	case "client|setinfo":
		return okay
	}
	s.store.peer.ClientName = c.peer.ClientName
	r := s.pass(c, q)
	c.peer.ClientName = s.store.peer.ClientName
	return r
}

// info answers the sections that miniredis lacks or cannot count.
func (s *Server) info(c *Client, q call) reply {
	clients := fmt.Sprintf("# Clients\r\nconnected_clients:%d\r\nblocked_clients:%d\r\n", len(s.clients), len(s.waiters))
	stats := fmt.Sprintf("# Stats\r\ntotal_connections_received:%d\r\ntotal_commands_processed:%d\r\n", s.lastID, s.store.server.TotalCommands())
	mode, clustered := cmp.Or(c.mode(), "standalone"), 0
	isPlain := c.Discovers && c.mode() == ""
	if c.inCluster() || isPlain && c.SeedsCluster {
		clustered = 1
	}
	server := fmt.Sprintf("# Server\r\nredis_version:%s.0\r\nredis_mode:%s\r\nuptime_in_seconds:%d\r\n",
		s.dialect.Release, mode, int(s.now.Sub(s.started).Seconds()))
	sections := map[string]string{"": clients + stats, "clients": clients, "stats": stats, "replication": s.replication(c), "server": server}
	sections["cluster"] = fmt.Sprintf("# Cluster\r\ncluster_enabled:%d\r\n", clustered)
	if isPlain {
		sections[""] += sections["cluster"]
	}
	if c.Address.IsNode() { // its client may check the role, or count the replicas
		sections["persistence"] = "# Persistence\r\nloading:0\r\naof_enabled:0\r\n"
		all := strings.Join([]string{server, clients, sections["persistence"], stats, sections["replication"], sections["cluster"]}, "\r\n")
		sections[""], sections["default"], sections["all"], sections["everything"] = all, all, all, all
	}
	if section, known := sections[strings.ToLower(strings.Join(q.args, " "))]; known {
		return c.verbatim(section)
	}
	return s.pass(c, q)
}

// getKeys answers COMMAND GETKEYS, by which a Cluster client routes a command whose keys have no fixed place.
func (s *Server) getKeys(_ *Client, q call) reply {
	args := q.args[2:]
	command := s.dialect.Lookup(q.args[1], args)
	if command == nil || !command.Takes(len(args)) {
		return failure("ERR Invalid command specified")
	}
	if !command.Has(dialect.Keyed) {
		return failure("ERR The command has no key arguments")
	}
	return array(command.Keys(args), bulk)
}

// move keeps the TTL of a rotated list. Miniredis loses it if the list has only one element.
func (s *Server) move(c *Client, q call) reply {
	db := s.Mini.DB(c.db)
	life := db.TTL(q.args[0])
	r := s.pass(c, q)
	if life > 0 && q.args[0] == q.args[1] && !r.failed() {
		db.SetTTL(q.args[0], life)
	}
	return r
}

// storeResult removes the empty key that miniredis leaves for an empty result.
func (s *Server) storeResult(c *Client, q call) reply {
	r := s.pass(c, q)
	if r == integer(0) {
		s.store.do(c, "DEL", q.args[0])
	}
	return r
}
