package keyobserver

import (
	"fmt"
	"strings"
	"testing"

	"github.com/lockchaos/simrun/internal/history"
)

func TestReleaseHandsTheKeyOver(t *testing.T) {
	ids := strings.NewReplacer("a#", strings.Repeat("a", 26)+"#", "b#", "host:"+strings.Repeat("b", 26)+"#")
	for steps, want := range map[string]string{ // a step is the actor and the id that it leaves in the key
		"Bb#1 B Aa#1 Ab#2":        "[unlocked A locked B]",
		"Aa#1 Aa#2":               "[unlocked A locked A]", // to another goroutine
		"Bb#1 B Aa#1 Cb#2":        "[unlocked C locked C]", // only the owner can hand over
		"Aa#1 Ab#2":               "[]",                    // an unknown name
		"Bb#1 B Cb#2 C Aa#1 Ab#3": "[]",                    // a shared name
		"Aa#1 Aa#1":               "[]",
		"Ax#1 Ax#2":               "[]", // another lock counts its renewals
		"Bw#1 B Ar#2 Aw#3":        "[]", // another lock turns a reader into a writer
	} {
		var now State
		var got []any
		o := New(func() State { return now }, Slack{}, func(e history.Event) { got = append(got, e.Kind, e.Client) })
		for step := range strings.FieldsSeq(steps) {
			if now, got = (State{}), nil; len(step) > 1 {
				now = Value{Hash: map[string]string{ids.Replace(step[1:]): "1"}}.Held()
			}
			o.Sync(step[:1])
		}
		if fmt.Sprint(got) != want {
			t.Errorf("%s: got %v, want %s", steps, got, want)
		}
	}
}
