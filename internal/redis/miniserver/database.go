package miniserver

// Watch makes db the database that [Server.Key], the replica and the direct users of Mini see. They
// all use miniredis's database 0, so the two swap places. Call it before the first connection.
func (s *Server) Watch(db int) { s.watchedDB = db }

// place converts a client's number of a database into miniredis's, and back.
func (s *Server) place(db int) int {
	switch db {
	case s.watchedDB:
		return 0
	case 0:
		return s.watchedDB
	}
	return db
}

// use selects a database. For simrun's own connections, 0 is the watched one.
func (c *Client) use(db int) {
	if c.db = db; !c.Exempt {
		c.db = c.server.Load().place(db)
	}
}

// UsedDatabases lists the databases that have keys.
func (s *Server) UsedDatabases() (used []int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for db := range databases {
		if len(s.Mini.DB(s.place(db)).Keys()) > 0 {
			used = append(used, db)
		}
	}
	return used
}
