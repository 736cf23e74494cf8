// Package scope decides which requests are the lock's, and which are those of the service around it, such as the
// read of a cache. A probe run collects the evidence; see [Find]. In each later run, a [Classifier] applies it.
package scope

import (
	"slices"
	"strings"
	"sync"

	"github.com/lockchaos/simrun/internal/base/dialect"
	"github.com/lockchaos/simrun/internal/history"
)

// Classifier classifies the requests of one run. To a nil Classifier, all of them are the lock's.
type Classifier struct {
	keys  Keys
	scope *history.Scope

	mu    sync.Mutex
	known map[string]bool // by name: it is the lock's
}

// maxNames bounds the names that a run remembers.
const maxNames = 1 << 14

// NewClassifier returns nil if s is nil.
func NewClassifier(s *history.Scope, keys Keys) *Classifier {
	if s == nil {
		return nil
	}
	return &Classifier{keys: keys, scope: s, known: map[string]bool{}}
}

// Connection is what a command without a key inherits from those before it. The zero value is a new connection.
type Connection struct {
	inTransaction bool // from WATCH or MULTI on
	ofService     bool // the latest command, or all of its transaction, was the service's
}

// IsLockRequest classifies the next command of a connection. Its name is in lower case.
func (c *Classifier) IsLockRequest(conn *Connection, command string, args []string) bool {
	if c == nil {
		return true
	}
	switch command {
	case "multi":
		watchesLock := conn.inTransaction && !conn.ofService
		conn.inTransaction, conn.ofService = true, !watchesLock
		return watchesLock || c.scope.Transacts
	case "exec", "discard", "unwatch", "wait", "waitaof":
		conn.inTransaction = false
		return !conn.ofService
	}
	ofLock := c.concernsLock(command, Names(command, args))
	if ofLock || !conn.inTransaction {
		conn.ofService = !ofLock
	}
	conn.inTransaction = conn.inTransaction || command == "watch"
	return ofLock
}

func (c *Classifier) concernsLock(command string, names []string) bool {
	if len(names) == 0 { // such as a greeting, TIME, or a script that builds its keys
		return command != "dbsize" && command != "scan" && command != "keys"
	}
	return slices.ContainsFunc(names, c.IsLockName)
}

// IsLockName classifies a key or a channel. One that the probe has not seen is the lock's if it is named after
// the lock's key.
func (c *Classifier) IsLockName(name string) bool {
	if c == nil || slices.Contains(c.keys.Watched, name) {
		return true
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	ofLock, known := c.known[name]
	if known {
		return ofLock
	}
	switch pattern := c.keys.Pattern(name); {
	case c.keys.declare(pattern), slices.Contains(c.scope.Lock, pattern):
		ofLock = true
	case !slices.Contains(c.scope.Service, pattern):
		ofLock = c.keys.areIn(name)
	}
	if len(c.known) < maxNames {
		c.known[name] = ofLock
	}
	return ofLock
}

// Adopt notes a name that a script of the lock uses.
func (c *Classifier) Adopt(name string) {
	if c.IsLockName(name) {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.known[name] = true
}

// Names returns the keys or channels of a command.
func Names(command string, args []string) []string {
	c := dialect.Default.Lookup(command, args)
	if c == nil { // a module's commands begin with their key
		return args[:min(len(args), 1)]
	}
	if channels := c.Channels(args); channels != nil {
		return channels
	}
	return c.Keys(args)
}

func isScript(command string) bool {
	return strings.HasPrefix(command, "eval") || strings.HasPrefix(command, "fcall")
}
