package keyobserver

import (
	"fmt"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/history"
)

func TestTokens(t *testing.T) {
	// A step is a client, the token that it sends, and the value that it leaves in the key.
	for steps, want := range map[string]string{
		"A,a,a B,b,a A,a,b":               "[unlocked A locked B]",
		"A,a,a B,host:7#1,a A,a,host:7#1": "[unlocked A locked B]",
		"A,a,a B,b,a C,c,b":               "[unlocked C locked B]",
		"A,a,a B,b,a A,a, C,c,b":          "[locked B]", // a try serves the queue
		"A,a,a B,b,a A,a, C,b,b":          "[locked C]",
		"A,,n1 A,n1, B,,n1":               "[locked B same-token B]", // a script has drawn it twice
		"A,a,a A,a,b":                     "[rewritten A]",           // nobody sent that token
		"A,a,a B,b,a C,b,a A,a,b":         "[rewritten A]",           // several did
		"A,a,a A,a2,a2":                   "[rewritten A]",           // a renewal changes the value
		"A,a,a B,2,a A,a,2":               "[rewritten A]",           // a count
		"A,x,x B,x,x":                     "[same-token B]",
		"A,x,x B,x,x B,x,x":               "[]", // once for each key
		"A,x,x A,x, B,x,x":                "[locked B same-token B]",
		"A,x,x A,x, A,x,x":                "[locked A]",
	} {
		var now State
		var got []any
		g := Group{New(func() State { return now }, Slack{}, func(e history.Event) { got = append(got, e.Kind, e.Client) })}
		for step := range strings.FieldsSeq(steps) {
			words := strings.Split(step, ",")
			got = nil
			g.Hear(words[0], "set", words[1:2])
			now = State{There: words[2] != "", Value: words[2]}
			g.Sync(words[0])
		}
		if fmt.Sprint(got) != want {
			t.Errorf("%s: got %v, want %s", steps, got, want)
		}
	}
}
