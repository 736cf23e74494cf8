package cause

import (
	"strings"

	"github.com/lockchaos/simrun/internal/history"
)

var forbiddenCommand = Entry{
	Name:     "forbidden-command",
	Kind:     Limit,
	ByCaller: true,
	Harm:     "a key or a permit stays taken if an ACL stops a release, or a script halfway",
	Evidence: "an ACL denied one of the lock's commands, and Redis does not undo half a script",
	Repair:   "allow the lock's user all commands of its scripts",
	rules: []rule{
		on(func(o *orphan) *clue {
			// A denial in the very script that took the key is an error like any other, and needs a clean-up.
			denial := o.log.during(o.from+1, o.until).first(isDenial)
			return when(denial != nil, "an ACL kept %s from removing its key, so another try seemed pointless", o.who).see(denial)
		}),
		on(func(o *keyOutlivedLease) *clue {
			denial := o.logOf(o.set.Client).during(o.set.At, o.set.At).first(isDenial)
			return when(o.endless() && denial != nil, "an ACL stopped the script of %s before it set the expiry", o.set.Client).see(denial)
		}),
		on(func(m *removal) *clue {
			if m.victim == nil {
				return nil
			}
			owner := m.logOf(m.event.Owner)
			denial := owner.during(m.victim.At, m.victim.At).first(isDenial)
			granted := owner.after(m.victim).upTo(m.event).first(is(history.Acquired)) != nil
			return when(denial != nil && !granted, "an ACL stopped the script of %s halfway, so its key had no holder", m.event.Owner).see(denial)
		}),
		on(func(b *breach) *clue {
			denial := b.latest(b.At, isDenial)
			return when(b.Left == history.LeftKey && denial != nil, "an ACL stopped a script halfway").see(denial)
		}),
		on(func(w *wait) *clue {
			denial := w.haltedScript(w.At)
			return when(denial != nil && !w.asleep(), "an ACL stopped a script halfway, so a place stayed taken").see(denial)
		}),
		on(func(c *crowd) *clue {
			return when(c.halted != nil, "an ACL stopped a script halfway, so the count of permits was wrong").see(c.halted)
		}),
	},
}

// haltedScript returns the latest denial of a call inside a script, up to a time, if no key names the holder.
// What the script has left is then not shown, and may last as long as the key. It returns nil otherwise.
func (r *run) haltedScript(until int64) *event {
	denial := r.latest(until, where("denied in a script", func(e *event) bool {
		return isDenial.match(e) && strings.Contains(e.Text, "script")
	}, history.Errored))
	if r.keyed() || r.keyEndedSince(denial, until) {
		return nil
	}
	return denial
}

// isDenial selects the errors by which an ACL denied a command, or a call inside a script.
var isDenial = where("denied by an ACL", func(e *event) bool {
	return strings.HasPrefix(e.Text, "NOPERM") || strings.Contains(e.Text, "ACL failure")
}, history.Errored)
