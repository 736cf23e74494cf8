package limit

import (
	"github.com/lockchaos/simrun/internal/judge/cause/question"
	"github.com/lockchaos/simrun/internal/judge/cause/rule"
)

var unfencedRead = rule.Entry{
	Name:      "unfenced-read",
	Harm:      "wrong data if the store checks fencing tokens only on writes",
	When:      "the database checks tokens only in writes",
	Evidence:  "the old holder's write came after the new holder's read, which carried no token",
	Fix:       rule.Fix{Summary: "raise the store's token with the read"},
	Overrides: []string{"no-fencing"},
	Rules: []rule.Rule{
		rule.On("read-without-token", func(t *question.Tokens) *rule.Clue {
			return rule.When(t.Older.Header.UnfencedReads && t.Newer.Acquired.Fence > t.Older.Acquired.Fence, "the store did not record %s's token with its read", t.Newer.Thread)
		}),
	},
}
