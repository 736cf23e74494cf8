package virtual

import (
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/redis/keyobserver"
	"github.com/lockchaos/simrun/internal/redis/resp"
	"github.com/lockchaos/simrun/sim/internal/world/scope"
)

// This file connects a server to the classifier of its requests.

// inScript notes a command that a script calls.
func (s *redisServer) inScript(name string, args []string) {
	if s.links() {
		s.recorder.InScript(s.serving.Load(), name, args)
	}
	s.tries(name, args)
	s.noteWriter(name, args)
}

// noteWriter remembers the first command that writes a further key of the lock. That command must be recorded already.
func (s *redisServer) noteWriter(name string, args []string) {
	if !s.links() || !keyobserver.Makes(name) || len(args) == 0 {
		return
	}
	if key := args[0]; !slices.Contains(s.keys, key) && s.classifier().IsLockName(key) {
		s.writers.LoadOrStore(key, s.recorder.LatestCommand())
	}
}

// classifier is nil, and so gives all names to the lock, if the server links no requests.
func (s *redisServer) classifier() *scope.Classifier {
	if !s.links() {
		return nil
	}
	return s.recorder.Classifier
}

// isOfService classifies the connection's next command.
func (c *conn) isOfService(command []byte) bool {
	if c.srv.classifier() == nil {
		return false
	}
	words := resp.Strings(command)
	return !c.srv.classifier().IsLockRequest(&c.scope, strings.ToLower(words[0]), words[1:])
}
