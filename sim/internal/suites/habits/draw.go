package main

import (
	"math/rand/v2"
	"regexp"
	"slices"

	"github.com/lockchaos/simrun/sim/internal/suites/kit"
)

// combination is a lock of the kit and a habit.
type combination struct {
	lock, habit string
	sweep       bool
}

// sparesLongStep matches the sound locks, and the mistakes that do the same harm after a long step as without it. Others
// strike between the grant and the work, if that takes long: the lock loses its key there, or a waiter's time runs out.
var sparesLongStep = regexp.MustCompile(`[/+](none|set-then-expire|own-token-unknown|no-undo|deletes-on-timeout|fence-expires|endless-backoff|` +
	`only-listens|extends-any-key|check-then-extend|trusts-late-renewal|held-from-memory|plain-delete|check-then-delete|deletes-by-clock|` +
	`releases-once|renews-after-release|script-loaded-once)($|\+)`)

// isFair reports whether the habit should leave the lock's findings alone.
func (c combination) isFair() bool {
	return c.habit != "long-step" || sparesLongStep.MatchString(c.lock)
}

// habitsOfALock share one test of the bare lock.
const habitsOfALock = 5

// draw returns n different combinations, in which the habits take turns. A larger n begins with the same ones.
func draw(seed uint64, n int, habits []string) (all []combination) {
	random := rand.New(rand.NewPCG(seed, 0))
	order := random.Perm(len(habits))
	// The bound ends a draw for more combinations than there are.
	for tries := 0; len(all) < n && tries < 100*n; tries++ {
		lock := drawLock(random, tries)
		for range min(habitsOfALock, len(habits), n-len(all)) {
			if c := (combination{lock: lock, habit: habits[order[len(all)%len(habits)]]}); c.isFair() && !slices.Contains(all, c) {
				all = append(all, c)
			}
		}
	}
	return all
}

// drawLock favours sound locks, where a false finding changes the verdict, and the plain style, which most services have.
// They take turns, as do the API styles, so that a small sample has each.
func drawLock(random *rand.Rand, turn int) string {
	style, mistake := kit.Styles[random.IntN(len(kit.Styles))], kit.None
	if turn%4 == 0 {
		style = kit.Styles[0]
	}
	if turn%8 == 5 {
		style = kit.Designs[random.IntN(len(kit.Designs))]
	}
	if turn%5 >= 2 {
		possible := slices.DeleteFunc(slices.Clone(kit.Mistakes), func(m kit.Mistake) bool { return !m.CanOccurIn(style) })
		mistake = possible[random.IntN(len(possible))]
	}
	return style.Name + "/" + []string{
		"simple+" + mistake.Name + "+as-handler+max-work=2s+accept=minor",
		mistake.Name,
		mistake.Name + "+as-handler",
	}[turn%3]
}

// withSweep gives the first n combinations the sweep.
func withSweep(all []combination, n int) []combination {
	for i := range all {
		all[i].sweep = i < n
	}
	return all
}
