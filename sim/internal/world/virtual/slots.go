package virtual

import (
	"errors"
	"regexp"
	"slices"
	"strings"

	"github.com/lockchaos/simrun/internal/base/stack"
	"github.com/lockchaos/simrun/internal/base/topology"
	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/judge/attempt"
)

// noteSlots keeps the first two keys of a command, script or transaction that Redis Cluster would refuse together.
// It ignores those that have nothing to do with the lock, such as a framework's.
func (s *redisServer) noteSlots(keys []string) {
	ofLock := func(key string) bool {
		return slices.ContainsFunc(s.keys, func(own string) bool { return strings.Contains(key, own) })
	}
	if s.crossSlot.Load() != nil || !slices.ContainsFunc(keys, ofLock) {
		return
	}
	if i := slices.IndexFunc(keys, func(key string) bool { return topology.Hashed(key) != topology.Hashed(keys[0]) }); i > 0 {
		s.crossSlot.Store(&[]string{history.KeyText(withoutToken(keys[0])), history.KeyText(withoutToken(keys[i]))})
	}
}

// locateReleaseError notes the stack of a release's exception. If the client has refused the keys, that is the line of the
// release too, because no request has it.
func (d *driver) locateReleaseError(err error) {
	var raised interface{ Stack() string }
	if !errors.As(err, &raised) {
		return
	}
	at := stack.ParseSite(raised.Stack())
	d.world.LocateReleaseError(d.actor.Name, at)
	if attempt.SlotError.MatchString(err.Error()) {
		d.world.LocateRelease(d.actor.Name, at)
	}
}

var longWord = regexp.MustCompile(`[\w+/=-]{16,}`)

// withoutToken hides the random part of a key, so that results repeat.
func withoutToken(key string) string {
	return longWord.ReplaceAllStringFunc(key, func(word string) string {
		if strings.ContainsAny(word, "0123456789") || word != strings.ToLower(word) {
			return "<token>"
		}
		return word
	})
}
