package wording

import (
	"fmt"
	"slices"

	"github.com/lockchaos/simrun/internal/history"
	"github.com/lockchaos/simrun/internal/history/cause"
	"github.com/lockchaos/simrun/internal/history/check"
	"github.com/lockchaos/simrun/internal/history/required"
	"github.com/lockchaos/simrun/internal/verdict"
	"github.com/lockchaos/simrun/reports/results"
)

// CodeIndent begins a line of an obstacle that people copy, and that must not be wrapped.
const CodeIndent = "  "

// Obstacle returns what must change before any scenario can judge the user's lock, or "". It may have
// several lines.
func (v Review) Obstacle() string {
	for _, item := range v.items {
		if said := v.form().obstacle(item.Cell); said != "" && IsOwn(v.Lock) {
			return said
		}
	}
	return ""
}

func (form lockForm) obstacle(cell results.Strategy) string {
	probed := cell.Probed
	if cell.Verdict == results.Pass {
		return ""
	}
	for _, f := range cell.Findings {
		switch {
		case f.Class == check.Unfit && (probed == nil || probed.SharedClient), f.Class == check.PassedKey:
			return "unknown, which does not pass: " + f.Detail + " (see simrun's docs/" + guideFor(cell.Name) + ")"
		case f.Class == "broken" && probed == nil && cell.Sections == 0:
			return "simrun cannot make the lock: " + f.Detail
		case panicsAtOnce(f) && probed == nil && cell.Sections == 0:
			return "the lock panics before any client has entered; check how it is made, and its acquire: " + f.Detail
		}
	}
	if cell.Withheld {
		return WithheldText(cell)
	}
	if isBarred(cell) && !BarredByDefect(cell) {
		return form.whyBarred(probed)
	}
	if probed != nil && probed.AdmitsAll && !probed.Keyed && slices.Contains(Blamed(cell), string(cause.Unexplained)) {
		return "a second client enters beside the holder at once, without a fault, and no key shows who holds the lock.\n" +
			"If each client has a key of its own, pass " + form.key + " to the lock.\n" +
			"If the lock is a semaphore, " + form.add(form.permits) + "\n" +
			"Otherwise the lock is broken: it excludes nobody."
	}
	if form == goStrategy && probed != nil && probed.NeedsContext && cell.Missed() == required.NoWork {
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
	if len(v.Open) == 0 || !slices.ContainsFunc(v.items, func(i Item) bool { return i.Cell.KeyUnused }) {
		return ""
	}
	return "simrun sees no key of this lock, so causes and times within the lease are estimates; " + verdict.NameKeys(v.Lock)
}

// panicsAtOnce reports whether a finding is a panic in one of the adapter's first calls.
func panicsAtOnce(f results.Finding) bool {
	return f.Class == "panic" && (f.Call == history.InNew || f.Call == history.InAcquire)
}

// BarredByDefect reports whether a known defect keeps even a lone client out, so that further scenarios
// could show nothing else.
func BarredByDefect(cell results.Strategy) bool {
	known := func(name string) bool { return cause.KindOf(name) == cause.Defect }
	breaksRule := cell.Violates(check.BrokenRule) // the application itself says what is wrong
	return isBarred(cell) && (cell.Probed.Rejected != "" || breaksRule) && slices.ContainsFunc(Blamed(cell), known)
}

func isBarred(cell results.Strategy) bool {
	return cell.Probed != nil && cell.Probed.Barred != "" && cell.Sections == 0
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
