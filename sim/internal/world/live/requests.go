package live

import (
	"sync"

	"github.com/lockchaos/simrun/sim/internal/world/scope"
)

// clientRequests classifies the requests of one client. Its proxy does not say which connection has sent one, so
// a reply counts as that of the latest request with the same command.
type clientRequests struct {
	classifier *scope.Classifier

	mu        sync.Mutex
	conn      scope.Connection
	ofService sync.Map // by command
}

func (r *clientRequests) isOfLock(command string, args []string) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	ofLock := r.classifier.IsLockRequest(&r.conn, command, args)
	r.ofService.Store(command, !ofLock)
	return ofLock
}

func (r *clientRequests) wasOfService(command string) bool {
	was, _ := r.ofService.Load(command)
	return was == true
}
