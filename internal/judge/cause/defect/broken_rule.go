package defect

import (
	"strings"
	"unicode"

	"github.com/lockchaos/simrun/internal/judge/attempt"
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

// rulePrefix begins the name of each defect that is a broken rule of the application.
const rulePrefix = "rule-"

// BrokenRule describes those defects. It is not in the [cause.Catalogue], because each rule has its own name.
var BrokenRule = rule.Entry{
	Kind:     rule.Defect,
	Mistake:  "the application breaks its rule although the lock works",
	Harm:     "what the application's rule forbids",
	Evidence: "the application reported it; no client that used the record lost its key or was interrupted",
	Fix: rule.Fix{
		Summary: "read, act and record the result while you hold the lock",
		Steps:   []string{"repeat inside the lock each check that the decision depends on; one before the acquire is out of date when the lock is granted"},
		By:      rule.Caller,
	},
}

// RuleName returns the name by which a user accepts a broken rule: "rule-no-order-is-charged-twice".
func RuleName(rule string) string {
	words := strings.FieldsFunc(strings.ToLower(rule), func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) })
	if len(words) == 0 {
		words = []string{"unnamed"}
	}
	return rulePrefix + strings.Join(words, "-")
}

// IsRuleName reports whether [RuleName] can return a name.
func IsRuleName(name string) bool {
	rule, is := strings.CutPrefix(name, rulePrefix)
	return is && RuleName(rule) == name
}

// Blame returns the evidence against the application: how each user of the record came by the lock.
func Blame(q *question.BrokenRule) *rule.Clue {
	c := rule.When(true, "%s", q.Report.Text).Blame(q.Report)
	if unguarded := q.Unguarded(); unguarded != nil {
		c.Text += "; " + unguarded.Client + " used the record without the lock"
	} else if read := q.OutdatedRead(); read != nil {
		c.Text += "; " + read.Client + " sent " + read.RequestText() + " before it had the lock, and another client then wrote that key"
		c.See(read, q.LastWrite(read, q.Report.Attempt.Acquired))
	}
	for _, u := range q.Uses {
		if u.Thread == q.Report.Client { // its line calls the application's database or service
			c.Blame(u.Access)
		}
		steps := []*attempt.Event{u.Asked, u.Released}
		if h := u.Hold(); h != nil && q.Keyed() && !h.Keyless() { // a handler's call also spans its steps outside the lock
			steps = []*attempt.Event{h.Locked, h.Lost}
		}
		for _, step := range steps {
			if step != nil && step.Seq < q.Report.Seq {
				c.See(step)
			}
		}
	}
	return c
}
