package wording

import (
	"fmt"
	"slices"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/verdict"
)

// CodeIndent begins a line of an obstacle that people copy, and that must not be wrapped.
const CodeIndent = "  "

// ObstacleText words the lock's [verdict.Obstacle], or returns "". It may have several lines.
func (v Review) ObstacleText() string {
	switch o, form := v.Obstacle(), v.form(); o.Kind {
	case verdict.Unfit:
		return "unknown, which does not pass: " + o.Finding.Detail + " (see simrun's docs/" + guideFor(v.Lock) + ")"
	case verdict.NotMade:
		return "simrun cannot make the lock: " + o.Finding.Detail
	case verdict.PanicsAtOnce:
		return "the lock panics before any client has entered; check how it is made, and its acquire: " + o.Finding.Detail
	case verdict.KeysUnwatched:
		return WithheldText(o.Cell)
	case verdict.AdmitsNobody:
		return form.whyBarred(o.Cell.Probed)
	case verdict.ExcludesNobody:
		return "a second client enters beside the holder at once, without a fault, and no key shows who holds the lock.\n" +
			"If each client has a key of its own, pass " + form.key + " to the lock.\n" +
			"If the lock is a semaphore, " + form.add(form.permits) + "\n" +
			"Otherwise the lock is broken: it excludes nobody."
	case verdict.NeedsContext:
		return "renewal-under-acquire-context: each hold ended at once, because simrun ends the context of Lock when Lock returns.\n" +
			"If your callers keep that context for the whole job, add to Methods: KeepContext: true\n" +
			"If it only bounds the wait, renew under context.WithoutCancel."
	}
	return ""
}

// unseenKey warns that the lock's defects were named without a look at its key, or returns "".
func (v Review) unseenKey() string {
	if v.Probed != nil && v.Probed.KeyPerTick { // nobody can name such keys
		return ""
	}
	if len(v.Open) > 0 && v.Probed != nil && v.Probed.Unwatched != nil {
		return v.form().keyNote(*v.Probed.Unwatched)
	}
	if len(v.Open) == 0 || !slices.ContainsFunc(v.Items, func(i verdict.Item) bool { return i.Cell.KeyUnused }) {
		return ""
	}
	return "simrun sees no key of this lock, so causes and times within the lease are estimates; " + verdict.NameKeys(v.Lock)
}

// whyBarred describes a lock that lets nobody in. Only without an error of Redis can the adapter be at fault.
func (form lockForm) whyBarred(probed *history.Traits) string {
	const barred = "no client gets the lock, even alone and without a fault: "
	if probed.Rejected != "" {
		return fmt.Sprintf(barred+"Redis answers the lock's command with %q.", probed.Rejected)
	}
	return fmt.Sprintf(barred+"the acquire fails with %q.\n", probed.Barred) + form.checkAcquire
}

// guideFor returns the page of the manual that shows how to connect a lock.
func guideFor(lock string) string {
	if history.LanguageOf(lock) != "" {
		return "python-node-java.md"
	}
	return "own-lock.md"
}
