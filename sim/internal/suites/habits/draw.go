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

// breaksLease matches the mistakes with which a lock cannot keep its key by renewals, or report its loss.
var breaksLease = regexp.MustCompile(`no-expiry|lease-too-|renewal-|error-|renews-under-|renews-by-set|never-tells|no-own-clock`)

// isFair reports whether the habit should leave the lock's findings alone. With a broken lease, the harm would come
// during a long step, and no longer during the work.
func (c combination) isFair() bool { return c.habit != "long-step" || !breaksLease.MatchString(c.lock) }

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
