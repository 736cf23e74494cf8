package miniserver

import "slices"

// noteAtomic passes the keys of a command, a script or a transaction to [Server.OnAtomic].
func (s *Server) noteAtomic(watches []*watch, sent, scripted []call) {
	if s.OnAtomic == nil {
		return
	}
	var keys []string
	for _, w := range watches {
		keys = append(keys, w.key)
	}
	for _, q := range slices.Concat(sent, scripted) {
		keys = append(keys, q.Keys(q.args)...)
	}
	s.OnAtomic(keys)
}
