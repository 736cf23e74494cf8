package miniserver

import (
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/base/dialect"
)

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
		keys = append(keys, q.keys()...)
	}
	s.OnAtomic(keys)
}

// keys returns the keys that a command names. It may miss some of a command that locks do not use.
func (q call) keys() (keys []string) {
	if !q.Takes(len(q.args)) {
		return nil
	}
	switch q.Name {
	case "eval", "evalsha", "eval_ro", "evalsha_ro":
		if n, valid := parseInt(q.args[1]); valid && n >= 0 && n <= int64(len(q.args)-2) {
			return q.args[2 : 2+n]
		}
	case "del", "unlink", "exists", "touch", "mget":
		return q.args
	case "blpop", "brpop":
		return q.args[:len(q.args)-1]
	case "brpoplpush", "blmove", "rename", "renamenx", "copy", "rpoplpush", "lmove", "smove":
		return q.args[:2]
	case "mset", "msetnx":
		for pair := range slices.Chunk(q.args, 2) {
			keys = append(keys, pair[0])
		}
	default:
		if q.Has(dialect.Keyed) && !strings.Contains(q.Name, "|") && !slices.Contains(keyComesLater, q.Name) {
			return q.args[:1]
		}
	}
	return keys
}

// keyComesLater are the commands whose first argument is no key.
var keyComesLater = strings.Fields(`bitop blmpop bzmpop fcall fcall_ro lmpop migrate msetex sintercard
	xread xreadgroup zdiff zinter zintercard zmpop zunion`)
